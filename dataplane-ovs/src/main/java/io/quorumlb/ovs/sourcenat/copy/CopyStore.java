package io.quorumlb.ovs.sourcenat.copy;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CARRIED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.RESET;

import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.context.NatScope;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.NatConnection;
import io.quorumlb.ovs.sourcenat.table.NatTable;
import io.quorumlb.ovs.sourcenat.table.NatTable.Change;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Writes the copies of other nodes into a table. A copy either describes a connection that the table has, or competes
 * with those that have its client port or its source port.
 */
public final class CopyStore {
    /** A listed copy rewrites the timeout only if it adds more than this. */
    private static final int EXTENSION_MIN_SECONDS = 5;

    /** One minute, which is longer than a copy waits in a queue. */
    private static final int RECENT_STAMPS = 60 * 8;

    /** Two seconds. */
    private static final int NEW_STAMPS = 2 * 8;

    private final NatTable table;
    private final NatScope scope;
    private final int now;
    private final List<ClientSide> deletions = new ArrayList<>();
    private final List<NatConnection> creations = new ArrayList<>();
    private final List<Change> changes = new ArrayList<>();
    private final Consumer<Tuple> onNewer;

    private CopyStore(NatTable table, NatScope scope, int now, Consumer<Tuple> onNewer) {
        this.onNewer = onNewer;
        this.now = now;
        this.table = table;
        this.scope = scope;
    }

    /**
     * Stores a peer's copies. Returns the requests of the open ones for which the table has no room.
     *
     * @param onNewer gets the request of each connection that the peer lacks, because it still forwards an older one
     */
    public static List<Tuple> store(NatContext context, List<NatCopy> copies, Consumer<Tuple> onNewer)
            throws DatapathException {
        copies.forEach(copy -> context.observeStamp(copy.stamp()));
        NatScope scope = context.scope();
        List<Tuple> rejected = store(
                context.table(),
                scope,
                context.stamp(),
                // A peer that has not executed a reset yet must not bring its connections back.
                copies.stream()
                        .filter(copy ->
                                copy.isClosed() || !scope.isReset(scope.rules().resets(), copy))
                        .toList(),
                onNewer);
        context.countReceived(copies.size());
        return rejected;
    }

    /**
     * Stores copies in their order. Returns the requests of the open ones for which the table has no room.
     *
     * @param now the time on the clock of the stamps
     * @param onNewer gets the request of each connection whose ports a peer still uses for an older one
     */
    static List<Tuple> store(NatTable table, NatScope scope, int now, List<NatCopy> copies, Consumer<Tuple> onNewer)
            throws DatapathException {
        Set<Tuple> tuples = new HashSet<>();
        List<Tuple> rejected = new ArrayList<>();
        int first = 0;
        for (int index = 0; index < copies.size(); index++) {
            NatCopy copy = copies.get(index);
            if (tuples.contains(copy.request()) || tuples.contains(copy.reply())) {
                rejected.addAll(
                        new CopyStore(table, scope, now, onNewer).storeIndependent(copies.subList(first, index)));
                first = index;
                tuples.clear();
            }
            tuples.add(copy.request());
            tuples.add(copy.reply());
        }
        rejected.addAll(
                new CopyStore(table, scope, now, onNewer).storeIndependent(copies.subList(first, copies.size())));
        return rejected;
    }

    private List<Tuple> storeIndependent(List<NatCopy> all) throws DatapathException {
        storeEnds(all.stream().filter(CopyStore::isFreshTcpEnd).toList());
        List<NatCopy> copies =
                storeNew(all.stream().filter(copy -> !isFreshTcpEnd(copy)).toList());
        List<Optional<NatConnection>> byRequest =
                table.byRequest(copies.stream().map(NatCopy::request).toList());
        List<NatCopy> others = new ArrayList<>();
        List<Optional<NatConnection>> rivals = new ArrayList<>();
        for (int index = 0; index < copies.size(); index++) {
            NatCopy copy = copies.get(index);
            Optional<NatConnection> local = byRequest.get(index);
            if (local.isEmpty() || !merge(copy, local.get())) {
                others.add(copy);
                rivals.add(local);
            }
        }
        List<Optional<NatConnection>> byReply =
                table.byReply(others.stream().map(NatCopy::reply).toList());
        for (int index = 0; index < others.size(); index++) {
            Optional<NatConnection> ofRequest = rivals.get(index);
            Optional<NatConnection> ofReply = byReply.get(index);
            compete(
                    others.get(index),
                    ofRequest.isEmpty() && ofReply.isEmpty()
                            ? List.of()
                            : Stream.concat(ofRequest.stream(), ofReply.stream())
                                    .toList());
        }
        table.update(changes);
        table.displace(deletions);
        return table.create(creations).stream()
                .map(NatConnection::client)
                .filter(client -> !client.state().isClosed())
                .map(ClientSide::request)
                .toList();
    }

    /** Creates the connections that were stamped just now without any lookup, since they rarely have a rival. Returns the other copies. */
    private List<NatCopy> storeNew(List<NatCopy> copies) throws DatapathException {
        List<NatConnection> connections = new ArrayList<>();
        for (NatCopy copy : copies) {
            if (isNew(copy)) {
                connections.add(scope.connection(copy));
            }
        }
        BitSet created = table.createIfAbsent(connections);
        List<NatCopy> others = new ArrayList<>();
        int index = 0;
        for (NatCopy copy : copies) {
            if (!isNew(copy) || !created.get(index++)) {
                others.add(copy);
            }
        }
        return others;
    }

    private boolean isNew(NatCopy copy) {
        return copy.fresh() && !copy.clientFin() && !copy.memberFin() && now - copy.stamp() < NEW_STAMPS;
    }

    private static boolean isFreshTcpEnd(NatCopy copy) {
        return copy.fresh() && copy.isClosed() && copy.request().protocol() == Tuple.TCP;
    }

    /**
     * Such a copy replaces no connection, so the client side decides. A client completes only one handshake from a port at
     * a time, and the stamp therefore identifies the connection without its source port.
     */
    private void storeEnds(List<NatCopy> ends) throws DatapathException {
        List<Optional<ClientSide>> found =
                table.clientSides(ends.stream().map(NatCopy::request).toList());
        for (int index = 0; index < ends.size(); index++) {
            NatCopy end = ends.get(index);
            Optional<ClientSide> local = found.get(index);
            if (local.isPresent() && local.get().member() == end.member()) {
                var _ = merge(end, new NatConnection(local.get(), end.reply()));
            }
        }
    }

    /** Applies a copy to the connection that it describes; returns false if that is another one. */
    private boolean merge(NatCopy copy, NatConnection connection) {
        ClientSide local = connection.client();
        if (!connection.reply().equals(copy.reply()) || !local.state().isCopied() || local.stamp() != copy.stamp()) {
            return false;
        }
        ClientSide remote = scope.connection(copy).client();
        ClientSide merged = local.with(remote.fins());
        if (merged.state().isClosed()) {
            // Each half of the end may have passed another node.
            if (!local.state().isClosed()) {
                ClientSide closed = merged.marked(copy.reset() ? RESET : 0, 0);
                changes.add(new Change(local, closed.expiringIn(scope.closedSeconds(copy.reply()))));
            } else if (!copy.fresh() && (!copy.isClosed() || (local.wasReset() && !copy.reset()))) {
                // The peer has missed the end, or has restarted and forgotten that it was a reset, which may be stray.
                onNewer.accept(local.request());
            }
        } else if (copy.fresh()) {
            changes.add(new Change(
                    local, merged.sentBy(remote.sender(), remote.port()).expiringIn(copy.seconds())));
        } else if (merged.mark() != local.mark() || copy.seconds() > local.secondsLeft() + EXTENSION_MIN_SECONDS) {
            changes.add(new Change(local, merged.expiringIn(Math.max(copy.seconds(), local.secondsLeft()))));
        }
        return true;
    }

    /** A listed closed connection only reserves its source port, as after a restart of the switch. */
    private void compete(NatCopy copy, List<NatConnection> rivals) {
        boolean wins = copy.isClosed()
                ? !copy.fresh() && rivals.isEmpty()
                : rivals.isEmpty() || rivals.stream().allMatch(rival -> yields(rival.client(), copy));
        if (wins) {
            for (NatConnection rival : rivals) {
                deletions.add(rival.client());
            }
            creations.add(scope.connection(copy));
        } else if (copy.fresh() && !copy.clientFin() && !copy.memberFin()) {
            rivals.stream()
                    .map(NatConnection::client)
                    .filter(rival -> rival.state().isCopied() && !yields(rival, copy))
                    .forEach(rival -> onNewer.accept(rival.request()));
        }
    }

    /** An open connection without a stamp is newer than any copy, but a handshake may have completed elsewhere. */
    private boolean yields(ClientSide rival, NatCopy copy) {
        if (!rival.state().isCopied()) {
            return rival.state().isClosed() || !rival.is(CARRIED);
        }
        // A fresh copy wins even if its sender's clock is behind, unless it may have waited while the rival was opened.
        // That is likely for a FIN, whatever the clocks say, because the ports are reused after it.
        boolean overtaken = !rival.state().isClosed()
                && (copy.clientFin() || copy.memberFin() || Math.abs((long) (now - rival.stamp())) < RECENT_STAMPS);
        return copy.stamp() - rival.stamp() > 0 || (copy.fresh() && (!overtaken || copy.stamp() == rival.stamp()));
    }
}
