package io.quorumlb.simulation;

import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.consensus.log.ReplicatedLog;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.wire.EntryCodec;
import io.quorumlb.consensus.wire.FeatureLevels;
import io.quorumlb.simulated.log.LogSettings;
import io.quorumlb.simulated.log.ReplicaFault;
import io.quorumlb.simulated.log.SimulatedLog;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The simulated Raft log of a run. Each controller process has its own replica. */
final class SimLog {
    private static final long SNAPSHOT_ENTRIES = 12;
    private static final long KEPT_ENTRIES = 6;

    /** The time from a failure of the log to the controller's exit. */
    private static final Duration EXIT = Duration.ofMillis(500);

    private static final Duration RESTART = Duration.ofSeconds(2);

    private final World world;
    private final SimulatedLog model;
    private final SortedMap<NodeId, ReplicatedLog> open = new TreeMap<>();
    private final Set<Map.Entry<NodeId, ReplicaFault>> faults = new HashSet<>();
    private int crashesWithLoss;

    SimLog(World world, SeededRandom dice) {
        this.world = world;
        var product = LogSettings.defaults()
                .with()
                .snapshotEntries(SNAPSHOT_ENTRIES)
                .keptEntries(KEPT_ENTRIES)
                .syncMax(world.settings.syncMax())
                .wallMillis(() -> Duration.ofNanos(world.now()).toMillis())
                .applier((state, command) -> world.checks.apply(state, command))
                .build();
        this.model = new SimulatedLog(
                new TreeSet<>(SimTopology.nodes(world.settings.nodes())),
                new TreeSet<>(SimTopology.nodes(world.settings.voters())),
                dice.between(0, Integer.MAX_VALUE),
                world.scheduler,
                (from, to) -> world.logLinks.delays(from, to).stream().findFirst(),
                world.mischief.logSettings(product));
    }

    /** Returns the log as the node's running controller uses it. */
    ReplicatedLog of(NodeId node) {
        ReplicatedLog log = open.get(node);
        if (log == null) {
            throw new IllegalStateException(node + " does not run");
        }
        return log;
    }

    void start(SimNode node) {
        int life = node.life();
        Stream.of(ReplicaFault.HUNG_SERVER, ReplicaFault.HUNG_APPLIER)
                .forEach(hang -> faults.remove(Map.entry(node.id, hang)));
        open.put(node.id, model.open(node.id, event -> {
            world.checks.log(node, event);
            node.deliver(life, SimEffectPerformer.event(event));
            if (event instanceof LogEvent.Failed) {
                world.scheduler.after(EXIT, () -> restart(node, life));
            }
        }));
        changed();
    }

    private void restart(SimNode node, int life) {
        if (node.life() == life && node.running()) {
            node.stop();
            world.scheduler.after(RESTART, node::start);
        }
    }

    void inject(SimNode node, ReplicaFault fault) {
        changed();
        model.inject(node.id, fault);
        faults.add(Map.entry(node.id, fault));
    }

    void heal(SimNode node, ReplicaFault fault) {
        model.heal(node.id, fault);
        faults.remove(Map.entry(node.id, fault));
        changed();
    }

    /** Returns true if a fault keeps the node from storing or applying entries. */
    boolean isStuck(SimNode node) {
        return faults.stream()
                .anyMatch(fault -> fault.getKey().equals(node.id) && fault.getValue() != ReplicaFault.FULL_DISK);
    }

    boolean votes(SimNode node) {
        return model.voting(node.id);
    }

    void stop(SimNode node) {
        changed();
        if (hasUnsyncedWrites(node)) {
            crashesWithLoss++;
            world.note(node, () -> "loses unsynced writes");
        }
        model.kill(node.id);
    }

    boolean hasUnsyncedWrites(SimNode node) {
        return model.hasUnsyncedWrites(node.id);
    }

    /** Returns the number of crashes that lost a write. */
    int crashesWithLoss() {
        return crashesWithLoss;
    }

    void freeze(SimNode node) {
        changed();
        model.freeze(node.id);
    }

    void thaw(SimNode node) {
        model.thaw(node.id);
        changed();
    }

    /** Gives a stopped node an empty disk. */
    void wipe(SimNode node) {
        model.wipe(node.id);
    }

    /** Returns true if every voter may vote: none has lost its disk and is not readmitted yet. */
    boolean allVote() {
        return world.voters().stream().allMatch(node -> model.voting(node.id));
    }

    /** Returns how many entries are committed, applied or not. */
    long committed() {
        model.violation().ifPresent(text -> {
            throw new InvariantViolation(Invariant.ONE_HISTORY, text);
        });
        return model.chosen().size();
    }

    /** Returns the feature level that the entry at an index needs, whoever proposed it; 0 for those of the log's own. */
    int needed(long index) {
        if (index < 1 || index > model.chosen().size()) {
            return 0;
        }
        SimulatedLog.Chosen chosen = model.chosen().get((int) index - 1);
        return chosen.command()
                .map(command -> FeatureLevels.required(EntryCodec.toWire(command)))
                .orElse(0);
    }

    /** Returns the committed commands in their order. */
    List<SimulatedLog.Chosen> chosen() {
        return model.chosen();
    }

    private void changed() {
        world.checks.reachabilityChanges();
    }
}
