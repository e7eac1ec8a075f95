/** An in-memory Open vSwitch with OpenFlow semantics that can forward packets through its flows. */
@NullMarked
package io.quorumlb.simulated.ovs;

import org.jspecify.annotations.NullMarked;
