package io.quorumlb.node.doctor;

import io.quorumlb.consensus.log.RaftMembers;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.report.JoinProgress;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.proto.v1.Examination;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds unfinished joins, and differences between Raft's voters and the committed ones. */
public final class MembershipFindings {
    /** Raft's configuration follows a committed change within a few seconds. */
    static final Duration CHANGE_LIMIT = Duration.ofSeconds(10);

    private MembershipFindings() {}

    /** Returns the examination with the membership findings added. A node whose Raft log may be stale adds none. */
    public static Examination extend(Examination examination, NodeState state, RaftMembers raft, MonotonicTime now) {
        if (!state.log().caughtUp()) {
            return examination;
        }
        List<Condition> found = new ArrayList<>(voters(raft));
        for (NodeId node : state.settings().nodes()) {
            JoinProgress.blocker(state, node, now)
                    .or(() -> raft.unreplicated().contains(node)
                            ? Optional.of(
                                    "is not in Raft's configuration yet; check that the leader reaches its Raft port")
                            : Optional.empty())
                    .ifPresent(cause -> found.add(
                            Condition.ofNode(node.value(), FindingCode.JOIN_INCOMPLETE, "the node " + cause)));
        }
        var extended = examination.toBuilder();
        found.forEach(finding -> extended.addFindings(FindingCodec.toWire(finding)));
        return extended.build();
    }

    static List<Condition> voters(RaftMembers raft) {
        return raft.voterDifferences().isEmpty() || raft.differingFor().compareTo(CHANGE_LIMIT) < 0
                ? List.of()
                : List.of(Condition.ofCluster(
                        FindingCode.RAFT_VOTERS_DIFFER, String.join("; ", raft.voterDifferences())));
    }
}
