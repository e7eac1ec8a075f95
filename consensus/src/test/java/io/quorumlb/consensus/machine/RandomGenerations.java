package io.quorumlb.consensus.machine;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Command.CommitGeneration.Basis;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.Evidence;
import io.quorumlb.consensus.pool.GenerationCause;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.LoadWeights;
import io.quorumlb.consensus.pool.Remembered;
import io.quorumlb.consensus.pool.ReportedWeights;
import io.quorumlb.consensus.pool.Retention;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.SlotTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/** Seeded pool generations, most of which are valid successors of the current one. */
final class RandomGenerations {
    private final SplittableRandom random;
    private final SplittableRandom upgrading;
    private final RandomObjects objects;

    RandomGenerations(SplittableRandom random, SplittableRandom upgrading, RandomObjects objects) {
        this.random = random;
        this.upgrading = upgrading;
        this.objects = objects;
    }

    Command next(ClusterState state) {
        int pool = random.nextInt(state.lastIds().pool() + 2);
        var weights = new TreeMap<Integer, Integer>();
        state.model().membersOf(pool).forEach(member -> weights.put(member.id(), random.nextInt(-1, 50)));
        var percents = new TreeMap<>(weights.headMap(pool + 3));
        percents.replaceAll((_, percent) -> state.featureLevel() > 3 ? percent - 10 : Math.max(1, percent));
        return new Command.CommitGeneration(
                pool,
                state.generationNumber(pool) + (objects.rarely() ? random.nextInt(-1, 3) : 1),
                state.revision() + (objects.rarely() ? random.nextInt(-1, 2) : 0),
                weights,
                SlotTable.build(PoolDefinition.of(HashAlgoVersion.V1, 1, SlotTable.SLOTS_MIN, List.of()))
                        .digest(),
                "reason " + random.nextInt(),
                cause(state, pool),
                footing(state, pool),
                evidence(),
                state.featureLevel() > 0 && state.generationNumber(pool) % 2 == 1,
                state.featureLevel() > 0 ? state.generationNumber(pool) % 3 : 0,
                state.featureLevel() > 0 ? remembered(state.generationNumber(pool)) : Remembered.NOTHING,
                state.featureLevel() > 0 ? state.generationNumber(pool) : 0,
                state.featureLevel() > 1
                        ? Retention.of(
                                weights.keySet(), weights.headMap(pool + 2).keySet())
                        : Retention.NONE,
                state.featureLevel() > 1 ? new ReportedWeights(weights.tailMap(pool + 2)) : ReportedWeights.NONE,
                state.featureLevel() > 2
                        ? new LoadWeights(
                                percents,
                                new TreeSet<>(weights.tailMap(pool + 3).keySet()))
                        : LoadWeights.NONE);
    }

    private GenerationCause cause(ClusterState state, int pool) {
        GenerationCause cause = objects.pick(
                EnumSet.complementOf(EnumSet.of(GenerationCause.LOAD)).toArray(GenerationCause[]::new));
        return state.featureLevel() > 2 && state.generationNumber(pool) % 2 == 1 && cause == GenerationCause.HEALTH
                ? GenerationCause.LOAD
                : cause;
    }

    private Basis footing(ClusterState state, int pool) {
        Basis footing = objects.rarely() ? Basis.PREVIOUS : Basis.CONFIGURED;
        boolean waits = state.model().pools().find(pool).flatMap(Pool::upgrade).isPresent();
        return upgrading.nextInt(waits ? 2 : 20) == 0 && state.featureLevel() > 0 ? Basis.UPGRADE : footing;
    }

    private static Remembered remembered(long generation) {
        return switch ((int) (generation % 3)) {
            case 0 -> Remembered.NOTHING;
            case 1 -> Remembered.DATAGRAMS;
            default -> Remembered.EVERYTHING;
        };
    }

    private List<Evidence> evidence() {
        List<Evidence> evidence = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            evidence.add(new Evidence(
                    i,
                    new NodeId("n" + i),
                    random.nextBoolean() ? Health.UP : Health.DOWN,
                    Duration.ofNanos(random.nextLong(1L << 40)),
                    "detail ".repeat(random.nextInt(40))));
        }
        return evidence;
    }
}
