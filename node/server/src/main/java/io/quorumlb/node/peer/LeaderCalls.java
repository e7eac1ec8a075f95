package io.quorumlb.node.peer;

import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * The calls that a node relays to the leader for a peer that cannot reach it. The futures never complete exceptionally.
 *
 * @param propose proposes a command at the given leader
 * @param transferLeadership requests the given leader to transfer leadership to a specific node, or to any other node
 */
public record LeaderCalls(
        BiFunction<NodeId, Command, CompletableFuture<ProposeOutcome>> propose,
        BiFunction<NodeId, Optional<NodeId>, CompletableFuture<LeadershipTransferResult>> transferLeadership) {}
