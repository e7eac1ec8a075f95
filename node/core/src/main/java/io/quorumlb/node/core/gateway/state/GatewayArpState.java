package io.quorumlb.node.core.gateway.state;

import io.quorumlb.node.core.time.MonotonicTime;

/**
 * The progress of the gratuitous ARP sequence for one gateway.
 *
 * @param since the time at which the switch was first verified to respond for it
 * @param sent the number of advertisements sent since
 */
public record GatewayArpState(MonotonicTime since, int sent) {}
