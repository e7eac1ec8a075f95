package io.quorumlb.ovs.sourcenat.probe;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CARRIED;

import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.count.ConnectionCounts;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.ConnectionState;
import io.quorumlb.ovs.sourcenat.table.NatTable.Change;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Watches the connections in which only the member has sent a FIN. No packet tells a member that has closed its socket
 * from one that still receives, so such a connection counts for as long as its client sends. Its entries stay either way.
 */
final class HalfClosed {
    /** About 15 MB of heap. Further connections count until they are closed. */
    private static final int WATCHED_MAX = 1 << 16;

    /** Fewer silent connections keep their source ports until the idle timeout, because a probe can harm a live one. */
    private static final int CHECKED_MIN = 1 << 10;

    /** The phases in their order. A packet of the client, on any node, returns to the first. */
    @SuppressWarnings("ImmutableEnumChecker") // Duration is immutable
    private enum Phase {
        /** Most clients close now, which must cost no request. */
        ACTIVE(Duration.ofSeconds(3)),

        /** {@code CARRIED} is cleared, so the client's next packet causes a fresh copy. */
        LISTENING(Duration.ofSeconds(7)),

        /** The connection is not counted. After this time, in which Linux drops a closed socket, it may be checked. */
        SILENT(Duration.ofSeconds(150));

        private final Duration length;

        Phase(Duration length) {
            this.length = length;
        }
    }

    private record Watched(int stamp, Phase phase) {}

    private final NatContext context;
    private final ConnectionCounts counts;
    private final LivenessChecks checks;

    /** Invariant: each connection waits in the deadlines of its phase, and is left out of the counts exactly if silent. */
    private final Map<Tuple, Watched> watched = new HashMap<>();

    private final Map<Phase, Deadlines> deadlines = new EnumMap<>(Phase.class);

    HalfClosed(NatContext context, ConnectionCounts counts, LivenessChecks checks) {
        this.context = context;
        this.counts = counts;
        this.checks = checks;
    }

    /** Notes a copy of this node or of a peer. */
    void onCopy(NatCopy copy) {
        if (copy.memberFin() && !copy.clientFin()) {
            if (copy.fresh() || !watched.containsKey(copy.request())) {
                enter(copy.request(), copy.stamp(), Phase.ACTIVE);
            }
        } else if (!watched.isEmpty()) {
            Watched known = watched.get(copy.request());
            if (known != null && (copy.stamp() == known.stamp() ? copy.isClosed() : copy.fresh())) {
                forget(copy.request());
            }
        }
    }

    void onListed(ClientSide client) {
        if (!watched.containsKey(client.request())) {
            enter(client.request(), client.stamp(), Phase.ACTIVE);
        }
    }

    void step() throws DatapathException {
        List<Change> changes = new ArrayList<>();
        for (ClientSide client : takeDue(Phase.ACTIVE)) {
            if (client.is(CARRIED)) {
                changes.add(new Change(client, client.marked(0, CARRIED)));
            }
            enter(client.request(), client.stamp(), Phase.LISTENING);
        }
        context.table().update(changes);
        takeDue(Phase.LISTENING).forEach(client -> enter(client.request(), client.stamp(), Phase.SILENT));
        boolean many = waitingIn(Phase.SILENT).size() >= CHECKED_MIN;
        for (ClientSide client : checks.hasRoom() ? takeDue(Phase.SILENT) : List.<ClientSide>of()) {
            if (many) {
                checks.start(client.request(), ConnectionState.MEMBER_CLOSED);
            }
            enter(client.request(), client.stamp(), Phase.SILENT);
        }
    }

    /** Returns the connections whose phase is over, and forgets those that are no longer half-closed. */
    private List<ClientSide> takeDue(Phase phase) throws DatapathException {
        List<Tuple> due = waitingIn(phase).takeDue(context.now());
        if (due.isEmpty()) {
            return List.of();
        }
        Iterator<Optional<ClientSide>> found = context.table().clientSides(due).iterator();
        List<ClientSide> halfClosed = new ArrayList<>();
        for (Tuple request : due) {
            found.next()
                    .filter(client -> client.state() == ConnectionState.MEMBER_CLOSED)
                    .ifPresentOrElse(halfClosed::add, () -> forget(request));
        }
        return Collections.unmodifiableList(halfClosed);
    }

    private void enter(Tuple request, int stamp, Phase phase) {
        Watched before = watched.get(request);
        if (before == null && watched.size() >= WATCHED_MAX) {
            return;
        }
        if (before != null) {
            waitingIn(before.phase()).cancel(request);
        }
        watched.put(request, new Watched(stamp, phase));
        waitingIn(phase).start(request, context.now());
        if (phase == Phase.SILENT) {
            counts.leaveOut(request);
        } else {
            counts.include(request);
        }
    }

    private void forget(Tuple request) {
        Watched before = watched.remove(request);
        if (before != null) {
            waitingIn(before.phase()).cancel(request);
            counts.include(request);
        }
    }

    private Deadlines waitingIn(Phase phase) {
        return deadlines.computeIfAbsent(phase, key -> new Deadlines(key.length));
    }
}
