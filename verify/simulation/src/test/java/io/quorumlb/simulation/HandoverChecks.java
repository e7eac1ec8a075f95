package io.quorumlb.simulation;

import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.Remembered;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.Forwarding;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import java.util.Collection;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Checks the handovers of a cluster that does not use the connection table yet, because it has nodes of an earlier
 * release: a flow change moves no existing connection, except those of failed members.
 */
final class HandoverChecks {
    /** Of a handover with more generations the first are forgotten. */
    private static final int KEPT = 60;

    /** The longest start of a pool, with a margin for the clocks of different leaders. */
    private static final long START_MILLIS_MAX = 20_000;

    private final CommittedHistory canon;
    private final SimNode node;

    HandoverChecks(CommittedHistory canon, SimNode node) {
        this.canon = canon;
        this.node = node;
    }

    /** Returns the generation that a switch says it holds, by pool. */
    static SortedMap<Integer, Long> generations(Collection<Flow> flows) {
        SortedMap<Integer, Long> generations = new TreeMap<>();
        for (Flow flow : flows) {
            if (flow.key().table() == SwitchChecks.MARKER_TABLE) {
                flow.key()
                        .match()
                        .term(Field.REG0)
                        .ifPresent(pool -> generations.put((int) pool.value(), SwitchChecks.written(flow, Field.REG3)));
            }
        }
        return generations;
    }

    void requireThatTheyStay(SwitchChecks.Change before) {
        SortedMap<Integer, Long> now = generations(node.ovs.flows());
        for (int i = 0; i < before.fates().size(); i++) {
            PacketCorpus.Fate fate = before.fates().get(i);
            Optional<PacketCorpus.Destination> was = before.older().get(i).member();
            Optional<PacketCorpus.Destination> is = before.older().get(i).now().get();
            PacketCorpus.Fate next = node.ovs.corpus.fate(fate.client());
            // A change of mode breaks connections.
            boolean comparable = was.isPresent()
                    && fate.set() == next.set()
                    && fate.set() < SwitchChecks.FAIL_OPEN
                    && is.or(next::member)
                            .map(PacketCorpus.Destination::mode)
                            .equals(was.map(PacketCorpus.Destination::mode));
            // Source NAT ends a connection by dropping its packets, the other modes by sending them elsewhere.
            if (comparable
                    && is.map(member -> !member.sameMember(was.get()))
                            .orElse(was.get().mode() == Forwarding.SOURCE_NAT)) {
                int pool = fate.set();
                long from = before.generations().getOrDefault(pool, 0L);
                long to = now.getOrDefault(pool, 0L);
                // What somebody had bent goes back.
                boolean bent = from == 0
                        || !canon.generation(pool, from)
                                .orElseThrow()
                                .owners()
                                .equals(before.owners().get(pool));
                if (!bent && from < to && !letsGo(pool, from) && !mayMove(pool, from, to, was.get())) {
                    throw new InvariantViolation(
                            Invariant.OLDER_CONNECTIONS_STAY,
                            "client %d on %s had a connection to %s, which goes to %s between generations %d and %d of pool %d"
                                    .formatted(fate.client(), node.id, was.get(), is, from, to, pool));
                }
            }
        }
    }

    private boolean mayMove(int pool, long from, long to, PacketCorpus.Destination member) {
        long handover = generation(pool, from).handoverFrom();
        long begun = handover == 0 ? from : Math.min(handover, from);
        boolean deleted = false;
        for (long number = begun + 1; number <= to; number++) {
            PoolGeneration before = generation(pool, number - 1);
            PoolGeneration next = generation(pool, number);
            deleted = isDeleted(next, member) && (deleted || serves(before, member));
            boolean over = before.handoverFrom() > 0 && next.handoverFrom() == 0;
            boolean forgotten = next.handoverFrom() > 0 && to - next.handoverFrom() > KEPT;
            // The first one after the rise may have been planned before it.
            boolean mayMove = canon.generation(pool, number - 1).orElseThrow().featureLevel() == 0
                    || over
                    || isFirstStart(pool, next)
                    || forgotten
                    || next.remembered() == Remembered.EVERYTHING
                    // Several slots became one, which remembers one member.
                    || next.slots() < before.slots()
                    || next.eligible().isEmpty()
                    || isAmong(next.retention().released(), pool, begun, to, member)
                    || (!serves(next, member)
                            && !isAmong(next.retention().kept(), pool, number, number, member)
                            && (wasDown(next, member) || !(deleted || isAsked(next, member))));
            if (number > from && mayMove) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns true if a member was deleted after its drain, and the generation does not say so yet: what it had goes to whoever has its
     * slots, to be reset, and that may be another one in the next generation.
     */
    private boolean letsGo(int pool, long number) {
        SortedMap<Integer, Member> configured = canon.latest().model().members();
        return generation(pool, number).settings().members().entrySet().stream()
                .filter(wanted -> wanted.getValue().admin() != AdminState.RETIRED)
                .map(wanted -> configured.get(wanted.getKey()))
                .anyMatch(member -> member == null || member.retired());
    }

    /** Returns true if a generation has no handover because it only adds members to a pool that has just begun to serve. */
    private boolean isFirstStart(int pool, PoolGeneration next) {
        long first = 1;
        while (first < next.number() && generation(pool, first).eligible().isEmpty()) {
            first++;
        }
        return next.handoverFrom() == 0
                && next.committedMillis() - generation(pool, first).committedMillis() <= START_MILLIS_MAX
                && generation(pool, next.number() - 1).eligible().stream()
                        .allMatch(member -> next.member(member.id())
                                .filter(later -> later.effectiveWeight() >= member.effectiveWeight())
                                .isPresent());
    }

    private PoolGeneration generation(int pool, long number) {
        return canon.generation(pool, number).orElseThrow().generation();
    }

    private static Stream<TableMember> at(PoolGeneration generation, PacketCorpus.Destination member) {
        return generation.members().stream()
                .filter(known -> known.key().address().equals(member.address())
                        && known.key().port() == member.port());
    }

    /** Returns true if the member had one of the IDs in one of the generations. A deleted one is absent from the later ones. */
    private boolean isAmong(SortedSet<Integer> ids, int pool, long first, long last, PacketCorpus.Destination member) {
        return LongStream.rangeClosed(first, last)
                .boxed()
                .flatMap(number -> at(generation(pool, number), member))
                .anyMatch(known -> ids.contains(known.id()));
    }

    private static boolean serves(PoolGeneration generation, PacketCorpus.Destination member) {
        return at(generation, member).anyMatch(known -> known.effectiveWeight() > 0);
    }

    private static boolean isDeleted(PoolGeneration generation, PacketCorpus.Destination member) {
        return at(generation, member)
                .map(known -> generation.settings().members().get(known.id()))
                .allMatch(wanted -> wanted == null || wanted.admin() == AdminState.RETIRED);
    }

    /** Returns true if the member was down already when an operator wanted it to take no more. */
    private static boolean wasDown(PoolGeneration generation, PacketCorpus.Destination member) {
        return generation.handoverFrom() == 0
                && at(generation, member)
                        .anyMatch(known -> generation.evidence().stream()
                                .anyMatch(found -> found.memberId() == known.id() && found.health() == Health.DOWN));
    }

    /** Returns true if an operator wants the member to take no more. */
    private static boolean isAsked(PoolGeneration generation, PacketCorpus.Destination member) {
        return at(generation, member)
                .map(known -> generation.settings().members().get(known.id()))
                .anyMatch(wanted -> wanted != null
                        && wanted.admin() != AdminState.RETIRED
                        && (wanted.admin() == AdminState.DRAINED || wanted.weight() == 0 || wanted.ceiling() == 0));
    }
}
