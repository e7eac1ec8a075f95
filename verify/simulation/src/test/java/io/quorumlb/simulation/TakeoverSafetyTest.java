package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.simulation.SimPingFilter.Policy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Enumerates the cuts between three nodes, their router and their members, and compares what clients get with and without
 * provisional takeover. Each direction between two nodes is cut on its own. A cut to the router or the members stops
 * every exchange, but lets the node's announcements pass, which is the worst of the one-way cuts.
 */
@Tag("simulation")
@Timeout(value = 6, unit = TimeUnit.HOURS)
class TakeoverSafetyTest {
    private static final int LINKS = 6;
    private static final int NODES = 3;
    private static final int THIRD = 0b100;
    private static final int THIRD_LINKS = 0b111010;
    private static final int SAMPLE = 150;
    private static final int FILTERED_SAMPLE = 30;
    private static final int PHASES = 7;

    /** The clients' results count again from this time before the repair on, when every failover has ended. */
    private static final int SETTLED_SECONDS = 4;

    /** An additional fault during a network partition. */
    enum Event {
        NOTHING,
        THIRD_NODE_DEAD,
        OWNER_PAUSED,
        SURVIVOR_PAUSED,
        /** The survivor starts from its disk with an empty switch and no memory of its peers, as a clone does. */
        SURVIVOR_CLONED
    }

    /**
     * One cut. The bits of the masks count the owner, the survivor and the third node in this order.
     *
     * @param links the directed links between the nodes that are cut
     * @param router the nodes that have lost the router
     * @param members the nodes that have lost all members
     * @param pings what the router does to pings from the start of the cut on
     */
    record Cut(boolean witness, Event event, int links, int router, int members, Policy pings) {
        Cut(boolean witness, Event event, int links, int router, int members) {
            this(witness, event, links, router, members, Policy.PASS);
        }

        /** Returns false if the cut only repeats another one, because it also cuts a dead node off. */
        boolean isDistinct() {
            return event != Event.THIRD_NODE_DEAD || ((links & THIRD_LINKS) | ((router | members) & THIRD)) == 0;
        }
    }

    /** Cuts in which a node took or advertised a source address that it could not use, or blamed a member for a lost reply. */
    private static final List<Cut> FIXED = List.of(
            new Cut(false, Event.OWNER_PAUSED, 0b001001, 0b101, 0),
            new Cut(false, Event.OWNER_PAUSED, 0b101000, 0b101, 0),
            new Cut(false, Event.NOTHING, 0b010100, 0b110, 0),
            new Cut(false, Event.SURVIVOR_PAUSED, 0b010110, 0b110, 0),
            new Cut(false, Event.NOTHING, 0b010111, 0b110, 0b001),
            new Cut(true, Event.NOTHING, 0b000001, 0b010, 0),
            new Cut(true, Event.NOTHING, 0b010111, 0b001, 0),
            new Cut(false, Event.NOTHING, 0b010111, 0b001, 0b100),
            new Cut(false, Event.SURVIVOR_PAUSED, 0b011001, 0b101, 0),
            new Cut(false, Event.SURVIVOR_CLONED, 0b000110, 0b110, 0),
            new Cut(false, Event.SURVIVOR_CLONED, 0b100010, 0b011, 0),
            new Cut(true, Event.SURVIVOR_CLONED, 0b010101, 0b010, 0),
            new Cut(true, Event.SURVIVOR_CLONED, 0b101101, 0b001, 0),
            new Cut(true, Event.SURVIVOR_CLONED, 0b101110, 0b001, 0));

    /** The clients' failures during the whole cut, from its first takeover on, and at its end. */
    private record Outcome(List<String> failures, List<String> afterTakeover, List<String> lasting) {}

    @Test
    @Tag("slow")
    void partitionsThatSpareTheRouterTakeNothingOver() {
        // The survivor is cut off from both peers, in both directions or in one.
        assertSafe(cuts().filter(cut -> cut.router() == 0 && cut.members() == 0 && cut.pings() == Policy.PASS)
                .filter(cut -> List.of(0b101101, 0b001100, 0b100001, 0b111111).contains(cut.links()))
                .toList());
    }

    @Test
    @Tag("slow")
    void sampleOfAllCutsIsSafe() {
        assertSafe(sample(cuts().filter(cut -> cut.pings() == Policy.PASS), SAMPLE));
    }

    @Test
    @Tag("slow")
    void sampleOfTheCutsWithAPingFilterIsSafe() {
        assertSafe(sample(cuts().filter(cut -> cut.pings() != Policy.PASS), FILTERED_SAMPLE));
    }

    private static List<Cut> sample(Stream<Cut> cuts, int size) {
        List<Cut> all = cuts.toList();
        var dice = new SeededRandom(1);
        return IntStream.range(0, size).mapToObj(_ -> dice.pick(all)).toList();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void everyCutIsSafe(Event event) {
        assertSafe(
                cuts().filter(cut -> cut.event() == event && cut.isDistinct()).toList());
    }

    @Test
    @Tag("slow")
    void lostRepliesTakeNoMemberOut() {
        assertSafe(FIXED);
    }

    @Test
    @Tag("slow")
    void vipOfAnOwnerThatGetsNoLogEntriesIsDown() {
        assertSafe(List.of(
                new Cut(false, Event.NOTHING, 0b001001, 0b101, 0),
                new Cut(false, Event.SURVIVOR_CLONED, 0b100010, 0b010, 0b001)));
    }

    /**
     * At most one node loses its members, and not one that has lost its router: it could take nothing over anyway. A ping
     * filter can hide only a node that reaches the router, so it comes with the cuts between the nodes.
     */
    private static Stream<Cut> cuts() {
        List<Cut> cuts = new ArrayList<>();
        for (boolean witness : List.of(false, true)) {
            int masks = 1 << (witness ? NODES - 1 : NODES);
            for (Event event : Event.values()) {
                for (int links = 0; links < 1 << LINKS; links++) {
                    for (Policy pings : EnumSet.complementOf(EnumSet.of(Policy.PASS))) {
                        cuts.add(new Cut(witness, event, links, 0, 0, pings));
                    }
                    for (int router = 0; router < masks; router++) {
                        for (int members = 0; members < masks; members++) {
                            if (Integer.bitCount(members) <= 1 && (router & members) == 0) {
                                cuts.add(new Cut(witness, event, links, router, members));
                            }
                        }
                    }
                }
            }
        }
        return cuts.stream();
    }

    private static void assertSafe(List<Cut> cuts) {
        Queue<String> violations = new ConcurrentLinkedQueue<>();
        SeedRunner.forEach(cuts.iterator(), cut -> violation(cut).ifPresent(harm -> violations.add(cut + ": " + harm)));
        assertEquals(List.of(), List.copyOf(violations));
    }

    private static Optional<String> violation(Cut cut) {
        try {
            return findHarm(cut);
        } catch (InvariantViolation violation) {
            return Optional.of(violation.toString());
        }
    }

    private static Optional<String> findHarm(Cut cut) {
        Outcome with = run(cut, _ -> {});
        if (with.afterTakeover().isEmpty()) {
            return Optional.empty();
        }
        if (withoutTakeover(cut).allMatch(without -> without.failures().isEmpty())) {
            return Optional.of(
                    "a harmless cut hurts clients: " + with.afterTakeover().getFirst());
        }
        return with.lasting().stream()
                .findFirst()
                .filter(_ -> withoutTakeover(cut)
                        .allMatch(without -> without.lasting().isEmpty()))
                .map(failure -> "clients do not recover: " + failure);
    }

    /** Runs a cut without takeover at several timer offsets, because recovery can depend on the elected leader. */
    private static Stream<Outcome> withoutTakeover(Cut cut) {
        return IntStream.range(0, PHASES)
                .mapToObj(phase -> run(cut, cluster -> {
                    cluster.commit(new Command.SetProvisionalTakeover(false));
                    cluster.world.run(Duration.ofMillis(1000L * phase / PHASES));
                }));
    }

    private static Outcome run(Cut cut, Consumer<ScriptedCluster> setUp) {
        long seed = cut.links() * 64L + cut.router() * 8L + cut.members();
        var site = cut.witness() ? new TakeoverCluster(seed, Trait.WITNESS) : new TakeoverCluster(seed);
        setUp.accept(site.cluster);
        site.world.status.trustDown();
        List<RunningStep> steps = begin(site, cut);
        var outcome = new Outcome(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        int settling = cut.event() == Event.SURVIVOR_CLONED ? 42 : 14;
        for (int second = 0; second < settling + SETTLED_SECONDS; second++) {
            List<String> failures = site.failures(1);
            outcome.failures().addAll(failures);
            if (site.takeovers() + site.successions() > 0) {
                outcome.afterTakeover().addAll(failures);
            }
            if (second >= settling) {
                outcome.lasting().addAll(failures);
            }
        }
        if (site.takeovers() + site.successions() > 0) {
            // The simulation's invariants require that two holders end within 3 s.
            steps.forEach(RunningStep::end);
            site.cluster.run(4);
        }
        return outcome;
    }

    private static List<RunningStep> begin(TakeoverCluster site, Cut cut) {
        List<SimNode> nodes = List.of(site.owner, site.survivor, site.third);
        List<RunningStep> steps = new ArrayList<>();
        if (cut.event() == Event.THIRD_NODE_DEAD) {
            steps.add(site.begin("host-lost %s", site.third));
            site.cluster.run(3);
        }
        site.world.lan.pings.policy = cut.pings();
        int link = 0;
        for (int from = 0; from < NODES; from++) {
            for (int to = 0; to < NODES; to++) {
                if (from != to && isSet(cut.links(), link++)) {
                    steps.add(site.begin("partition %s to %s", nodes.get(from), nodes.get(to)));
                }
            }
            if (isSet(cut.router(), from)) {
                steps.add(site.begin("router-lost %s", nodes.get(from)));
            }
            if (isSet(cut.members(), from)) {
                steps.add(site.begin("blind %s", nodes.get(from)));
            }
        }
        switch (cut.event()) {
            case OWNER_PAUSED -> steps.add(site.begin("host-frozen %s for 6", site.owner));
            case SURVIVOR_PAUSED -> steps.add(site.begin("host-frozen %s for 2", site.survivor));
            case SURVIVOR_CLONED -> steps.add(site.begin("host-lost %s for 0.5", site.survivor));
            case NOTHING, THIRD_NODE_DEAD -> {}
        }
        return steps;
    }

    private static boolean isSet(int mask, int bit) {
        return (mask >> bit & 1) == 1;
    }
}
