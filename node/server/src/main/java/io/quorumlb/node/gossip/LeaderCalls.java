package io.quorumlb.node.gossip;

import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.Command;
import io.quorumlb.consensus.model.NodeId;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * What a node asks the leader for another one that finds no way there. Nothing of it fails exceptionally.
 *
 * @param propose proposes a command at a leader
 * @param handOver has a leader give its leadership away, to a node or to anybody else
 */
public record LeaderCalls(
        BiFunction<NodeId, Command, CompletableFuture<ProposeOutcome>> propose,
        BiFunction<NodeId, Optional<NodeId>, CompletableFuture<HandOver>> handOver) {}
