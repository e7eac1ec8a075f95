/** An Open vSwitch in memory: it keeps OpenFlow's rules, and packets can be sent through its flows. */
@NullMarked
package io.quorumlb.simulated.ovs;

import org.jspecify.annotations.NullMarked;
