package io.quorumlb.node.api.cluster;

import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.access.CallContext;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.api.request.NodeNames;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.LastCommit;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.proto.v1.ServeAloneRequest;
import io.quorumlb.proto.v1.ServeAloneResponse;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles ServeAlone from this node's own state, however stale. It uses neither the Raft log nor a leader. */
public final class ServeAloneHandler {
    private static final Logger LOG = LoggerFactory.getLogger(ServeAloneHandler.class);

    private final StateWatch watch;
    private final Consumer<NodeEvent> loop;

    public ServeAloneHandler(StateWatch watch, Consumer<NodeEvent> loop) {
        this.watch = watch;
        this.loop = loop;
    }

    /**
     * Tells the node's loop to serve alone, unless the request is a dry run.
     *
     * @throws StatusRuntimeException UNAVAILABLE if the request names another node, so that a client tries its next one
     */
    public ServeAloneResponse respond(ServeAloneRequest request, MonotonicTime now) {
        NodeState state = watch.current();
        NodeId self = state.settings().self();
        NodeId named = NodeNames.find(
                "node",
                Commands.requireName("node", request.getNode()),
                state.settings().nodes());
        if (!named.equals(self)) {
            throw ApiErrors.otherNode(self, named);
        }
        checkSelf(state);
        ClusterViews.of(state, now).nodes().stream()
                .filter(peer -> !peer.node().equals(self))
                .forEach(peer -> peer.freshReport().ifPresent(report -> checkPeer(state, peer.node(), report)));
        if (!request.getDryRun()) {
            LOG.warn(
                    "{} told this node to serve revision {} without a quorum",
                    CallContext.author()
                            .map(author -> "%s at %s"
                                    .formatted(
                                            author.caller().name(),
                                            author.caller().address()))
                            .orElse("an unknown caller"),
                    state.cluster().revision());
            loop.accept(new NodeEvent.ServeAloneRequested());
        }
        return ServeAloneResponse.newBuilder()
                .setRevision(state.cluster().revision())
                .setLastCommitMillis(LastCommit.millis(state.cluster()))
                .build();
    }

    private static void checkSelf(NodeState state) {
        NodeId self = state.settings().self();
        if (state.settings().isWitness()) {
            throw rejected("node %s is a witness and forwards nothing: choose a node with a switch".formatted(self));
        }
        if (!state.log().isLeaderless()) {
            throw rejected("node %s has a leader and follows the cluster: see 'lbctl status'".formatted(self));
        }
        if (state.cluster().revision() == 0) {
            throw rejected("node %s has no committed configuration: start the other nodes, or restore a backup"
                    .formatted(self));
        }
        if (!state.cluster().meetsFloor()) {
            throw rejected("node %s %s".formatted(self, FeatureLevel.UNCONVERTED));
        }
    }

    private static void checkPeer(NodeState state, NodeId peer, NodeReport report) {
        NodeId self = state.settings().self();
        if (!(report.leadership() instanceof Leadership.Searching)) {
            throw rejected(
                    "node %s has a leader, so the cluster has a quorum: run 'lbctl doctor' to see why %s has none"
                            .formatted(peer, self));
        }
        if (report.appliedIndex() > state.appliedIndex()) {
            throw rejected("node %s has a later state than %s: %s"
                    .formatted(
                            peer,
                            self,
                            state.settings().membership().isWitness(peer)
                                    ? "start more nodes, or see 'lbctl cluster recover'"
                                    : "run 'lbctl node serve-alone %s' instead".formatted(peer)));
        }
    }

    private static StatusRuntimeException rejected(String message) {
        return ApiErrors.rejected(new Outcome.Rejected(Outcome.Cause.LIMIT, "node", message));
    }
}
