package io.quorumlb.ovs.sourcenat.reset;

import io.quorumlb.net.RoundTrip;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.packet.TcpHeader;
import io.quorumlb.ovs.pipeline.SourceNatRules;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.copy.Announcer;
import io.quorumlb.ovs.sourcenat.copy.CopyStore;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.sourcenat.peer.NatPeers;
import io.quorumlb.ovs.sourcenat.table.NatConnection;
import io.quorumlb.ovs.sourcenat.table.ReportedPacket;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides about TCP packets without an entry. Their connection may be too young to have been copied, or its copy may be
 * lost, so the peers are asked first. The sender is reset only if no switch that may be forwarding has the connection.
 *
 * <p>A member in a handshake is never reset. The userspace datapath finds a connection only from the client's ACK on, which
 * can take any time. The relay carries the handshake meanwhile, and the member gives up a dead one by itself.
 *
 * <p>A closed entry hides that a packet is unknown: its client may have opened the next connection from the same port at a
 * peer. If the member responds with a reset, that waits here until no peer has such a connection.
 */
public final class UnknownPackets {
    /** A peer of the userspace datapath learns of a connection only from the relayed ACK. */
    private static final long FIRST_QUERY = TimeUnit.MILLISECONDS.toNanos(150);

    /** By then the next connection's copy has arrived, even from a node that is catching up after a pause. */
    private static final long FIRST_QUERY_AFTER_END = 3 * Announcer.DELAY;

    private static final long QUERY_INTERVAL = TimeUnit.MILLISECONDS.toNanos(250);

    /** Covers the time in which the cluster finds out that a silent node has failed. */
    private static final long HOLD_MAX = TimeUnit.SECONDS.toNanos(10);

    private static final int HELD_MAX = 8192;

    /** Most resets after the end concern clients that are gone, so they must not displace other packets. */
    private static final int HELD_MAX_AFTER_END = HELD_MAX / 8;

    /**
     * A packet that awaits the peers' responses.
     *
     * @param afterEnd the packet is a member's reset for a closed connection
     */
    private record Held(ReportedPacket packet, long since, boolean afterEnd) {
        boolean isDue(long now) {
            return now - since >= (afterEnd ? FIRST_QUERY_AFTER_END : FIRST_QUERY);
        }
    }

    /** One query to all peers. */
    private static final class Round {
        private final List<Tuple> wanted;
        private final SortedSet<String> awaited = new TreeSet<>();
        private final SortedSet<String> silent = new TreeSet<>();
        private final List<NatCopy> found = new ArrayList<>();

        Round(List<Tuple> wanted) {
            this.wanted = wanted;
        }
    }

    private final NatContext context;
    private final Resets resets;
    private final LinkedHashMap<Tuple, Held> held = new LinkedHashMap<>();

    /** The time of the last SYN-ACK by reply, the earliest first. With TCP Fast Open, data follows it before any ACK. */
    private final LinkedHashMap<Tuple, Long> handshakes = new LinkedHashMap<>();

    private @Nullable Round round;
    private long nextAt;

    public UnknownPackets(NatContext context, Resets resets) {
        this.context = context;
        this.resets = resets;
        nextAt = context.now();
    }

    public boolean isIdle() {
        return held.isEmpty();
    }

    public void onPacket(ReportedPacket packet) {
        Tuple tuple = packet.tuple();
        // A probe has the sequence number 0, and its handshake has no client.
        if (packet.tcp().has(TcpHeader.SYN) && packet.tcp().acknowledgement() != 1) {
            handshakes.putLast(tuple, context.now());
            if (handshakes.size() > HELD_MAX) {
                handshakes.pollFirstEntry();
            }
        } else if (resets.hasEnded(tuple)) {
            resets.reset(packet, tuple);
        } else {
            var _ = hold(tuple, packet, false);
        }
    }

    /** Passes a member's reset on to the client, but at once only if its connection is open. */
    public void onWithheldReset(ReportedPacket reset) {
        Tuple request = reset.original();
        if (!reset.clientSide(request, 0).state().isClosed() || !hold(request, reset, true)) {
            resets.passOn(reset);
        }
    }

    /** Returns false if the packet is not held. */
    private boolean hold(Tuple tuple, ReportedPacket packet, boolean afterEnd) {
        Held earlier = held.get(tuple);
        boolean fits = earlier != null || held.size() < (afterEnd ? HELD_MAX_AFTER_END : HELD_MAX);
        if (!fits || !context.scope().isActive()) {
            return false;
        }
        held.put(tuple, new Held(packet, earlier == null ? context.now() : earlier.since(), afterEnd));
        return true;
    }

    /** Forgets the packet of a tuple if a connection explains it. Returns true if the packet is still held. */
    private boolean explain(Tuple tuple, boolean closed) {
        return held.computeIfPresent(tuple, (_, entry) -> closed && entry.afterEnd() ? entry : null) != null;
    }

    public void step() throws DatapathException {
        Round running = round;
        if (running != null) {
            running.found.forEach(
                    copy -> List.of(copy.request(), copy.reply()).forEach(tuple -> explain(tuple, copy.isClosed())));
            // The source port of a closed connection may have a new handshake, whose replies its copy would capture.
            running.found.removeIf(NatCopy::isClosed);
            var _ = CopyStore.store(context, running.found, _ -> {});
            running.found.clear();
            if (running.awaited.stream().allMatch(this::hasFailed)) {
                round = null;
                conclude(running);
            }
        }
        if (round == null && !held.isEmpty() && context.now() - nextAt >= 0) {
            query();
        }
    }

    private boolean hasFailed(String peer) {
        return context.scope().rules().peers().getOrDefault(peer, SourceNatRules.Peer.FAILED)
                == SourceNatRules.Peer.FAILED;
    }

    private void query() throws DatapathException {
        long now = context.now();
        held.values().removeIf(entry -> now - entry.since() > HOLD_MAX);
        List<Tuple> wanted = stillUnknown(held.entrySet().stream()
                .filter(entry -> entry.getValue().isDue(now))
                .limit(NatPeers.REQUEST_SIZE_MAX)
                .map(Map.Entry::getKey)
                .toList());
        if (wanted.isEmpty()) {
            return;
        }
        var started = new Round(wanted);
        round = started;
        for (String peer : context.scope().rules().peers().keySet()) {
            if (!hasFailed(peer)) {
                started.awaited.add(peer);
                context.call(peer, new NatPeers.Request(List.of(), wanted), result -> {
                    started.awaited.remove(peer);
                    switch (result) {
                        case NatPeers.Done done -> started.found.addAll(done.found());
                        case NatPeers.Failed _ -> started.silent.add(peer);
                    }
                });
            }
        }
    }

    private void conclude(Round finished) throws DatapathException {
        if (!finished.silent.stream().allMatch(this::hasFailed)) {
            nextAt = context.now() + QUERY_INTERVAL;
            // The other packets get their turn first.
            finished.wanted.forEach(
                    tuple -> Optional.ofNullable(held.get(tuple)).ifPresent(entry -> held.putLast(tuple, entry)));
            return;
        }
        for (Tuple tuple : stillUnknown(finished.wanted)) {
            Held entry = held.remove(tuple);
            if (entry != null && entry.afterEnd()) {
                resets.passOn(entry.packet());
            } else if (entry != null && (entry.packet().tcp().has(TcpHeader.SYN) || !mayBeInHandshake(tuple))) {
                resets.reset(entry.packet(), tuple);
            }
        }
    }

    private boolean mayBeInHandshake(Tuple reply) {
        Long synAckAt = handshakes.get(reply);
        return synAckAt != null && context.now() - synAckAt < 2 * RoundTrip.MAX.toNanos();
    }

    /** Forgets the packets whose connection has arrived meanwhile, and returns the others. */
    private List<Tuple> stillUnknown(List<Tuple> tuples) throws DatapathException {
        List<Optional<NatConnection>> requests = context.table().byRequest(tuples);
        List<Optional<NatConnection>> replies = context.table().byReply(tuples);
        List<Tuple> unknown = new ArrayList<>();
        for (int index = 0; index < tuples.size(); index++) {
            Optional<NatConnection> found = requests.get(index).isPresent() ? requests.get(index) : replies.get(index);
            if (found.isEmpty()
                    || explain(tuples.get(index), found.get().client().state().isClosed())) {
                unknown.add(tuples.get(index));
            }
        }
        return unknown;
    }
}
