package io.quorumlb.ovs.sourcenat.count;

import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.openflow.IncomingFrame;
import io.quorumlb.ovs.sourcenat.log.ConnectionRecorder;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.ConnectionState;
import io.quorumlb.ovs.sourcenat.table.NatConnection;
import io.quorumlb.ovs.sourcenat.table.NatTable;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A table that shows {@link ConnectionCounts} every copied connection that is read, written or reported as closed, and the
 * {@link ConnectionRecorder} every report and write.
 */
public record CountingTable(
        NatTable table, ConnectionCounts counts, ConnectionRecorder recorder, Consumer<NatConnection> onCreated)
        implements NatTable {
    @Override
    public boolean poll(Consumer<ClientSide> changed) throws DatapathException {
        recorder.startPoll();
        boolean complete = table.poll(client -> {
            if (client.state() == ConnectionState.CLOSED) {
                counts.onGone(client.request());
            }
            recorder.onReport(client);
            changed.accept(client);
        });
        recorder.finishPoll(complete);
        return complete;
    }

    @Override
    public List<Optional<NatConnection>> byRequest(List<Tuple> requests) throws DatapathException {
        List<Optional<NatConnection>> found = table.byRequest(requests);
        for (int index = 0; index < requests.size(); index++) {
            Optional<NatConnection> connection = found.get(index);
            if (connection.isPresent()) {
                counts.onSeen(connection.get());
            } else {
                counts.onGone(requests.get(index));
            }
        }
        return found;
    }

    @Override
    public List<NatConnection> create(List<NatConnection> connections) throws DatapathException {
        List<NatConnection> rejected = table.create(connections);
        connections.forEach(counts::onSeen);
        connections.forEach(onCreated);
        recorder.onCreated(connections, rejected);
        rejected.forEach(connection -> counts.onGone(connection.client().request()));
        return rejected;
    }

    @Override
    public BitSet createIfAbsent(List<NatConnection> connections) throws DatapathException {
        BitSet created = table.createIfAbsent(connections);
        List<NatConnection> added = created.stream().mapToObj(connections::get).toList();
        added.forEach(counts::onSeen);
        added.forEach(onCreated);
        recorder.onCreated(added, List.of());
        return created;
    }

    @Override
    public void update(List<Change> changes) throws DatapathException {
        table.update(changes);
        recorder.onUpdated(changes);
        changes.stream()
                .map(Change::after)
                .filter(client -> client.state().isClosed())
                .forEach(client -> counts.onGone(client.request()));
    }

    @Override
    public void delete(List<ClientSide> clients) throws DatapathException {
        remove(clients);
        recorder.onDeleted(clients);
    }

    @Override
    public void displace(List<ClientSide> clients) throws DatapathException {
        remove(clients);
        recorder.onDisplaced(clients);
    }

    private void remove(List<ClientSide> clients) throws DatapathException {
        table.delete(clients);
        clients.forEach(client -> counts.onGone(client.request()));
    }

    @Override
    public void awaitResponses(List<NatConnection> connections) throws DatapathException {
        table.awaitResponses(connections);
    }

    @Override
    public void onReport(IncomingFrame report) {
        table.onReport(report);
    }

    @Override
    public boolean isReopened(ClientSide closed) {
        return table.isReopened(closed);
    }

    @Override
    public boolean isAnswered(Tuple request) throws DatapathException {
        return table.isAnswered(request);
    }

    @Override
    public boolean hasPendingLoss() {
        return table.hasPendingLoss();
    }

    @Override
    public boolean isComplete() throws DatapathException {
        return table.isComplete();
    }

    @Override
    public List<Optional<ClientSide>> clientSides(List<Tuple> requests) throws DatapathException {
        return table.clientSides(requests);
    }

    @Override
    public List<Optional<NatConnection>> complete(List<ClientSide> clients) throws DatapathException {
        return table.complete(clients);
    }

    @Override
    public List<Optional<NatConnection>> byReply(List<Tuple> replies) throws DatapathException {
        return table.byReply(replies);
    }

    @Override
    public List<NatConnection> recentlyClosed(Predicate<NatConnection> wanted) {
        return table.recentlyClosed(wanted);
    }

    @Override
    public Listing list(int value, int mask) throws DatapathException {
        return table.list(value, mask);
    }

    @Override
    public void close() {
        table.close();
    }
}
