package io.quorumlb.node.core.gateway.state;

import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.time.MonotonicTime;

/**
 * The progress of the gratuitous ARP sequence for one gateway address or VIP.
 *
 * @param since the start of the sequence
 * @param sent the number of advertisements sent since
 * @param revision the VIP's ownership revision; 0 for a gateway address
 * @param mac the advertised MAC address
 */
public record GatewayArpState(MonotonicTime since, int sent, long revision, MacAddress mac) {}
