package io.quorumlb.ovs.sourcenat.reset;

import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.openflow.OutgoingFrame;
import io.quorumlb.ovs.packet.TcpHeader;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.reset.Ending.End;
import io.quorumlb.ovs.sourcenat.reset.Ending.Phase;
import io.quorumlb.ovs.sourcenat.table.Hop;
import io.quorumlb.ovs.sourcenat.table.NatConnection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/**
 * Repeats the probes and resets of ended connections at growing intervals, because nothing confirms that a reset has
 * arrived. An end that still has its socket responds, and {@link UnknownPackets} then resets it.
 *
 * <p>Every node keeps the connections, but only the one that responds for the source address sends, until a peer restarts.
 */
final class Reminders {
    private static final long FIRST_INTERVAL = TimeUnit.SECONDS.toNanos(2);
    private static final int GROWTH = 3;

    /** Eight rounds take 1.8 hours, about the default idle timeout. */
    private static final int ROUNDS = 8;

    /** Covers three rounds. */
    private static final long RECENT = TimeUnit.SECONDS.toNanos(30);

    /** About 20 MB of heap. Further connections get no reminder. */
    private static final int WAITING_MAX = 1 << 15;

    /** Limits the connections to 800 per second, so that the responses pass the meter of unknown packets. */
    private static final long NANOS_PER_CONNECTION = 1_250_000;

    private static final int DUE_AT_ONCE = 128;

    /**
     * The next round of a connection.
     *
     * @param addedIn the value of {@link #peerReturns} when the connection was added
     */
    private record Round(Ending ending, int number, long interval, long dueAt, long addedIn) {}

    private final NatContext context;
    private final BiFunction<Ending, End, Optional<Hop>> hops;
    private final PriorityQueue<Round> rounds =
            new PriorityQueue<>((one, other) -> Long.signum(one.dueAt - other.dueAt));

    /** The latest ending of each request and reply. Invariant: each has a round. */
    private final Map<Tuple, Ending> byTuple = new HashMap<>();

    private long peerReturns;
    private long recentUntil;
    private long resumeAt;

    Reminders(NatContext context, BiFunction<Ending, End, Optional<Hop>> hops) {
        this.context = context;
        this.hops = hops;
        recentUntil = context.now();
        resumeAt = recentUntil;
    }

    void add(Ending ending) {
        ending.advance(Phase.REMINDING);
        if (rounds.size() < WAITING_MAX) {
            rounds.add(new Round(ending, 0, FIRST_INTERVAL, context.now() + FIRST_INTERVAL, peerReturns));
            List.of(End.values()).forEach(end -> byTuple.put(ending.sentBy(end), ending));
            recentUntil = context.now() + RECENT;
        }
    }

    Optional<Ending> find(Tuple tuple) {
        return Optional.ofNullable(byTuple.get(tuple));
    }

    boolean hasRecent() {
        return context.now() - recentUntil < 0;
    }

    /** Makes this node send all reminders so far, because a peer may have forgotten its own. */
    void takeOver() {
        peerReturns++;
    }

    /** Returns the packets of the rounds that are due. */
    List<OutgoingFrame> takeDue() throws DatapathException {
        long now = context.now();
        List<Round> due = new ArrayList<>();
        while (now - resumeAt >= 0
                && due.size() < DUE_AT_ONCE
                && !rounds.isEmpty()
                && now - rounds.element().dueAt >= 0) {
            Round round = rounds.remove();
            if (round.number + 1 < ROUNDS) {
                long interval = round.interval * GROWTH;
                rounds.add(new Round(round.ending, round.number + 1, interval, now + interval, round.addedIn));
            } else {
                List.of(End.values()).forEach(end -> byTuple.remove(round.ending.sentBy(end), round.ending));
            }
            if (isSentHere(round)) {
                due.add(round);
            }
        }
        if (due.isEmpty()) {
            return List.of();
        }
        resumeAt = now + due.size() * NANOS_PER_CONNECTION;
        List<OutgoingFrame> packets = new ArrayList<>();
        for (End end : End.values()) {
            List<Tuple> tuples =
                    due.stream().map(round -> round.ending.sentBy(end)).toList();
            List<Optional<NatConnection>> successors = end == End.CLIENT
                    ? context.table().byRequest(tuples)
                    : context.table().byReply(tuples);
            for (int index = 0; index < due.size(); index++) {
                // An end that has reused its port no longer has the old socket.
                if (successors.get(index).stream()
                        .allMatch(found -> found.client().state().isClosed())) {
                    remind(due.get(index), end, packets);
                }
            }
        }
        return Collections.unmodifiableList(packets);
    }

    /** No node responds for a source address that is removed. */
    private boolean isSentHere(Round round) {
        IpAddress source = round.ending.connection().reply().destination();
        return round.addedIn != peerReturns
                || round.ending.isTakenOver()
                || context.scope().respondsFor(source)
                || !context.scope().sources().contains(source);
    }

    /** The rounds alternate between the two kinds of probe that {@link Resets} sends. */
    private void remind(Round round, End end, List<OutgoingFrame> packets) {
        Tuple tuple = round.ending.sentBy(end).reversed();
        int opening = end == End.CLIENT ? TcpHeader.SYN | TcpHeader.ACK : TcpHeader.SYN;
        hops.apply(round.ending, end).ifPresent(hop -> {
            round.ending.expectedBy(end).ifPresent(sequence -> packets.add(hop.reset(tuple, sequence)));
            packets.add(hop.probe(tuple, round.number % 2 == 0 ? TcpHeader.ACK : opening));
        });
    }
}
