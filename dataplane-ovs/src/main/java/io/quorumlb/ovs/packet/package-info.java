/**
 * Parsers and builders for the frames that the controller handles: ARP, neighbour discovery, ICMP errors and TCP
 * resets. Pure.
 */
@NullMarked
package io.quorumlb.ovs.packet;

import org.jspecify.annotations.NullMarked;
