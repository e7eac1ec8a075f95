package io.quorumlb.simulation;

import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.Primacy;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.node.core.report.ReportBuilder;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.core.report.state.PoolReport;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.ReadBack;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Checks the flow changes, installed flows and forwarding of each switch against the committed state. */
final class SwitchChecks {
    static final int MARKER_TABLE = 250;
    static final int LISTENER_TABLE = 8;

    /** What the number of a set of slots over all enabled members has beside the pool's id. */
    static final int FAIL_OPEN = 0x10000;

    private static final int SAMPLE = 8;
    private static final int CONNECTIONS = 4;

    /** A node may request flows for a state that it replaced this long ago. */
    private static final Duration OUTDATED_MAX = Duration.ofSeconds(5);

    private final SortedMap<String, SortedSet<Integer>> chosen = new TreeMap<>();
    private final World world;
    private final CommittedHistory canon;

    /** By node, its applied index from each time on. */
    private final SortedMap<NodeId, NavigableMap<Long, Long>> applied = new TreeMap<>();

    /** By node and pool, the generation that the node last sent to its switch. */
    private final SortedMap<NodeId, SortedMap<Integer, Long>> requested = new TreeMap<>();

    private int sampled;

    SwitchChecks(World world, CommittedHistory canon) {
        this.world = world;
        this.canon = canon;
    }

    void stepped(SimNode node) {
        NavigableMap<Long, Long> indexes = appliedBy(node);
        if (indexes.lastEntry().getValue() != node.state().appliedIndex()) {
            indexes.put(world.now(), node.state().appliedIndex());
        }
        node.state()
                .takeover()
                .emergency()
                .members()
                .forEach((pool, members) -> emergencyMembers(node, pool).addAll(members));
    }

    /** Returns the members that a node has ever chosen for a pool's emergency table. */
    private SortedSet<Integer> emergencyMembers(SimNode node, int pool) {
        return chosen.computeIfAbsent(node.id + "/" + pool, _ -> new TreeSet<>());
    }

    private NavigableMap<Long, Long> appliedBy(SimNode node) {
        return applied.computeIfAbsent(node.id, _ -> new TreeMap<>(Map.of(Long.MIN_VALUE, 0L)));
    }

    /** Returns the oldest index whose state a node may still install. A restart can lower a node's index. */
    private long oldestIndex(SimNode node) {
        NavigableMap<Long, Long> indexes = appliedBy(node);
        Long from = indexes.floorKey(world.now() - OUTDATED_MAX.toNanos());
        return indexes.tailMap(Objects.requireNonNull(from)).values().stream()
                .reduce(node.state().appliedIndex(), Math::min);
    }

    void changeWanted(SimNode node, FlowDelta delta) {
        if (node.state().appliedIndex() < node.indexWhenWoken()
                && !onlyStopsDropping(node, delta)
                && !node.state().takeover().standalone().installs()) {
            throw new InvariantViolation(
                    Invariant.NO_STALE_CHANGE_AFTER_PAUSE,
                    "%s changes its switch with the state at index %d, but %d was committed when it resumed"
                            .formatted(node.id, node.state().appliedIndex(), node.indexWhenWoken()));
        }
        for (Flow flow : delta.add()) {
            if (flow.key().table() == MARKER_TABLE) {
                marked(node, flow);
            } else if (flow.key().table() == LISTENER_TABLE) {
                requireReasonToOpen(node, flow, oldestIndex(node));
            }
        }
    }

    private static boolean onlyStopsDropping(SimNode node, FlowDelta delta) {
        return node.state()
                .datapath()
                .snapshot()
                .filter(ReadBack::isFilling)
                .filter(snapshot ->
                        delta.equals(FlowDelta.between(snapshot.ownFlows(), ReadBack.withoutFilling(snapshot))))
                .isPresent();
    }

    /** The marker says which generation it is going to be. */
    private void marked(SimNode node, Flow marker) {
        int pool = marker.key()
                .match()
                .term(Field.REG0)
                .map(Match.Term::value)
                .orElse(0L)
                .intValue();
        long digest = (written(marker, Field.REG1) << 32) | written(marker, Field.REG2);
        long number = written(marker, Field.REG3);
        Optional<CommittedHistory.Committed> committed = canon.generation(pool, number);
        if (committed
                .filter(known -> known.generation().expected().prefix() == digest)
                .isEmpty()) {
            throw new InvariantViolation(
                    Invariant.ONLY_COMMITTED_IS_INSTALLED,
                    "%s installs generation %d of pool %d with digest %016x, committed is %s"
                            .formatted(
                                    node.id,
                                    number,
                                    pool,
                                    digest,
                                    committed
                                            .map(known -> known.generation()
                                                    .expected()
                                                    .hex())
                                            .orElse("none")));
        }
        long oldest = canon.at(oldestIndex(node)).generationNumber(pool);
        Long previous = requested.computeIfAbsent(node.id, _ -> new TreeMap<>()).put(pool, number);
        boolean restoresKeptTable = previous != null && previous == number && lacksMemberMac(node, pool);
        if (number < oldest && !restoresKeptTable) {
            throw new InvariantViolation(
                    Invariant.ONLY_COMMITTED_IS_INSTALLED,
                    "%s installs generation %d of pool %d, but has had generation %d for %d ms"
                            .formatted(node.id, number, pool, oldest, OUTDATED_MAX.toMillis()));
        }
    }

    /** A node keeps a pool's previous table while it cannot address an eligible member. */
    private static boolean lacksMemberMac(SimNode node, int pool) {
        NodeState state = node.state();
        return state.cluster().generation(pool).stream()
                .flatMap(generation -> generation.eligible().stream())
                .map(member -> member.key().address())
                .anyMatch(address -> state.cluster()
                        .model()
                        .segmentOf(address)
                        .filter(segment -> Optional.ofNullable(
                                        state.settings().segments().get(segment.name()))
                                .flatMap(link -> state.neighbours().mac(link.interfaceName(), address))
                                .isEmpty())
                        .isPresent());
    }

    /** Returns the generation that a switch's markers name, by pool. */
    static SortedMap<Integer, Long> generations(Collection<Flow> flows) {
        SortedMap<Integer, Long> generations = new TreeMap<>();
        for (Flow flow : flows) {
            if (flow.key().table() == MARKER_TABLE) {
                flow.key()
                        .match()
                        .term(Field.REG0)
                        .ifPresent(pool -> generations.put((int) pool.value(), written(flow, Field.REG3)));
            }
        }
        return generations;
    }

    static long written(Flow flow, Field field) {
        for (Instruction instruction : flow.instructions()) {
            if (instruction instanceof Instruction.ApplyActions(var actions)) {
                for (Action action : actions) {
                    if (action instanceof Action.SetField set && set.field() == field) {
                        return set.value();
                    }
                }
            }
        }
        return 0;
    }

    /** Returns what the switch holds now, and where some packets go. */
    Change before(SimNode node) {
        return new Change(node.ovs.owners(), sample(node));
    }

    private List<PacketCorpus.Fate> sample(SimNode node) {
        List<PacketCorpus.Fate> fates = new ArrayList<>();
        for (int i = 0; i < SAMPLE; i++) {
            fates.add(node.ovs.corpus.fate((sampled + i) % PacketCorpus.SIZE));
        }
        sampled += SAMPLE;
        return fates;
    }

    /**
     * A node has changed its switch.
     *
     * @param before where packets went before the change
     * @param touched true if somebody else changed the switch since the node has read it
     */
    void changed(SimNode node, Change before, boolean touched) {
        node.ovs.owners().forEach((set, owners) -> {
            if (owners.equals(before.owners().get(set))) {
                // Not this change's doing: somebody has bent it, and a controller that has just started waits for
                // addresses.
                return;
            }
            if (owners.contains(SlotTable.NO_OWNER) && !isUsed(node, set)) {
                // A change that ended between its bundles has removed a part of the table.
                return;
            }
            if (set >= FAIL_OPEN) {
                if (!touched
                        && !canon.wasFailOpen(set - FAIL_OPEN, owners)
                        && !emergencyMembers(node, set - FAIL_OPEN).containsAll(owners)) {
                    throw new InvariantViolation(
                            Invariant.ONLY_ELIGIBLE_MEMBERS,
                            "the fail-open table of %s matches no set of members that was ever enabled"
                                    .formatted(node.id));
                }
                return;
            }
            int pool = set;
            for (int owner : owners) {
                if (owner != SlotTable.NO_OWNER && !canon.wasEligible(owner) && !touched) {
                    throw new InvariantViolation(
                            Invariant.ONLY_ELIGIBLE_MEMBERS,
                            "a slot on %s leads to member %d, which no generation made eligible"
                                    .formatted(node.id, owner));
                }
            }
            if (!touched && !canon.isCommitted(pool, owners)) {
                throw new InvariantViolation(
                        Invariant.ONLY_COMMITTED_IS_INSTALLED,
                        "after a change, the slot table of %s matches no committed generation".formatted(node.id));
            }
        });
        if (!touched) {
            node.ovs.flows().forEach(flow -> requireReasonToOpen(node, flow, 0));
        }
        node.ovs.lostForeign().ifPresent(flow -> {
            throw new InvariantViolation(Invariant.FOREIGN_FLOWS_STAY, "%s removed %s".formatted(node.id, flow));
        });
        if (!touched) {
            before.fates().forEach(fate -> requireUnmoved(node, before, fate));
        }
    }

    private static boolean isUsed(SimNode node, int set) {
        return node.ovs.flows().stream()
                .anyMatch(flow -> flow.key().table() == LISTENER_TABLE && written(flow, Field.REG0) == set);
    }

    /** A listener rejects clients or fails open only by its policy, and only if its pool was empty from an index on. */
    private void requireReasonToOpen(SimNode node, Flow flow, long since) {
        long set = flow.key().table() == LISTENER_TABLE ? written(flow, Field.REG0) : 0;
        int pool = (int) set & (FAIL_OPEN - 1);
        boolean opens = set >>> 16 == 1;
        if (!opens && set >>> 16 != 2) {
            return;
        }
        if (opens && !emergencyMembers(node, pool).isEmpty()) {
            return;
        }
        EmptyPolicy policy = opens ? new EmptyPolicy.FailOpen() : new EmptyPolicy.Reject();
        // A pool that waits for a member's MAC address keeps its earlier generation, which may be empty.
        boolean waits = node.state().datapath().parts().outdatedPools().contains(pool);
        if (!canon.hadPolicy(pool, policy) || !canon.wasEmpty(pool, waits ? 0 : since)) {
            throw new InvariantViolation(
                    Invariant.ONLY_ELIGIBLE_MEMBERS,
                    "%s applies %s to pool %d, which lacks that policy or has not been empty since index %d: %s"
                            .formatted(node.id, policy, pool, since, flow));
        }
    }

    /**
     * What a switch held and did before a change.
     *
     * @param owners of the slots by pool
     * @param fates of packets
     *
     */
    record Change(SortedMap<Integer, List<Integer>> owners, List<PacketCorpus.Fate> fates) {}

    private void requireUnmoved(SimNode node, Change before, PacketCorpus.Fate then) {
        PacketCorpus.Fate now = node.ovs.corpus.fate(then.client());
        if (then.member().isEmpty() || then.slot() < 0) {
            return;
        }
        // Another set of slots is another table.
        // In a table of another size it has another slot.
        int slot = now.slot() < 0 ? then.slot() : now.slot();
        boolean moved = then.changesHands()
                || then.set() != now.set()
                || SlotOwners.owner(node.ovs.owners(), then.set(), slot)
                        != SlotOwners.owner(before.owners(), then.set(), then.slot());
        boolean same = now.member()
                .filter(member -> member.sameMember(then.member().get()))
                .isPresent();
        // A converted pool has no lease yet.
        boolean unleased = now.member().isEmpty()
                && canon.latest().model().isSinglePrimary(then.set())
                && canon.latest()
                        .generation(then.set())
                        .flatMap(PoolGeneration::primacy)
                        .map(Primacy::unleased)
                        .orElse(true);
        if (!moved && !same && !unleased) {
            throw new InvariantViolation(
                    Invariant.UNMOVED_SLOTS_KEEP_THEIR_MEMBER,
                    "client %d, slot %d on %s went to %s and goes to %s"
                            .formatted(then.client(), then.slot(), node.id, then.member(), now.member()));
        }
    }

    /** What the node says of itself must be what its switch held when it was read last. */
    void claims(SimNode node) {
        for (PoolReport report : ReportBuilder.report(node.state(), node.now()).pools()) {
            if (report.state() == InstallState.CONVERGED && report.generation() > 0) {
                Optional<CommittedHistory.Committed> committed = canon.generation(report.poolId(), report.generation());
                boolean verified = committed
                        .filter(known -> SlotOwners.holds(node.ovs.ownersRead(), report.poolId(), known.owners())
                                && report.installed()
                                        .equals(Optional.of(known.generation().expected())))
                        .isPresent();
                if (!verified) {
                    throw new InvariantViolation(
                            Invariant.VERIFIED_BY_READ_BACK,
                            "%s reports generation %d of pool %d as verified with digest %s, but the switch held different flows"
                                    .formatted(node.id, report.generation(), report.poolId(), report.installed()));
                }
            }
        }
    }

    /** Describes a listener-table flow of a listener that is no longer configured; empty if the switch has none. */
    static Optional<String> deletedListenerFlow(Collection<Flow> flows, Set<Integer> listenerIds) {
        return flows.stream()
                .filter(flow -> flow.key().table() == LISTENER_TABLE)
                .filter(flow -> {
                    // A listener's flow writes the listener's ID; the table's drop flows write none.
                    int listenerId = (int) written(flow, Field.REG3);
                    return listenerId != 0 && !listenerIds.contains(listenerId);
                })
                .findFirst()
                .map(flow -> "keeps a flow of a deleted listener: " + flow);
    }

    /** Every packet of the corpus goes where the committed table says. */
    Optional<String> astray(SimNode node, int from, int to) {
        for (int client = from; client < to; client++) {
            PacketCorpus.Fate fate = node.ovs.corpus.fate(client);
            Optional<String> wrong = astray(node, fate);
            if (wrong.isPresent()) {
                return wrong;
            }
        }
        return Optional.empty();
    }

    private Optional<String> astray(SimNode node, PacketCorpus.Fate fate) {
        var pools = canon.latest().history();
        int pool = pools.firstKey();
        CommittedHistory.Committed committed =
                canon.generation(pool, canon.latest().generationNumber(pool)).orElseThrow();
        boolean opens = canon.latest().empty(pool) && world.settings.whenEmpty() instanceof EmptyPolicy.FailOpen;
        List<Integer> owners = opens ? canon.failOpen(pool) : committed.owners();
        if (owners.stream().allMatch(owner -> owner == SlotTable.NO_OWNER)) {
            return fate.member()
                    .map(member -> "client %d on %s goes to %s, but no member is eligible"
                            .formatted(fate.client(), node.id, member));
        }
        if (fate.slot() < 0 || fate.member().isEmpty()) {
            return Optional.of("client %d on %s is dropped".formatted(fate.client(), node.id));
        }
        TableMember owner = committed
                .generation()
                .member(owners.get(fate.slot() % owners.size()))
                .orElseThrow();
        Forwarding mode = canon.latest().model().forwardingOf(pool);
        int host = SimTopology.host(owner.key().ipv4().orElseThrow());
        var wanted = new PacketCorpus.Destination(
                owner.key().ipv4().orElseThrow(),
                owner.key().port(),
                canon.latest().model().members().values().stream()
                        .filter(member -> !member.retired()
                                && member.key().address().equals(owner.key().address()))
                        .flatMap(member -> member.staticMac().stream())
                        .findFirst()
                        .orElse(
                                world.topology.isRouted(host)
                                        ? world.topology.routerMac(node.id)
                                        : world.hosts.mac(host)),
                mode);
        return fate.member().equals(Optional.of(wanted))
                ? checkConnection(node, fate, mode)
                : Optional.of("client %d, slot %d on %s goes to %s instead of %s"
                        .formatted(fate.client(), fate.slot(), node.id, fate.member(), wanted));
    }

    /** Checks the headers in both directions and the rate limits, for the first few clients. */
    private Optional<String> checkConnection(SimNode node, PacketCorpus.Fate fate, Forwarding mode) {
        if (fate.client() >= CONNECTIONS) {
            return Optional.empty();
        }
        Optional<Listener> listener = canon.latest().model().listener(SimTopology.LISTENER);
        return node.ovs
                .corpus
                .connect(fate.client())
                .mismatch(mode)
                .or(() -> checkLimits(
                        "meters",
                        node.ovs.corpus.rateLimits(fate.client()),
                        listener.map(Listener::connectionRate).orElse(0)))
                .or(() -> checkLimits(
                        "limits per client",
                        node.ovs.corpus.clientRateLimits(fate.client()),
                        listener.map(Listener::clientConnectionRate).orElse(0)))
                .map(wrong -> "client %d on %s: %s".formatted(fate.client(), node.id, wrong));
    }

    private static Optional<String> checkLimits(String kind, List<Integer> passed, int rate) {
        return passed.equals(rate == 0 ? List.of() : List.of(rate))
                ? Optional.empty()
                : Optional.of("the SYN passes %s of %s per second instead of %d".formatted(kind, passed, rate));
    }
}
