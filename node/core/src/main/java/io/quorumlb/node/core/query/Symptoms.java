package io.quorumlb.node.core.query;

import io.quorumlb.consensus.log.DiskLatency;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.health.state.BlindObserver;
import io.quorumlb.node.core.install.state.FlowDumpState;
import io.quorumlb.node.core.install.state.RepairState;
import io.quorumlb.node.core.install.state.SwitchProblem;
import io.quorumlb.node.core.install.state.SwitchSetup;
import io.quorumlb.node.core.leader.LeaderStepDown;
import io.quorumlb.node.core.network.AttachmentCheck;
import io.quorumlb.node.core.network.NetworkPolling;
import io.quorumlb.node.core.query.Symptom.Kind;
import io.quorumlb.node.core.raft.state.LogHealth;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.flow.SwitchDatabase;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Reads off a node's state what is wrong. */
public final class Symptoms {
    /** What was put right longer ago is history. */
    static final Duration RECENT = Duration.ofHours(1);

    /** Who starts the switch sets them: with a thread for each core it takes the machine from everybody else. */
    private static final List<String> SETTINGS = List.of("n-handler-threads", "n-revalidator-threads");

    private static final String PROTOCOL = "OpenFlow15";
    private static final String DISABLE_IN_BAND = "disable-in-band";

    private final NodeState state;
    private final MonotonicTime now;
    private final List<Symptom> found = new ArrayList<>();

    private Symptoms(NodeState state, MonotonicTime now) {
        this.state = state;
        this.now = now;
    }

    public static List<Symptom> of(NodeState state, MonotonicTime now) {
        var symptoms = new Symptoms(state, now);
        symptoms.flows();
        symptoms.setup();
        symptoms.rest();
        return Collections.unmodifiableList(symptoms.found);
    }

    private void add(Kind kind, String sentence) {
        found.add(new Symptom(kind, state.settings().self(), sentence));
    }

    private void flows() {
        FlowDumpState reading = state.datapath().dump();
        if (reading.snapshot().isEmpty() && !reading.isUntried()) {
            add(Kind.SWITCH_UNREACHABLE, "cannot reach Open vSwitch: " + reading.failure());
        }
        reading.snapshot()
                .map(SwitchSnapshot::foreign)
                .filter(flows -> !flows.isEmpty())
                .ifPresent(flows -> add(
                        Kind.FOREIGN_FLOWS,
                        "%d foreign flows in the bridge, first: %s"
                                .formatted(flows.size(), flows.getFirst().flow())));
        RepairState repairs = state.datapath().repairs();
        Duration ago = now.since(repairs.lastRepair());
        if (repairs.counts().total() > 0 && ago.compareTo(RECENT) <= 0) {
            add(
                    Kind.FLOWS_ALTERED,
                    "another program changed quorumlb flows, last %d s ago: %s; repaired since the controller started:"
                                    .formatted(ago.toSeconds(), repairs.lastFound())
                            + " %d deleted, %d added, %d altered"
                                    .formatted(
                                            repairs.counts().deleted(),
                                            repairs.counts().added(),
                                            repairs.counts().altered()));
        }
        repairs.contested()
                .ifPresent(flow ->
                        add(Kind.FLOWS_CONTESTED, "another program keeps changing quorumlb flows, including " + flow));
    }

    private void setup() {
        SwitchSetup setup = state.datapath().setup();
        if (!setup.failure().isEmpty()) {
            add(Kind.DATABASE_UNREACHABLE, "cannot read OVSDB: " + setup.failure());
        }
        setup.problems().forEach(problem -> add(kind(problem), problem.message()));
        setup.database()
                .map(SwitchDatabase::settings)
                .ifPresent(settings -> SETTINGS.stream()
                        .filter(name -> !settings.containsKey(name))
                        .forEach(name ->
                                add(Kind.SWITCH_SETTING, "other_config:%s is not set in OVSDB".formatted(name))));
        setup.database().flatMap(SwitchDatabase::bridge).ifPresent(this::bridge);
        AttachmentCheck.missing(
                        state.settings(),
                        state.cluster().model(),
                        state.network().view(),
                        state.datapath().snapshot())
                .forEach(sentence -> add(Kind.PORT_MISSING, sentence));
    }

    private void bridge(SwitchDatabase.Bridge bridge) {
        if (!bridge.protocols().contains(PROTOCOL)) {
            add(
                    Kind.OPENFLOW_VERSION,
                    "bridge %s: protocols is %s, must include %s, the only version that the controller supports"
                            .formatted(
                                    bridge.name(),
                                    bridge.protocols().isEmpty() ? "not set" : String.join(",", bridge.protocols()),
                                    PROTOCOL));
        }
        String disabled = bridge.settings().getOrDefault(DISABLE_IN_BAND, "");
        if (!disabled.equals("true")) {
            add(
                    Kind.IN_BAND,
                    "bridge %s: other_config:%s is %s, must be true; otherwise the switch may add hidden in-band flows"
                            .formatted(bridge.name(), DISABLE_IN_BAND, disabled.isEmpty() ? "not set" : disabled));
        }
    }

    private static Kind kind(SwitchProblem problem) {
        return switch (problem.code()) {
            case "bridge-missing" -> Kind.BRIDGE_MISSING;
            case "fail-mode" -> Kind.FAIL_MODE;
            case "second-controller" -> Kind.SECOND_CONTROLLER;
            case "port-failed", "port-down" -> Kind.PORT_FAILED;
            default -> throw new IllegalStateException("a problem of the switch without a kind: " + problem);
        };
    }

    private void rest() {
        if (state.log().health().disk() != DiskLatency.WELL) {
            add(Kind.SLOW_DISK, LogHealth.SLOW_DISK);
        }
        if (!state.announcement().problem().isEmpty()) {
            add(Kind.ANNOUNCER, state.announcement().problem());
        }
        if (!state.committed().mismatch().isEmpty()) {
            add(Kind.COMMITTED_STATE, state.committed().mismatch());
        }
        if (!state.fingerprint().problem().isEmpty()) {
            add(Kind.SLOT_FUNCTION, state.fingerprint().problem());
        }
        NetworkPolling.sendFailure(state).ifPresent(sentence -> add(Kind.CANNOT_ASK, sentence));
        LeaderStepDown.gossipQuorumLoss(state, now)
                .ifPresent(hearing -> add(Kind.DEAF_LEADER, "the leader " + hearing));
        state.service().blind().forEach(this::blind);
    }

    private void blind(NodeId node, BlindObserver blind) {
        found.add(new Symptom(Kind.BLIND, node, blind.message()));
    }
}
