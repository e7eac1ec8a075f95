/** A node's knowledge of its Open vSwitch. */
@NullMarked
package io.quorumlb.node.core.install.state;

import org.jspecify.annotations.NullMarked;
