package io.quorumlb.simulation;

import io.quorumlb.consensus.log.ReplicatedLog;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Enrollment;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.NodeCore;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.Step;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.state.ReportedRevision;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** One node: the real core with its inbox and loop. Faults can stop, pause and restart it. */
final class SimNode {
    /** As in the node's inbox: what is refused is asked for again. */
    private static final int GOSSIP_WAITING_PER_PEER = 64;

    /** The delay of a step. Events that arrive meanwhile share it, and a step takes longer with more nodes. */
    private static final Duration HANDLING_PER_FIVE_NODES = Duration.ofNanos(300_000);

    private static final Duration PAUSE = Duration.ofSeconds(1);
    /** After a disturbance a node needs this long to verify its tables and be announced again. */
    private static final Duration SETTLED = Duration.ofSeconds(12);

    private static final Duration ROUTES_KEPT = Duration.ofSeconds(5);

    final NodeId id;
    final SimSwitch ovs;
    final SimBird bird;
    final SimTakeover takeover;
    private final World world;
    private final NodeClock clock;
    private final SimEffectPerformer edge;
    private final List<NodeEvent> inbox = new ArrayList<>();
    private final IdentityHashMap<NodeEvent, MonotonicTime> deferredAt = new IdentityHashMap<>();
    private NodeState state;
    private Optional<SimSourceNat> sourceNat = Optional.empty();
    private Optional<UnaryOperator<ClusterState>> injected = Optional.empty();
    private int featureLevel;
    private int life;
    private Enrollment enrollment = Enrollment.NONE;
    private ReportedRevision reported = ReportedRevision.inMemory();
    private int stopped = 1;
    private int frozen;
    private long frozenSince;
    private boolean stepPlanned;
    private long tickAt = Long.MAX_VALUE;
    private Duration frozenSinceStep = Duration.ZERO;
    private long steppedAt;
    private long indexWhenWoken;
    private int gossipWaiting;
    private boolean routes;
    private long routesConfirmedAt;
    private long wallClockOffset;
    private long disturbedAt;

    SimNode(World world, NodeId id, int featureLevel, SeededRandom dice) {
        this.featureLevel = featureLevel;
        this.world = world;
        this.id = id;
        this.clock = NodeClock.drawn(dice.fork("clock"));
        this.ovs = new SimSwitch(world, this, dice.fork("switch"));
        this.bird = new SimBird(world, this);
        this.takeover = new SimTakeover(world, this);
        this.edge = new SimEffectPerformer(world, this, dice.fork("edge"));
        this.state = initial(1);
    }

    private NodeState initial(long incarnation) {
        int advertised = world.mischief.advertised(featureLevel);
        return NodeState.initial(
                SimEffectPerformer.settings(world, id, incarnation, advertised)
                        .withDisk(enrollment.stamp("directory of " + id)),
                now());
    }

    /** Returns what the version that the node runs knows of the log. */
    int featureLevel() {
        return featureLevel;
    }

    /** Stops the controller and starts this version in its place. */
    void upgrade(Duration takes) {
        if (featureLevel == FeatureLevel.known()) {
            return;
        }
        stop();
        featureLevel = FeatureLevel.known();
        world.note(this, () -> "upgraded");
        world.scheduler.after(takes, this::start);
    }

    MonotonicTime now() {
        return clock.at(world.scheduler.nowNanos());
    }

    boolean isWitness() {
        return world.topology.isWitness(id);
    }

    Instant wallClock() {
        return Instant.EPOCH.plus(Duration.ofDays(20_000)).plusNanos(world.now() + wallClockOffset);
    }

    /** Returns the controller's source NAT thread; empty while the controller is stopped. */
    Optional<SimSourceNat> sourceNat() {
        return sourceNat;
    }

    NodeState state() {
        return state;
    }

    ReplicatedLog log() {
        return world.log.of(id);
    }

    /** Returns a number that changes with each start of the controller. */
    int life() {
        return life;
    }

    boolean running() {
        return stopped == 0;
    }

    boolean acting() {
        return stopped == 0 && frozen == 0;
    }

    /** Starts the controller, or takes one of several reasons away for which it is stopped. */
    void start() {
        stopped--;
        if (stopped == 0) {
            life++;
            inbox.clear();
            deferredAt.clear();
            gossipWaiting = 0;
            long incarnation = 100_000_000 + (world.scheduler.nowNanos() + wallClockOffset) / 1_000_000;
            state = initial(incarnation);
            woken();
            disturbedAt = world.scheduler.nowNanos();
            steppedAt = world.scheduler.nowNanos();
            world.checks.started(this);
            world.note(this, () -> "starts, incarnation " + incarnation);
            world.log.start(this);
            if (frozen > 0) {
                world.log.freeze(this);
            }
            wake();
            world.faults.record();
            if (isWitness()) {
                return;
            }
            takeover.onStart();
            sourceNat = Optional.of(new SimSourceNat(world, this));
            if (world.mischief.sweeps()) {
                new SimSweep(world, this).start();
            }
        }
    }

    void stop() {
        stopped++;
        if (stopped == 1) {
            world.note(this, () -> "controller killed");
            world.log.stop(this);
            sourceNat = Optional.empty();
            inbox.clear();
            gossipWaiting = 0;
            world.faults.record();
        }
    }

    void powerOff() {
        stop();
        ovs.stop();
    }

    void powerOn() {
        ovs.start();
        start();
    }

    /** Gives a stopped node an empty Raft log. */
    void wipe() {
        world.log.wipe(this);
        takeover.wipe();
        reported = ReportedRevision.inMemory();
    }

    /** Gives it a new data directory too, and the current version. */
    void reinstall(Enrollment admitted) {
        wipe();
        enrollment = admitted;
        featureLevel = FeatureLevel.known();
    }

    /** Returns the revision that the node stores beside its Raft log. */
    ReportedRevision reported() {
        return reported;
    }

    void freeze() {
        if (frozen == 0) {
            frozenSince = world.scheduler.nowNanos();
            world.log.freeze(this);
        }
        frozen++;
    }

    void thaw() {
        frozen--;
        if (frozen == 0) {
            frozenSinceStep = frozenSinceStep.plus(now().since(clock.at(frozenSince)));
            world.thawed(id, world.scheduler.nowNanos() - frozenSince);
            disturbedAt = world.scheduler.nowNanos();
            world.log.thaw(this);
            wake();
        }
    }

    void stepWallClock(Duration by) {
        wallClockOffset += by.toNanos();
    }

    /** Hands an event to one life of the controller. */
    void deliver(int toLife, NodeEvent event) {
        // A fault may hit the switch that the model gives every node, but a witness is not connected to it.
        if (toLife != life
                || stopped > 0
                || (isWitness()
                        && (event instanceof NodeEvent.SwitchLost
                                || event instanceof NodeEvent.SwitchSilenceChanged
                                || event instanceof NodeEvent.FlowsModified))) {
            return;
        }
        if (event instanceof NodeEvent.GossipReceived
                && gossipWaiting++ >= GOSSIP_WAITING_PER_PEER * Math.max(4, world.settings.nodes() - 1)) {
            gossipWaiting--;
            return;
        }
        NodeEvent queued = bird.withExports(event);
        inbox.add(queued);
        if (!stepPlanned && acting() && NodeCore.canWait(state, queued)) {
            deferredAt.put(queued, now());
        } else {
            wake();
        }
    }

    private void wake() {
        if (!stepPlanned && acting()) {
            stepPlanned = true;
            world.scheduler.after(HANDLING_PER_FIVE_NODES.multipliedBy(Math.ceilDiv(world.settings.nodes(), 5)), () -> {
                stepPlanned = false;
                step();
            });
        }
    }

    /** Wakes an idle node at its deadline, and an active one after the world's tick, which stands for a slow host. */
    private void planTick() {
        long sleep = state.schedule().wakeAt().since(state.steppedAt()).toNanos();
        long due = steppedAt
                + Math.max(
                        sleep,
                        state.schedule().idle() ? 0 : world.settings.tick().toNanos());
        if (due < tickAt) {
            tickAt = Math.max(due, world.scheduler.nowNanos() + HANDLING_PER_FIVE_NODES.toNanos());
            long planned = tickAt;
            long after = steppedAt;
            world.scheduler.at(planned, () -> {
                if (tickAt == planned) {
                    tickAt = Long.MAX_VALUE;
                    if (steppedAt == after) {
                        step();
                    } else {
                        planTick();
                    }
                }
            });
        }
    }

    private void step() {
        if (!acting()) {
            return;
        }
        if (inbox.size() == deferredAt.size()) {
            inbox.add(new NodeEvent.Tick());
        }
        List<NodeEvent> events = List.copyOf(inbox);
        inbox.clear();
        gossipWaiting = 0;
        Duration slept = now().since(state.steppedAt());
        // The pause detector has the resolution of one tick.
        Duration paused = Collections.min(List.of(slept, frozenSinceStep.plus(world.settings.tick())));
        frozenSinceStep = Duration.ZERO;
        if (paused.compareTo(PAUSE) > 0) {
            woken();
        }
        steppedAt = world.scheduler.nowNanos();
        List<NodeEvent> taken = world.mischief.incoming(this, events).stream()
                .map(this::withInjectedDefect)
                .toList();
        world.noteEvents(this, taken);
        world.checks.before(this, events);
        List<NodeEvent> timed = taken.stream()
                .map(event -> Optional.ofNullable(deferredAt.get(event))
                        .<NodeEvent>map(at -> new NodeEvent.Deferred(at, event))
                        .orElse(event))
                .toList();
        deferredAt.clear();
        Step step;
        try {
            step = NodeCore.step(state, timed, now(), paused, slept);
        } catch (RuntimeException e) {
            throw new InvariantViolation(
                    Invariant.CORE_NEVER_THROWS,
                    "%s: %s at %s"
                            .formatted(
                                    id,
                                    e,
                                    List.of(e.getStackTrace()).subList(0, Math.min(4, e.getStackTrace().length))));
        }
        state = step.state();
        if (injected.isEmpty() && !state.defectsInEffect().isEmpty()) {
            // Containment keeps the controller running, but the exception is a bug all the same.
            throw new InvariantViolation(
                    Invariant.CORE_NEVER_THROWS, "%s contained %s".formatted(id, state.defectsInEffect()));
        }
        step.effects().forEach(effect -> {
            world.noteEffect(this, effect);
            world.checks.wanted(this, effect);
            bird.perform(effect);
            world.mischief.outgoing(this, effect).ifPresent(edge::perform);
        });
        world.checks.after(this, taken);
        world.faults.onNodeStep(this);
        sourceNat.ifPresent(SimSourceNat::onNodeStep);
        planTick();
    }

    /** From now on the core gets each committed state in this altered form, and may throw on it. */
    void inject(UnaryOperator<ClusterState> defect) {
        injected = Optional.of(defect);
    }

    private NodeEvent withInjectedDefect(NodeEvent event) {
        return injected.isPresent() && event instanceof NodeEvent.LogAdvanced(long index, ClusterState cluster)
                ? new NodeEvent.LogAdvanced(index, injected.get().apply(cluster))
                : event;
    }

    private void woken() {
        indexWhenWoken = world.log.committed();
        world.checks.resumed(this);
    }

    /** Returns the last index committed anywhere when this node started or last woke from a pause. */
    long indexWhenWoken() {
        return indexWhenWoken;
    }

    void routes(boolean on) {
        if (on != routes) {
            world.note(this, () -> on ? "routes announced" : "routes withdrawn");
        }
        routes = on;
        routesConfirmedAt = world.scheduler.nowNanos();
    }

    /** Returns true if nothing but its own choice has kept it from traffic for a while. */
    boolean couldServe() {
        return acting()
                && world.scheduler.nowNanos() - disturbedAt > SETTLED.toNanos()
                && ovs.soundFor().compareTo(SETTLED) > 0;
    }

    /** Returns true if it announces a VIP, and the watchdog has not demoted that route. */
    boolean announced() {
        return hasRouteLease() && !bird.hasOnlySources();
    }

    /** Returns true if it has routes, which the watchdog keeps for a while after the controller's last renewal. */
    boolean hasRouteLease() {
        return routes && world.scheduler.nowNanos() - routesConfirmedAt <= ROUTES_KEPT.toNanos();
    }

    @Override
    public String toString() {
        return id.value();
    }
}
