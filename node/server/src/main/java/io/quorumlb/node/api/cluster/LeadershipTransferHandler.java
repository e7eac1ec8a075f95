package io.quorumlb.node.api.cluster;

import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.log.ReplicatedLog;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.peer.LeaderRoutes;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.proto.v1.DryRunResponse;
import io.quorumlb.proto.v1.TransferLeadershipRequest;
import io.quorumlb.proto.v1.TransferLeadershipResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/** Handles TransferLeadership on any node, leader or not. */
public final class LeadershipTransferHandler {
    /** Long enough to try each of the other nodes in turn. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** An election may briefly produce a leader other than the target. */
    private static final Duration ELECTION_GRACE = Duration.ofSeconds(1);

    private final StateWatch watch;
    private final ReplicatedLog log;
    private final LeaderRoutes routes;

    public LeadershipTransferHandler(StateWatch watch, ReplicatedLog log, LeaderRoutes routes) {
        this.watch = watch;
        this.log = log;
        this.routes = routes;
    }

    public TransferLeadershipResponse respond(TransferLeadershipRequest request) throws InterruptedException {
        NodeState state = watch.current();
        Optional<NodeId> to = MembershipHandler.transferTarget(request.getTo(), state);
        NodeId before = leader(state);
        if (!to.equals(Optional.of(before))) {
            String error = transfer(state, before, to);
            if (!error.isEmpty()) {
                requireNewLeader(before, watch.current().leader(), error);
            }
            boolean _ = watch.await(
                    now -> now.leader().filter(node -> !node.equals(before)).isPresent(), TIMEOUT);
            boolean _ = to.isEmpty() || watch.await(now -> now.leader().equals(to), ELECTION_GRACE);
        }
        Optional<NodeId> leader = watch.current().leader();
        if (to.isPresent() && leader.isPresent() && !leader.equals(to)) {
            throw rejected("node %s became leader instead of %s: retry".formatted(leader.get(), to.get()));
        }
        return TransferLeadershipResponse.newBuilder()
                .setLeader(leader.map(NodeId::value).orElse(""))
                .build();
    }

    /** Reports a transfer's error only if the old leader is still in office: a slow election may have outlasted the transfer. */
    static void requireNewLeader(NodeId before, Optional<NodeId> now, String error) {
        if (now.isEmpty()) {
            throw ApiErrors.unknownLeader(before);
        }
        if (now.get().equals(before)) {
            throw rejected(error);
        }
    }

    /** Checks the target and reports the change of leader, without making it. */
    public DryRunResponse dryRun(TransferLeadershipRequest request) {
        NodeState state = watch.current();
        Optional<NodeId> to = MembershipHandler.transferTarget(request.getTo(), state);
        NodeId before = leader(state);
        var response = DryRunResponse.newBuilder().setRevision(state.cluster().revision());
        if (!to.equals(Optional.of(before))) {
            response.addOtherChangesBuilder()
                    .setObject("cluster")
                    .setField("leader")
                    .setBefore(before.value())
                    .setAfter(to.map(NodeId::value).orElse("any other voter"));
        }
        return response.build();
    }

    private static NodeId leader(NodeState state) {
        return state.leader().orElseThrow(() -> ApiErrors.noLeader("there is no leader to transfer leadership from"));
    }

    private static StatusRuntimeException rejected(String message) {
        return ApiErrors.rejected(new Outcome.Rejected(Outcome.Cause.LIMIT, "to", message));
    }

    private String transfer(NodeState state, NodeId leader, Optional<NodeId> to) throws InterruptedException {
        if (!leader.equals(state.settings().self())) {
            return routes.transferLeadership(leader, to, TIMEOUT);
        }
        try {
            return log.transferLeadership(to).get()
                    ? ""
                    : "node %s is still the leader: no other node took over".formatted(leader);
        } catch (ExecutionException e) {
            throw new IllegalStateException("a transfer must not fail exceptionally", e);
        }
    }
}
