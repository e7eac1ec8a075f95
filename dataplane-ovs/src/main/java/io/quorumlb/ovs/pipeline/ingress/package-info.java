/** Tables 0, 30 and 33: classify arriving packets, and respond to ARP, neighbour solicitations and echo requests. */
@NullMarked
package io.quorumlb.ovs.pipeline.ingress;

import org.jspecify.annotations.NullMarked;
