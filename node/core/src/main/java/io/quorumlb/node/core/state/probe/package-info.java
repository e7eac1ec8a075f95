/** What a node knows of its own probes. */
@NullMarked
package io.quorumlb.node.core.state.probe;

import org.jspecify.annotations.NullMarked;
