/** Tables 20, 21 and 25: decrement the TTL, choose the next hop and send the packet. */
@NullMarked
package io.quorumlb.ovs.pipeline.egress;

import org.jspecify.annotations.NullMarked;
