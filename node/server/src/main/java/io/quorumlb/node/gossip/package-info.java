/** Peer-to-peer gRPC: gossip, forwarded proposals and queries between nodes. */
@NullMarked
package io.quorumlb.node.gossip;

import org.jspecify.annotations.NullMarked;
