package io.quorumlb.node.core.report;

import io.quorumlb.consensus.log.DiskLatency;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.node.core.forwarding.PoolObstacles;
import io.quorumlb.node.core.forwarding.RouteAnnouncement;
import io.quorumlb.node.core.forwarding.TunnelIntents;
import io.quorumlb.node.core.forwarding.VipObstacles;
import io.quorumlb.node.core.install.state.FlowDumpState;
import io.quorumlb.node.core.install.state.SwitchState;
import io.quorumlb.node.core.network.AttachmentCheck;
import io.quorumlb.node.core.network.NetworkPolling;
import io.quorumlb.node.core.network.SharedLinkCheck;
import io.quorumlb.node.core.network.state.HostRoutes;
import io.quorumlb.node.core.raft.state.LogHealth;
import io.quorumlb.node.core.report.state.DoctorFinding;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import java.util.ArrayList;
import java.util.List;

/**
 * The problems that a node reports about itself. Every problem appears in the node's report, and one with a
 * {@link FindingCode} is also a doctor finding. The messages are gossiped, so they must not change with time alone.
 */
public final class NodeProblems {
    private final NodeState state;
    private final String self;
    private final List<String> messages = new ArrayList<>();
    private final List<DoctorFinding> findings = new ArrayList<>();

    private NodeProblems(NodeState state) {
        this.state = state;
        this.self = state.settings().self().value();
    }

    /** Returns the problems in a node's state. */
    public static NodeProblems of(NodeState state) {
        var problems = new NodeProblems(state);
        problems.checkRaftLog();
        problems.checkPools();
        problems.checkSwitch();
        problems.checkNetwork();
        problems.checkService();
        return problems;
    }

    /** Returns one message per problem. */
    public List<String> messages() {
        return List.copyOf(messages);
    }

    /** Returns the problems that have a doctor code. */
    public List<DoctorFinding> findings() {
        return List.copyOf(findings);
    }

    private void checkRaftLog() {
        LogHealth health = state.log().health();
        if (!health.failure().isEmpty()) {
            messages.add(NodeReport.stopped(health.failure()));
        }
        if (health.disk() != DiskLatency.WELL) {
            add(FindingCode.DISK_SLOW, LogHealth.SLOW_DISK);
        }
        if (state.log().isLeaderless()) {
            messages.add("no Raft leader: changes are blocked; forwarding continues with the last generation");
        }
        messages.addAll(DataDirectoryIds.lost(state));
        addIfSet(FindingCode.STATE_DIFFERS, "", state.committed().mismatch());
    }

    private void checkPools() {
        Defects.describeAll(state).forEach(message -> add(FindingCode.DEFECT_CONTAINED, message));
        UnservedListeners.of(state.cluster()).forEach(message -> add("", FindingCode.POOL_EMPTY, message));
    }

    private void checkSwitch() {
        SwitchState datapath = state.datapath();
        FlowDumpState dump = datapath.dump();
        if (dump.isUntried()) {
            messages.add("the switch has not been read yet");
        } else if (dump.snapshot().isEmpty()) {
            add(FindingCode.SWITCH_UNREACHABLE, "cannot reach Open vSwitch: " + dump.failure());
        }
        dump.snapshot()
                .map(SwitchSnapshot::foreign)
                .filter(flows -> !flows.isEmpty())
                .ifPresent(flows -> add(
                        FindingCode.FOREIGN_FLOWS,
                        "%d foreign flows in the bridge, first: %s"
                                .formatted(flows.size(), flows.getFirst().flow())));
        datapath.repairs()
                .contested()
                .ifPresent(flow -> add(
                        FindingCode.FLOWS_CONTESTED,
                        "another program keeps changing quorumlb flows, including %s; find it and stop it"
                                .formatted(flow)));
        addIfSet(
                FindingCode.DATABASE_UNREACHABLE,
                "cannot read OVSDB: ",
                datapath.setup().failure());
        datapath.setup().problems().forEach(problem -> add(problem.code(), problem.message()));
        addIfSet(
                FindingCode.SLOT_FUNCTION,
                "slot function: ",
                state.fingerprint().problem());
    }

    private void checkNetwork() {
        AttachmentCheck.missing(
                        state.settings(),
                        state.cluster().model(),
                        state.network().view(),
                        state.datapath().snapshot())
                .forEach(message -> add(FindingCode.PORT_MISSING, message));
        for (Segment segment : state.cluster().model().segments().values()) {
            if (!state.settings().segments().containsKey(segment.name())) {
                messages.add(
                        "segment %s is missing from this node's configuration, so this node cannot reach its members"
                                .formatted(segment.name()));
            }
        }
        for (SharedLinkCheck.Status link : SharedLinkCheck.of(state)) {
            addIfSet(FindingCode.SHARED_LINK_BROKEN, "", link.problem());
            link.conflicts()
                    .forEach(address -> add(FindingCode.ADDRESS_ON_HOST, SharedLinkCheck.describeConflict(address)));
        }
        if (state.network().view().filter(view -> view.hostRoutes().tooMany()).isPresent()) {
            add(
                    FindingCode.ROUTES_IGNORED,
                    "this host has more than %d routes, so replies ignore them and go to the next hop"
                            .formatted(HostRoutes.ROUTES_MAX));
        }
        NetworkPolling.sendFailure(state).ifPresent(message -> add(FindingCode.CANNOT_ASK, message));
        messages.addAll(state.certificates().problems());
    }

    private void checkService() {
        addIfSet(
                FindingCode.ANNOUNCER, "route announcer: ", state.announcement().problem());
        messages.addAll(RouteAnnouncement.problems(state));
        VipObstacles.missingBgp(state).ifPresent(message -> add(FindingCode.VIP_NEEDS_BGP, message));
        TunnelIntents.overflowProblems(state).forEach(message -> add(FindingCode.POOL_NOT_FORWARDED, message));
        PoolObstacles.of(state).values().forEach(message -> add(FindingCode.POOL_NOT_FORWARDED, message));
        state.announcement().report().exportProblems().forEach(message -> add(FindingCode.VIP_NOT_EXPORTED, message));
        state.gateways().vips().report().conflicts().forEach(conflict -> {
            if (state.cluster().model().hasVip(conflict.vip())) {
                add(FindingCode.VIP_CONFLICT, conflict.describe());
            } else {
                add(FindingCode.ADDRESS_CONFLICT, conflict.describeForSource());
            }
        });
        state.service().blind().forEach((node, blind) -> add(node.value(), FindingCode.BLIND_NODE, blind.message()));
        String leaveReason = state.service().wantsOut();
        if (!leaveReason.isEmpty() && state.cluster().inService(state.settings().self())) {
            messages.add("asked to leave service, but the leader has not granted it: " + leaveReason);
        }
    }

    private void addIfSet(FindingCode code, String prefix, String error) {
        if (!error.isEmpty()) {
            add(code, prefix + error);
        }
    }

    private void add(FindingCode code, String message) {
        add(self, code, message);
    }

    private void add(String node, FindingCode code, String message) {
        messages.add(message);
        findings.add(new DoctorFinding(node, code, message));
    }
}
