package io.quorumlb.ovs.sourcenat.query;

import io.quorumlb.net.Cidr;
import io.quorumlb.net.ConnectionFilter;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.match.ConntrackMark;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.NatConnection;
import io.quorumlb.ovs.sourcenat.table.NatTable;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Lists the client sides that match a filter, apart from its source. If the filter names the address and port of a client
 * or a source, it looks up the few tuples that the configuration allows. Otherwise it scans the table.
 */
public final class FilteredListing implements NatTable.Listing {
    /** A listener with more ports is scanned. */
    private static final int PORTS_MAX = 1024;

    private static final int LOOKUPS_MAX = 1 << 16;
    private static final int LOOKUPS_AT_ONCE = 256;

    private final NatContext context;
    private final ConnectionFilter filter;
    private final boolean byRequest;
    private final LinkedHashSet<Tuple> lookups = new LinkedHashSet<>();

    /** The listeners whose connections the lookups find. */
    private final Set<Integer> lookedUp = new HashSet<>();

    private final NatTable.@Nullable Listing scan;

    public FilteredListing(NatContext context, ConnectionFilter filter) throws DatapathException {
        this.context = context;
        this.filter = filter;
        byRequest = filter.clientPort() != 0
                && filter.client().filter(FilteredListing::isAddress).isPresent();
        boolean exact =
                byRequest || (filter.sourcePort() != 0 && !filter.sources().isEmpty());
        boolean scans = false;
        for (ServedListener listener : context.scope().listeners()) {
            if (filter.matchesListener(listener.id())) {
                scans |= !exact || !addLookups(listener);
            }
        }
        // The kernel skips the connections of other members at little cost.
        boolean oneMember = filter.members().size() == 1;
        scan = scans
                ? context.table()
                        .list(oneMember ? filter.members().first() : 0, oneMember ? (int) ConntrackMark.MEMBER : 0)
                : null;
    }

    private static boolean isAddress(Cidr prefix) {
        return prefix.length() == Byte.SIZE * prefix.network().bytes().length;
    }

    /** Returns false if the listener allows too many tuples. */
    private boolean addLookups(ServedListener listener) {
        PortRange ports = listener.traffic().ports();
        if (ports.last() - ports.first() >= PORTS_MAX) {
            return false;
        }
        if (byRequest) {
            IpAddress client = filter.client().orElseThrow().network();
            addTuples(listener, listener.vip(), ports, client, filter.clientPort());
        } else {
            for (ServedMember member : context.scope().membersOf(listener)) {
                int port = listener.memberPort(member);
                for (IpAddress source : filter.matchesMember(member.id()) ? filter.sources() : Set.<IpAddress>of()) {
                    addTuples(
                            listener,
                            member.address(),
                            port == 0 ? ports : new PortRange(port, port),
                            source,
                            filter.sourcePort());
                }
            }
        }
        return lookups.size() < LOOKUPS_MAX && lookedUp.add(listener.id());
    }

    private void addTuples(ServedListener listener, IpAddress server, PortRange ports, IpAddress peer, int peerPort) {
        Protocol protocol = listener.traffic().transport().orElseThrow();
        for (int port = ports.first();
                port <= ports.last() && server.family() == peer.family() && lookups.size() < LOOKUPS_MAX;
                port++) {
            var fromServer = new Tuple(server, peer, protocol.number(), port, peerPort);
            lookups.add(byRequest ? fromServer.reversed() : fromServer);
        }
    }

    @Override
    public boolean isDone() {
        return lookups.isEmpty() && (scan == null || scan.isDone());
    }

    @Override
    public List<ClientSide> next() throws DatapathException {
        if (lookups.isEmpty()) {
            return scan == null ? List.of() : matching(scan.next(), false);
        }
        List<Tuple> tuples = new ArrayList<>();
        while (tuples.size() < LOOKUPS_AT_ONCE && !lookups.isEmpty()) {
            tuples.add(lookups.removeFirst());
        }
        return matching(
                byRequest
                        ? context.table().clientSides(tuples).stream()
                                .flatMap(Optional::stream)
                                .toList()
                        : context.table().byReply(tuples).stream()
                                .flatMap(Optional::stream)
                                .map(NatConnection::client)
                                .toList(),
                true);
    }

    private List<ClientSide> matching(List<ClientSide> clients, boolean fromLookup) {
        List<ClientSide> found = new ArrayList<>();
        for (ClientSide client : clients) {
            Tuple request = client.request();
            if (client.member() != 0
                    && filter.matchesMember(client.member())
                    && filter.matchesClient(request.source(), request.sourcePort())) {
                int listener = context.scope().listenerId(request);
                if (listener != 0 && filter.matchesListener(listener) && lookedUp.contains(listener) == fromLookup) {
                    found.add(client);
                }
            }
        }
        return found;
    }

    @Override
    public void close() {
        if (scan != null) {
            scan.close();
        }
    }
}
