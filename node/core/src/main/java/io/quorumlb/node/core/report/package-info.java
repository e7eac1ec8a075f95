/** Says what a node knows, of itself and of the cluster. */
@NullMarked
package io.quorumlb.node.core.report;

import org.jspecify.annotations.NullMarked;
