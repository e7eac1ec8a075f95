/** Estimates the use of the members' source ports, and makes the kernel datapath reuse them when they run short. */
@NullMarked
package io.quorumlb.ovs.sourcenat.port;

import org.jspecify.annotations.NullMarked;
