/** The state of a node's own health probes. */
@NullMarked
package io.quorumlb.node.core.state.probe;

import org.jspecify.annotations.NullMarked;
