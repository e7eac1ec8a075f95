/** A node's knowledge of its Open vSwitch. */
@NullMarked
package io.quorumlb.node.core.state.dataplane;

import org.jspecify.annotations.NullMarked;
