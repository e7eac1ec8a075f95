/** Address resolution: ARP and ND requests, their replies, and the kernel's neighbour table. */
@NullMarked
package io.quorumlb.ovs.neighbour;

import org.jspecify.annotations.NullMarked;
