package io.quorumlb.node.core.query;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.ovs.pipeline.trace.PacketPath;
import java.util.Optional;

/**
 * The path of a client packet through one node.
 *
 * @param node the node
 * @param generation the generation with which the pool forwards; 0 if no pool matches the packet
 * @param predicted the path that the controller computes; empty while it has no switch
 * @param traced the path that the switch traced; empty if the trace failed
 * @param error the reason why the trace failed; empty if it succeeded
 */
public record NodeTrace(
        NodeId node, long generation, Optional<PacketPath> predicted, Optional<PacketPath> traced, String error) {}
