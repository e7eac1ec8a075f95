package io.quorumlb.node.core.install;

import io.quorumlb.node.core.install.state.SwitchProblem;
import io.quorumlb.node.core.install.state.SwitchSetup;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.flow.SwitchDatabase;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks the switch's OVSDB configuration, and logs each problem once when it appears and once when it is resolved.
 * Changes nothing.
 */
public final class SwitchConfigCheck {
    private static final String SECURE = "secure";

    private SwitchConfigCheck() {}

    public static void onDatabaseRead(StepContext step, SwitchDatabase database) {
        SwitchSetup before = step.datapath().setup();
        List<SwitchProblem> problems = problems(step.settings(), database);
        step.setSwitchSetup(new SwitchSetup(Optional.of(database), "", problems));
        checkVersion(step, before.database(), database);
        for (SwitchProblem problem : problems) {
            if (!before.problems().contains(problem)) {
                step.logEvent(Severity.WARNING, problem.event(), "%s", problem.message());
                step.markDirty();
            }
        }
        for (SwitchProblem problem : before.problems()) {
            if (problems.stream().noneMatch(still -> still.event().equals(problem.event()))) {
                step.logEvent(Severity.INFO, problem.event(), "resolved: %s", problem.message());
                step.markDirty();
            }
        }
        if (!before.failure().isEmpty()) {
            step.logEvent(Severity.INFO, "database-read", "OVSDB is reachable again");
            step.markDirty();
        }
    }

    private static void checkVersion(StepContext step, Optional<SwitchDatabase> before, SwitchDatabase database) {
        String old = before.map(SwitchDatabase::version).orElse("");
        if (old.equals(database.version())) {
            return;
        }
        step.logEvent(
                Severity.INFO,
                "switch-version",
                "Open vSwitch version from=%s to=%s datapath=%s",
                old.isEmpty() ? "unknown" : old,
                database.version(),
                SwitchSetup.datapath(database));
        step.markDirty();
        if (!old.isEmpty()) {
            // A different Open vSwitch process holds the flows now, so all knowledge of the old one is invalid.
            FlowReconciler.invalidate(step);
        }
    }

    public static void onDatabaseFailed(StepContext step, String reason) {
        SwitchSetup before = step.datapath().setup();
        if (!before.failure().equals(reason)) {
            step.logEvent(Severity.WARNING, "database-failed", "cannot read OVSDB reason=\"%s\"", reason);
            step.setSwitchSetup(new SwitchSetup(before.database(), reason, before.problems()));
            step.markDirty();
        }
    }

    private static List<SwitchProblem> problems(NodeSettings settings, SwitchDatabase database) {
        if (database.bridge().isEmpty()) {
            return List.of(new SwitchProblem(
                    "bridge-missing", FindingCode.BRIDGE_MISSING, "the configured bridge does not exist in OVSDB"));
        }
        List<SwitchProblem> problems = new ArrayList<>();
        SwitchDatabase.Bridge bridge = database.bridge().get();
        if (!bridge.failMode().equals(SECURE)) {
            problems.add(new SwitchProblem(
                    "fail-mode",
                    FindingCode.FAIL_MODE,
                    ("bridge %s: fail_mode must be secure but is %s; without quorumlb's flows the bridge would forward like a hub. Changing it"
                                    + " clears all flows once, so take the node out of traffic and run: ovs-vsctl set-fail-mode %s"
                                    + " secure")
                            .formatted(
                                    bridge.name(),
                                    bridge.failMode().isEmpty() ? "not set" : bridge.failMode(),
                                    bridge.name())));
        }
        if (!bridge.controllers().isEmpty()) {
            problems.add(new SwitchProblem(
                    "second-controller",
                    FindingCode.SECOND_CONTROLLER,
                    ("bridge %s has the OpenFlow controller %s configured, which may change quorumlb's flows. Removing it clears all"
                                    + " flows once, so take the node out of traffic and run: ovs-vsctl del-controller %s")
                            .formatted(bridge.name(), String.join(" ", bridge.controllers()), bridge.name())));
        }
        settings.attachments().stream()
                .flatMap(attachment -> Stream.of(attachment.port(), attachment.interfaceName()))
                .flatMap(name -> port(name, database).stream())
                .forEach(problems::add);
        return Collections.unmodifiableList(problems);
    }

    /** A missing port is not reported here: the OpenFlow connection detects it first. */
    private static Optional<SwitchProblem> port(String name, SwitchDatabase database) {
        SwitchDatabase.Port port = database.ports().get(name);
        if (port == null) {
            return Optional.empty();
        }
        if (!port.error().isEmpty()) {
            return Optional.of(new SwitchProblem(
                    "port-failed",
                    FindingCode.PORT_FAILED,
                    "Open vSwitch could not create port %s: %s".formatted(name, port.error())));
        }
        return port.linkState().equals("down")
                ? Optional.of(new SwitchProblem(
                        "port-down", FindingCode.PORT_FAILED, "the link of port %s is down".formatted(name)))
                : Optional.empty();
    }
}
