package io.quorumlb.ovs.sourcenat.port;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CARRIED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CLOSED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.COPIED;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.conntrack.ConntrackClient;
import io.quorumlb.linux.conntrack.ConntrackEvents;
import io.quorumlb.linux.conntrack.ConntrackRequest.Delete;
import io.quorumlb.linux.conntrack.ConntrackRequest.Get;
import io.quorumlb.linux.conntrack.ConntrackSockets;
import io.quorumlb.linux.conntrack.ConntrackTuple;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.pipeline.sourcenat.PortReuse;
import io.quorumlb.ovs.pipeline.sourcenat.PortReuseFlows;
import io.quorumlb.ovs.sourcenat.table.Tuples;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Deletes each {@linkplain PortReuse#ANCHORS anchor} once its handshake has ended. Anchors that stay would fill their own
 * range of ports, and pass on ports that other connections have taken since. Times are in nanoseconds.
 */
final class AnchorCleaner implements AutoCloseable {
    /** Between a Linux client's retry of a rejected SYN after 10 ms, and its next one after 1 s. */
    private static final long RECHECK = TimeUnit.MILLISECONDS.toNanos(300);

    private static final int REJECTED_MAX = 1 << 14;

    private record Rejected(ConntrackTuple request, long checkAt) {}

    private final ConntrackZones zones;
    private final ConntrackClient client;
    private final ConntrackEvents events;
    private final ArrayDeque<Rejected> rejected = new ArrayDeque<>();

    AnchorCleaner(ConntrackSockets sockets, ConntrackZones zones) throws LinuxException {
        this.zones = zones;
        client = new ConntrackClient(sockets);
        try {
            events = new ConntrackEvents(sockets, zones.clientSide());
        } catch (LinuxException failed) {
            client.close();
            throw failed;
        }
    }

    /**
     * Handles the events so far. An anchor whose event is lost expires by itself.
     *
     * @param anchored selects the requests that get an anchor
     */
    void step(Predicate<Tuple> anchored, long now) throws LinuxException {
        List<Delete> deletions = new ArrayList<>();
        var _ = events.read(event -> {
            int flags = event.mark() & (CARRIED | COPIED | CLOSED);
            if ((flags == CARRIED || flags == CLOSED) && anchored.test(Tuples.of(event.original()))) {
                ConntrackTuple inner = event.reply().reversed();
                deletions.add(new Delete(
                        zones.memberSide(),
                        new ConntrackTuple(
                                inner.source(),
                                inner.destination(),
                                inner.protocol(),
                                inner.sourcePort(),
                                PortReuseFlows.ANCHOR_PORT)));
                if (flags == CLOSED && rejected.size() < REJECTED_MAX) {
                    rejected.add(new Rejected(event.original(), now + RECHECK));
                }
            }
        });
        deletions.addAll(releaseRejected(now));
        var _ = client.execute(deletions);
    }

    /**
     * A member in TIME_WAIT may reject a SYN. The client's reset ends that state, so its retry should keep the port. With
     * {@code tcp_rfc1337} the member ignores the reset, and only another port helps.
     */
    private List<Delete> releaseRejected(long now) throws LinuxException {
        List<Get> lookups = new ArrayList<>();
        while (!rejected.isEmpty() && now - rejected.getFirst().checkAt() >= 0) {
            lookups.add(new Get(zones.clientSide(), rejected.remove().request()));
        }
        return client.execute(lookups).stream()
                .flatMap(response -> response.entry().stream())
                .filter(entry -> (entry.mark() & (CARRIED | COPIED | CLOSED)) == CLOSED)
                .map(entry -> new Delete(zones.memberSide(), entry.reply().reversed()))
                .toList();
    }

    @Override
    public void close() {
        events.close();
        client.close();
    }
}
