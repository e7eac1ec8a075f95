package io.quorumlb.node.core.state;

import io.quorumlb.node.core.time.MonotonicTime;

/**
 * How far a node has told everybody that it answers for a gateway.
 *
 * @param since when its switch was first proven to answer
 * @param sent how often it has told since
 */
public record GatewayArpState(MonotonicTime since, int sent) {}
