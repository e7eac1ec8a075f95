package io.quorumlb.node.api;

import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.log.GenerationLog;
import io.quorumlb.consensus.machine.Outcome;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.gossip.LeaderRoutes;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.proto.v1.TransferLeadershipRequest;
import io.quorumlb.proto.v1.TransferLeadershipResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/** Handles TransferLeadership on any node, leader or not. */
final class LeadershipTransfer {
    /** Long enough to try each of the other nodes in turn. */
    private static final Duration LIMIT = Duration.ofSeconds(10);

    /** An election may briefly produce a leader other than the target. */
    private static final Duration DETOUR = Duration.ofSeconds(1);

    private final StateWatch watch;
    private final GenerationLog log;
    private final LeaderRoutes routes;

    LeadershipTransfer(StateWatch watch, GenerationLog log, LeaderRoutes routes) {
        this.watch = watch;
        this.log = log;
        this.routes = routes;
    }

    TransferLeadershipResponse answer(TransferLeadershipRequest request) throws InterruptedException {
        NodeState state = watch.current();
        Optional<NodeId> to = NodeCalls.heir(request.getTo(), state);
        NodeId before =
                state.leader().orElseThrow(() -> Refusals.noLeader("there is no leader to transfer leadership from"));
        if (!to.equals(Optional.of(before))) {
            String trouble = handOver(state, before, to);
            if (!trouble.isEmpty()) {
                throw refused(trouble);
            }
            boolean _ = watch.await(
                    now -> now.leader().filter(node -> !node.equals(before)).isPresent(), LIMIT);
            boolean _ = to.isEmpty() || watch.await(now -> now.leader().equals(to), DETOUR);
        }
        Optional<NodeId> leader = watch.current().leader();
        if (to.isPresent() && leader.isPresent() && !leader.equals(to)) {
            throw refused("node %s became leader instead of %s: retry".formatted(leader.get(), to.get()));
        }
        return TransferLeadershipResponse.newBuilder()
                .setLeader(leader.map(NodeId::value).orElse(""))
                .build();
    }

    private static StatusRuntimeException refused(String message) {
        return Refusals.refused(new Outcome.Refused(Outcome.Cause.LIMIT, "to", message));
    }

    private String handOver(NodeState state, NodeId leader, Optional<NodeId> to) throws InterruptedException {
        if (!leader.equals(state.settings().self())) {
            return routes.handOver(leader, to, LIMIT);
        }
        try {
            return log.handOver(to).get()
                    ? ""
                    : "node %s is still the leader: no other node took over".formatted(leader);
        } catch (ExecutionException e) {
            throw new IllegalStateException("a transfer must not fail exceptionally", e);
        }
    }
}
