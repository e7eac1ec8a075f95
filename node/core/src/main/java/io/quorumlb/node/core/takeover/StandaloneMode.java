package io.quorumlb.node.core.takeover;

import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.departure.state.StopState;
import io.quorumlb.node.core.ranking.NodeRanking;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.takeover.state.Standalone;
import io.quorumlb.ovs.pipeline.ReadBack;
import java.time.Duration;
import java.util.Optional;

/**
 * Lets a node serve its last committed state if it finds no leader after a start or a pause. An old state can restore
 * deleted listeners, so the node must have had a leader recently, or an operator must decide. The node then gets all its
 * addresses by {@linkplain ProvisionalTakeover provisional takeover}, its own too.
 */
public final class StandaloneMode {
    private static final Duration STATE_AGE_MAX = Duration.ofMinutes(15);
    private static final Duration RECORD_PERIOD = Duration.ofMinutes(1);

    /** After a power failure, the other nodes start within this time. */
    private static final Duration LEADER_WAIT = Duration.ofSeconds(30);

    /** The wait of a node whose switch has kept its flows. It may have held addresses, and it installs nothing. */
    private static final Duration SHORT_WAIT = Duration.ofSeconds(3);

    private StandaloneMode() {}

    /** Takes the age of the stored contact with a leader. */
    public static void onContactRead(StepContext step, Duration age) {
        if (!age.isNegative() && age.compareTo(STATE_AGE_MAX) < 0) {
            update(step, step.takeover().standalone().withCurrentAt(Optional.of(step.now.plus(age.negated()))));
        }
    }

    public static void onRequested(StepContext step) {
        update(
                step,
                step.takeover()
                        .standalone()
                        .with()
                        .forced(true)
                        .currentAt(Optional.of(step.now))
                        .build());
        step.markDirty();
    }

    static void onResume(StepContext step) {
        Standalone before = step.takeover().standalone();
        update(
                step,
                before.with()
                        .mode(Standalone.Mode.OFF)
                        .forced(before.forced() && isRecent(step))
                        .waitingSince(step.now)
                        .build());
    }

    public static void tick(StepContext step) {
        Standalone standalone = step.takeover().standalone();
        if (step.log().caughtUp() && !step.log().isLeaderless()) {
            follow(step, standalone);
            return;
        }
        if (standalone.forced() || !step.takeover().held().isEmpty()) {
            // The node serves this state already, so a pause or a restart ends nothing.
            update(step, standalone.withCurrentAt(Optional.of(step.now)));
            if (!standalone.forced() && step.now.reached(standalone.nextRecord())) {
                recordContact(step);
            }
        } else if (leavesQuorum(step) || (step.log().frozen(step.now) && TakeoverRules.isLeftBehind(step))) {
            forgetContact(step);
        }
        if (step.log().caughtUp()
                || standalone.installs()
                || !step.log().frozen(step.now)
                || !step.log().cluster().meetsFloor()) {
            return;
        }
        if (standalone.isOn() || obstacle(step).isEmpty()) {
            step.datapath()
                    .snapshot()
                    .ifPresent(snapshot -> enter(
                            step,
                            ReadBack.hasPools(snapshot) ? Standalone.Mode.KEEPS_FLOWS : Standalone.Mode.INSTALLS));
        }
    }

    /** Stores the contact only while the probes through the router work, because a starting node cannot try them. */
    private static void follow(StepContext step, Standalone standalone) {
        if (standalone.isOn() || standalone.forced()) {
            update(step, standalone.withMode(Standalone.Mode.OFF).withForced(false));
            step.markDirty();
        } else if (leavesQuorum(step)) {
            forgetContact(step);
        } else if (step.now.reached(standalone.nextRecord())
                && !step.takeover().baselines().isEmpty()
                && Baselines.areNeeded(step)
                && step.settings().forwarders().stream().anyMatch(node -> Baselines.isRoutedTo(step, node))
                && !NodeRanking.of(step).lacksLog(step.settings().self())) {
            recordContact(step);
        }
    }

    /** Returns true if the node is stopping, and a majority of the voters stays and can commit without it. */
    private static boolean leavesQuorum(StepContext step) {
        return step.service().stop().isPresent()
                && step.settings().voters().stream()
                                .flatMap(node -> TakeoverRules.heard(step, node).stream())
                                .filter(report -> !report.wantsOut().equals(StopState.REASON))
                                .count()
                        >= step.settings().majority();
    }

    /** Notes that the other nodes may commit without this one, so that its state no longer counts as recent. */
    static void forgetContact(StepContext step) {
        Standalone before = step.takeover().standalone();
        if (before.currentAt().isPresent() && !before.forced()) {
            update(step, before.withCurrentAt(Optional.empty()).withNextRecord(step.now));
            step.emit(new NodeEffect.ForgetLeaderContact());
        }
    }

    private static void recordContact(StepContext step) {
        Standalone before = step.takeover().standalone();
        update(step, before.withCurrentAt(Optional.of(step.now)).withNextRecord(step.now.plus(RECORD_PERIOD)));
        step.emit(new NodeEffect.RecordLeaderContact());
    }

    /** Returns the reason why the node does not serve its last committed state, as a predicate; empty if it may. */
    static Optional<String> obstacle(StepContext step) {
        Standalone standalone = step.takeover().standalone();
        NodeId self = step.settings().self();
        if (step.log().cluster().model().listeners().isEmpty()
                || !step.settings().nodes().contains(self)) {
            return Optional.of("has nothing to serve");
        }
        if (!step.log().cluster().meetsFloor()) {
            return Optional.of(FeatureLevel.UNCONVERTED);
        }
        if (!standalone.forced() && !step.log().cluster().allowsProvisionalTakeover()) {
            return Optional.of(TakeoverRules.whyOff(self));
        }
        if (!isRecent(step)) {
            return Optional.of(TakeoverRules.needsCommand(self, "does not know that its state is recent"));
        }
        Duration wait = step.datapath().snapshot().filter(ReadBack::hasPools).isPresent() ? SHORT_WAIT : LEADER_WAIT;
        if (!standalone.forced() && !step.now.reached(standalone.waitingSince().plus(wait))) {
            return Optional.of(TakeoverRules.needsCommand(self, "waits up to 30 s for a leader"));
        }
        return TakeoverRules.peerVeto(step);
    }

    /** Returns the reason why a node that has installed its state alone lacks BGP routes, as a predicate. */
    static Optional<String> withheldRoutes(StepContext step) {
        Model model = step.log().cluster().model();
        boolean withheld = step.installsAlone()
                && !step.takeover().standalone().forced()
                && model.listeners().values().stream().anyMatch(listener -> model.needsRoute(listener.vip()));
        return withheld
                ? Optional.of(TakeoverRules.needsCommand(step.settings().self(), "announces no BGP route"))
                : Optional.empty();
    }

    private static boolean isRecent(StepContext step) {
        return step.takeover()
                .standalone()
                .currentAt()
                .filter(at -> !step.now.reached(at.plus(STATE_AGE_MAX)))
                .isPresent();
    }

    private static void enter(StepContext step, Standalone.Mode mode) {
        Standalone before = step.takeover().standalone();
        if (before.mode() != mode) {
            update(step, before.withMode(mode));
            step.logEvent(
                    Severity.WARNING,
                    "serving-alone",
                    "no leader; serving the last committed state revision=%d flows=%s",
                    step.log().cluster().revision(),
                    mode == Standalone.Mode.INSTALLS ? "installed" : "kept");
            step.markDirty();
        }
    }

    private static void update(StepContext step, Standalone standalone) {
        step.setTakeover(step.takeover().withStandalone(standalone));
    }
}
