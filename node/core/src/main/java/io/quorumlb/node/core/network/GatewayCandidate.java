package io.quorumlb.node.core.network;

/** What a node can do for gateway addresses. */
enum GatewayCandidate {
    /** What it has must go to others. */
    LOST,
    /** It keeps what it has and gets nothing new. */
    HOLDS,
    /** It may take over what others lose. */
    TAKES,
    /** It has been well for so long that its own come home. */
    SETTLED
}
