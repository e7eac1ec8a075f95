package io.quorumlb.node.core.gateway;

/** A node's fitness to own gateway addresses. */
enum GatewayCandidate {
    /** Its gateways must fail over. */
    LOST,
    /** Keeps its gateways but receives no more. */
    HOLDS,
    /** May take over the gateways of failed nodes. */
    TAKES,
    /** Has been stable long enough to get its own gateways back. */
    SETTLED
}
