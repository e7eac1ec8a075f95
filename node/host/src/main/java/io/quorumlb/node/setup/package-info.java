/**
 * The host network that a node needs: created or removed by {@code lbnode setup}, and reconciled while the node runs.
 */
@NullMarked
package io.quorumlb.node.setup;

import org.jspecify.annotations.NullMarked;
