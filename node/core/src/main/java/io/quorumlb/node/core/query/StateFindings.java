package io.quorumlb.node.core.query;

import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.core.forwarding.ProbeObstacles;
import io.quorumlb.node.core.install.state.RepairState;
import io.quorumlb.node.core.leader.LeaderFaults;
import io.quorumlb.node.core.report.DiscoveryProblems;
import io.quorumlb.node.core.report.NodeConditions;
import io.quorumlb.node.core.report.UnobservedMembers;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.report.state.RepairCounts;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.core.webhook.WebhookFindings;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.flow.SwitchDatabase;
import io.quorumlb.ovs.pipeline.counter.DropCause;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import io.quorumlb.ovs.pipeline.counter.TrackedConnections;
import io.quorumlb.ovs.pipeline.fragment.FragmentFlows;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Derives doctor findings from a node's state: its {@link NodeConditions}, and the conditions that are left out of its
 * report because they depend on time or are only advice.
 */
public final class StateFindings {
    /** Older flow repairs and port shortages are no longer reported. */
    private static final Duration RECENT = Duration.ofHours(1);

    /** Clients that were rejected or limited earlier are no longer reported. */
    private static final Duration RECENT_CLIENTS = Duration.ofMinutes(10);

    /** Without these limits Open vSwitch starts threads for every core and can starve other processes. */
    private static final List<String> THREAD_SETTINGS = List.of("n-handler-threads", "n-revalidator-threads");

    private static final String PROTOCOL = "OpenFlow15";
    private static final String DISABLE_IN_BAND = "disable-in-band";

    private final NodeState state;
    private final List<Condition> found;

    private StateFindings(NodeState state) {
        this.state = state;
        this.found = new ArrayList<>(NodeConditions.of(state));
        // An election is no finding. The doctor has its own, slower check for a missing leader.
        found.removeIf(condition -> condition.code() == FindingCode.NO_LEADER);
    }

    /** Returns the findings at the given time. */
    public static List<Condition> of(NodeState state, MonotonicTime now) {
        var findings = new StateFindings(state);
        findings.checkRepairs(now);
        findings.checkSourcePorts(now);
        findings.checkRefusedClients(now);
        findings.checkSourceFilters();
        findings.checkFragments(now);
        findings.checkSlotFunction(now);
        state.datapath().setup().database().ifPresent(findings::checkDatabase);
        findings.checkBgpSessions();
        RoutedSetup.problems(state).forEach(message -> findings.add(FindingCode.ROUTED_SETUP_INCOMPLETE, message));
        findings.found.addAll(DiscoveryProblems.all(state.cluster()));
        findings.found.addAll(WebhookFindings.of(state, now));
        LeaderFaults.gossipQuorumLoss(state, now)
                .ifPresent(loss -> findings.add(FindingCode.DEAF_LEADER, "the leader " + loss));
        ProbeObstacles.unattachedNetworks(state, now)
                .forEach(message -> findings.add(FindingCode.SEGMENT_UNATTACHED, message));
        new UnobservedMembers(state, now)
                .describeAll()
                .forEach(message -> findings.found.add(Condition.ofCluster(FindingCode.MEMBERS_UNOBSERVED, message)));
        findings.found.addAll(ConvergenceFindings.of(state, now));
        findings.found.addAll(WeightFindings.of(state.cluster()));
        return List.copyOf(findings.found);
    }

    private void checkRepairs(MonotonicTime now) {
        RepairState repairs = state.datapath().repairs();
        RepairCounts counts = repairs.counts();
        Duration ago = now.since(repairs.lastRepair());
        if (counts.total() > 0 && ago.compareTo(RECENT) <= 0) {
            add(
                    FindingCode.FLOWS_ALTERED,
                    ("another program changed quorumlb flows, last %d s ago: %s; repaired since the controller started:"
                                    + " %d deleted, %d added, %d altered")
                            .formatted(
                                    ago.toSeconds(),
                                    repairs.lastFound(),
                                    counts.deleted(),
                                    counts.added(),
                                    counts.altered()));
        }
    }

    private void checkSourcePorts(MonotonicTime now) {
        state.counters().droppedAt().forEach((drop, at) -> {
            Duration ago = now.since(at);
            boolean exhausted = drop.cause() == DropCause.NO_SOURCE_PORT || drop.cause() == DropCause.CONNTRACK_FULL;
            if (exhausted && ago.compareTo(RECENT) <= 0) {
                add(
                        FindingCode.SOURCE_PORTS_EXHAUSTED,
                        "source NAT dropped %d packets, the last %d s ago: %s"
                                .formatted(
                                        state.counters().rated(drop).total().packets(),
                                        ago.toSeconds(),
                                        shortage(drop)));
            }
        });
    }

    private String shortage(FlowCounterKey.Dropped drop) {
        if (drop.cause() == DropCause.CONNTRACK_FULL) {
            return "the node has reached its limit of %d connections".formatted(TrackedConnections.SOURCE_NAT_MAX);
        }
        if (drop.memberId() == 0) {
            return "the node has no gateway address in a member's segment and address family";
        }
        return state.cluster()
                .model()
                .members()
                .find(drop.memberId())
                .map(member -> "no source port is free for member %s at %s".formatted(member.name(), member.key()))
                .orElse("no source port is free for a deleted member");
    }

    private void checkSlotFunction(MonotonicTime now) {
        if (state.cluster().slotFunction() == SlotFunction.DP_HASH
                && state.settings().datapath() == DatapathType.SYSTEM
                && state.settings().forwarders().size() > 1) {
            add(
                    FindingCode.MIXED_SLOTS,
                    "slot function DP_HASH differs on every kernel datapath; choose another with 'lbctl cluster slot-function'");
        }
        state.counters().droppedAt().forEach((drop, at) -> {
            if (drop.cause() == DropCause.NO_MARK && now.since(at).compareTo(RECENT_CLIENTS) <= 0) {
                add(
                        FindingCode.SLOT_RULE,
                        "the switch dropped %d packets without a slot mark, the last %d s ago"
                                .formatted(
                                        state.counters().rated(drop).total().packets(),
                                        now.since(at).toSeconds()));
            }
        });
    }

    /** TCP avoids fragments, so with only TCP listeners they are stray ones and no reason for advice. */
    private void checkFragments(MonotonicTime now) {
        boolean optionCanHelp = state.cluster().model().listeners().values().stream()
                .anyMatch(listener ->
                        !listener.fragments() && !listener.traffic().transport().equals(Optional.of(Protocol.TCP)));
        state.counters().droppedAt().forEach((drop, at) -> {
            boolean off = optionCanHelp && drop.cause() == DropCause.FRAGMENT;
            if ((off || drop.cause() == DropCause.FRAGMENT_LIMIT)
                    && now.since(at).compareTo(RECENT_CLIENTS) <= 0) {
                add(
                        off ? FindingCode.FRAGMENTS_OFF : FindingCode.FRAGMENT_LIMIT,
                        "the switch dropped %d IP fragments, the last %d s ago%s"
                                .formatted(
                                        state.counters().rated(drop).total().packets(),
                                        now.since(at).toSeconds(),
                                        off
                                                ? fragmentedVip()
                                                        .map(vip -> "; some were sent to " + vip)
                                                        .orElse("")
                                                : ""));
            }
        });
    }

    private Optional<IpAddress> fragmentedVip() {
        return state.datapath()
                .verified()
                .flatMap(intent -> state.datapath()
                        .snapshot()
                        .flatMap(snapshot -> intent.listeners().stream()
                                .map(ServedListener::vip)
                                .filter(vip -> FragmentFlows.hasDropped(intent, snapshot, vip))
                                .findFirst()));
    }

    private void checkSourceFilters() {
        Model model = state.cluster().model();
        model.listeners()
                .values()
                .forEach(listener -> model.closedByFilter(listener)
                        .ifPresent(message -> found.add(Condition.ofCluster(FindingCode.LISTENER_CLOSED, message)
                                .about(Condition.Kind.LISTENER, listener.name()))));
    }

    private void checkRefusedClients(MonotonicTime now) {
        state.counters().droppedAt().forEach((drop, at) -> {
            Pool pool = state.cluster().model().pools().get(drop.poolId());
            if (pool == null || now.since(at).compareTo(RECENT_CLIENTS) > 0) {
                return;
            }
            String counts = "%d packets, the last %d s ago"
                    .formatted(
                            state.counters().rated(drop).total().packets(),
                            now.since(at).toSeconds());
            if (drop.cause() == DropCause.NAT_NEIGHBOUR && pool.forwarding() == Forwarding.NAT) {
                add(
                        FindingCode.NAT_NEIGHBOUR,
                        "a host in a segment calls a VIP of nat pool %s and is rejected: %s"
                                .formatted(pool.name(), counts));
            } else if (drop.cause() == DropCause.RATE_LIMIT) {
                add(
                        FindingCode.CONNECTION_RATE,
                        "a listener of pool %s drops new connections above its limit: %s"
                                .formatted(pool.name(), counts));
            } else if (drop.cause() == DropCause.CLIENT_RATE_LIMIT) {
                add(
                        FindingCode.CLIENT_CONNECTION_RATE,
                        "a listener of pool %s drops new connections above its limit per client: %s"
                                .formatted(pool.name(), counts));
            }
        });
    }

    private void checkDatabase(SwitchDatabase database) {
        for (String name : THREAD_SETTINGS) {
            if (!database.settings().containsKey(name)) {
                add(FindingCode.SWITCH_SETTING, "other_config:%s is not set in OVSDB".formatted(name));
            }
        }
        database.bridge().ifPresent(this::checkBridge);
    }

    private void checkBridge(SwitchDatabase.Bridge bridge) {
        if (!bridge.protocols().contains(PROTOCOL)) {
            add(
                    FindingCode.OPENFLOW_VERSION,
                    "bridge %s: protocols is %s, must include %s, the only version that the controller supports"
                            .formatted(
                                    bridge.name(),
                                    bridge.protocols().isEmpty() ? "not set" : String.join(",", bridge.protocols()),
                                    PROTOCOL));
        }
        String disabled = bridge.settings().getOrDefault(DISABLE_IN_BAND, "");
        if (!disabled.equals("true")) {
            add(
                    FindingCode.IN_BAND,
                    "bridge %s: other_config:%s is %s, must be true; otherwise the switch may add hidden in-band flows"
                            .formatted(bridge.name(), DISABLE_IN_BAND, disabled.isEmpty() ? "not set" : disabled));
        }
    }

    private void checkBgpSessions() {
        state.announcement().report().sessions().stream()
                .filter(session -> !session.established())
                .forEach(session -> add(
                        FindingCode.BGP_SESSION_DOWN,
                        "BGP session %s is not Established: %s".formatted(session.name(), session.state())));
    }

    private void add(FindingCode code, String message) {
        found.add(Condition.ofNode(state.settings().self().value(), code, message));
    }
}
