package io.quorumlb.ovs.sourcenat.reset;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.OPENED_HERE;

import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.openflow.IncomingFrame;
import io.quorumlb.ovs.openflow.OutgoingFrame;
import io.quorumlb.ovs.openflow.PacketInResponse;
import io.quorumlb.ovs.packet.TcpHeader;
import io.quorumlb.ovs.pipeline.fragment.FragmentFlows;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.sourcenat.ShortZoneFlows;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.context.NatScope;
import io.quorumlb.ovs.sourcenat.copy.Announcer;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.sourcenat.reset.Ending.End;
import io.quorumlb.ovs.sourcenat.reset.Ending.Phase;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.EntryPackets;
import io.quorumlb.ovs.sourcenat.table.Fins;
import io.quorumlb.ovs.sourcenat.table.Hop;
import io.quorumlb.ovs.sourcenat.table.NatConnection;
import io.quorumlb.ovs.sourcenat.table.ReportedPacket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Ends connections so that both ends of a TCP connection learn it at once. An end accepts only a reset with the exact
 * sequence number, which no switch knows. A probe therefore provokes an ACK, and the node that gets it sends the resets.
 *
 * <p>Every node probes its own entries, because the node that has carried an idle connection may be gone.
 */
public final class Resets {
    /** Linux responds to two such probes per second at most. */
    private static final long PROBE_INTERVAL = TimeUnit.MILLISECONDS.toNanos(700);

    /** Limits the probed connections to 4,000 per second, so that the responses pass their meter. */
    private static final long NANOS_PER_CONNECTION = 250_000;

    /** Both ends of an operator's reset respond through the meter of unknown packets, which passes 2,000 per second. */
    private static final long NANOS_PER_OPERATOR_RESET = 1_250_000;

    private static final int ENDINGS_MAX = 1 << 15;
    private static final int FORMER_MEMBERS_MAX = 1 << 14;

    private final NatContext context;
    private final Announcer.Sink peers;

    /** Invariant: the earliest is first, because all wait equally long. */
    private final ArrayDeque<Ending> endings = new ArrayDeque<>();

    /** The endings whose entries are deleted, by request and by reply. */
    private final Map<Tuple, Ending> deleted = new HashMap<>();

    /** The hops to members that the rules may no longer have. */
    private final LinkedHashMap<Integer, Hop> formerMembers = new LinkedHashMap<>();

    private final Reminders reminders;
    private final List<PacketInResponse> output = new ArrayList<>();
    private long resumeAt;

    public Resets(NatContext context, Announcer.Sink peers) {
        this.context = context;
        this.peers = peers;
        reminders = new Reminders(context, this::hop);
        resumeAt = context.now();
    }

    void remember(int member, NatScope former) {
        former.toMember(member).ifPresent(hop -> formerMembers.putLast(member, hop));
        if (formerMembers.size() > FORMER_MEMBERS_MAX) {
            formerMembers.pollFirstEntry();
        }
    }

    boolean hasRoom() {
        return endings.size() < ENDINGS_MAX / 2 && context.now() - resumeAt >= 0;
    }

    public boolean isIdle() {
        return endings.isEmpty();
    }

    /** Returns true during the first reminders of an ended connection. */
    public boolean repeatsSoon() {
        return reminders.hasRecent();
    }

    /** See {@link Reminders#takeOver}. */
    public void onPeerReturned() {
        endings.forEach(Ending::takeOver);
        reminders.takeOver();
    }

    /** Ends listed connections. */
    void end(List<ClientSide> clients) throws DatapathException {
        List<Optional<NatConnection>> connections = context.table().complete(clients);
        List<ClientSide> deletions = new ArrayList<>();
        for (int index = 0; index < clients.size(); index++) {
            ClientSide client = clients.get(index);
            Optional<NatConnection> connection = connections.get(index);
            if (connection.isEmpty() || !client.isTcp() || !client.established()) {
                deletions.add(client);
                continue;
            }
            var ending = new Ending(connection.get());
            if (context.scope().listener(client.request()).isPresent()
                    && !context.scope().keeps(client)) {
                // The client's ACK then passes the release meter, which unknown clients' packets do not use.
                probe(ending, End.CLIENT, TcpHeader.SYN | TcpHeader.ACK);
            } else {
                deletions.add(client);
                probeBoth(ending);
            }
            schedule(ending);
        }
        context.table().delete(deletions);
        resumeAt = context.now() + clients.size() * NANOS_PER_CONNECTION;
    }

    /**
     * Ends connections whose flows stay. Only the node that gets the member's ACK probes at once. Another node's probe could
     * arrive while the entries still pass the ACK, and the ends would then ignore the next one.
     */
    void endByOperator(List<NatConnection> connections) throws DatapathException {
        context.table().delete(connections.stream().map(NatConnection::client).toList());
        long pause = 0;
        for (NatConnection connection : connections) {
            pause += connection.client().isTcp() ? NANOS_PER_OPERATOR_RESET : NANOS_PER_CONNECTION;
            if (connection.client().isTcp()) {
                var ending = new Ending(connection);
                if (context.scope().respondsFor(connection.reply().destination())) {
                    probeBoth(ending);
                } else {
                    index(ending);
                }
                schedule(ending);
            }
        }
        resumeAt = context.now() + pause;
    }

    /** Handles the requests of connections whose member has no flow. */
    public void release(List<ReportedPacket> packets) throws DatapathException {
        List<ClientSide> clients = packets.stream()
                .map(packet -> packet.clientSide(packet.tuple(), 0))
                .toList();
        List<Optional<NatConnection>> connections = context.table().complete(clients);
        // An earlier packet may have replaced the connection already. A closed one is the predecessor of a handshake.
        List<Optional<ClientSide>> current = context.table()
                .clientSides(clients.stream().map(ClientSide::request).toList());
        List<ClientSide> deletions = new ArrayList<>();
        for (int index = 0; index < packets.size(); index++) {
            ReportedPacket packet = packets.get(index);
            ClientSide client = clients.get(index);
            boolean replaced = current.get(index)
                    .filter(found ->
                            !found.state().isClosed() && !found.translated().equals(client.translated()))
                    .isPresent();
            if (!replaced) {
                deletions.add(client);
            }
            if (!client.isTcp() || packet.tcp().has(TcpHeader.SYN)) {
                output.addAll(deleteShortLived(client));
                output.add(reopen(packet, client.request()));
            } else if (!replaced) {
                connections
                        .get(index)
                        .filter(_ -> !deleted.containsKey(client.request()))
                        .ifPresent(this::onReleased);
                reset(packet, client.request());
            }
        }
        context.table().delete(deletions);
    }

    private void onReleased(NatConnection connection) {
        ClientSide client = connection.client();
        if (client.state().isCopied() && client.member() != 0) {
            // This spares the peers their further probes.
            peers.add(
                    context.scope().copy(connection.with(client.with(Fins.BOTH)), true), false, client.is(OPENED_HERE));
        }
        if (endings.size() < ENDINGS_MAX) {
            var ending = new Ending(connection);
            index(ending);
            schedule(ending);
        }
    }

    /** The table does not have the entries of the short zones, and each datagram would renew them. */
    private List<PacketInResponse> deleteShortLived(ClientSide client) {
        SwitchIntent intent = context.scope().rules().intent();
        if (intent.datapath() != DatapathType.SYSTEM || !ShortZoneFlows.mayHold(client.request())) {
            return List.of();
        }
        return Stream.concat(
                        EntryPackets.delete(intent.zones().shortClientSide(), client.request()).stream(),
                        EntryPackets.delete(intent.zones().shortMemberSide(), client.translated()).stream())
                .toList();
    }

    /** Returns the packet as the client has sent it. Its falling TTL ends the cycle if the entry survives. */
    private static PacketInResponse reopen(ReportedPacket packet, Tuple request) {
        IncomingFrame frame = packet.frame();
        Protocol transport = request.protocol() == Tuple.TCP ? Protocol.TCP : Protocol.UDP;
        return new PacketInResponse.Reinject(
                frame.port(),
                new OutgoingFrame(
                        frame.frame(),
                        List.of(
                                Headers.setDestination(request.destination()),
                                new Action.SetField(Headers.destinationPort(transport), request.destinationPort()),
                                new Action.SetField(Headers.sourcePort(transport), request.sourcePort()),
                                // A packet-out does not pass the nftables rule.
                                new Action.SetField(Field.PKT_MARK, frame.register(Field.PKT_MARK)),
                                FragmentFlows.restoreFlag(frame::register),
                                new Action.DecTtl(),
                                new Action.Resubmit(PipelineTable.INGRESS.id()))));
    }

    /** Returns true if an untranslated packet belongs to a connection that this node has just ended. */
    boolean hasEnded(Tuple tuple) {
        return deleted.containsKey(tuple);
    }

    /**
     * Returns true for an open copy of a connection whose entries this node has deleted. Its sender has yet to end it, and
     * may then delete it without a report. The stored copy would stay, and capture the replies of its port's next connection.
     */
    public boolean hasEnded(NatCopy copy) {
        return !copy.isClosed()
                && findDeleted(copy.reply())
                        .map(ending -> ending.connection().client())
                        .filter(client -> client.request().equals(copy.request()) && client.stamp() == copy.stamp())
                        .isPresent();
    }

    private Optional<Ending> findDeleted(Tuple tuple) {
        Ending recent = deleted.get(tuple);
        return recent != null ? Optional.of(recent) : reminders.find(tuple);
    }

    /**
     * Resets a packet's sender and, if it is known, the other end. That one expects the packet's own sequence number,
     * unless earlier data is missing.
     *
     * @param tuple the packet's addresses and ports as it has arrived
     */
    void reset(ReportedPacket packet, Tuple tuple) {
        TcpHeader tcp = packet.tcp();
        Ending ending = findDeleted(tuple).orElse(null);
        boolean fromMember = ending == null
                ? context.scope().sources().contains(tuple.destination())
                : tuple.equals(ending.connection().reply());
        if (tcp.has(TcpHeader.ACK) && !tcp.has(TcpHeader.RST)) {
            output.add(packet.back().reset(tuple.reversed(), tcp.acknowledgement()));
            if (!fromMember && (ending == null || ending.isSilent(End.CLIENT))) {
                context.countReset();
            }
        }
        if (ending == null || tcp.has(TcpHeader.SYN)) {
            return;
        }
        End sender = fromMember ? End.MEMBER : End.CLIENT;
        End other = fromMember ? End.CLIENT : End.MEMBER;
        if (ending.isSilent(other)) {
            ending.expect(other, tcp.sequence());
            hop(ending, other)
                    .ifPresent(hop -> output.add(hop.reset(ending.sentBy(other).reversed(), tcp.sequence())));
        }
        if (tcp.has(TcpHeader.ACK) && !tcp.has(TcpHeader.RST)) {
            ending.expect(sender, tcp.acknowledgement());
        }
        ending.onReset(sender);
    }

    /** Sends a member's reset, which the switch has translated and withheld, to its client. */
    void passOn(ReportedPacket reset) {
        ClientSide client = reset.clientSide(reset.original(), 0);
        output.add(context.scope()
                .toClient(client)
                .reset(reset.tuple(), reset.tcp().sequence()));
    }

    /** Sends the probes that are due, and the resets so far. */
    public void step() throws DatapathException {
        List<Ending> undeleted = new ArrayList<>();
        long now = context.now();
        while (!endings.isEmpty() && endings.getFirst().isDue(now)) {
            Ending ending = endings.remove();
            switch (ending.phase()) {
                case RELEASING -> undeleted.add(ending);
                case DELETED -> repeat(ending);
                case REPEATED -> {
                    deleted.remove(ending.connection().client().request(), ending);
                    deleted.remove(ending.connection().reply(), ending);
                    reminders.add(ending);
                }
                case REMINDING -> throw new AssertionError(ending.connection());
            }
        }
        if (!undeleted.isEmpty()) {
            deleteSilent(undeleted);
        }
        output.addAll(reminders.takeDue());
        List<PacketInResponse> requests = List.copyOf(output);
        output.clear();
        context.bridge().execute(requests);
    }

    /**
     * A connection that is closed or gone has been reset, here or by a peer. That node has freed its source port, so a
     * closed entry would capture the replies of the port's next connection.
     */
    private void deleteSilent(List<Ending> due) throws DatapathException {
        Iterator<Optional<NatConnection>> found = context.table()
                .byRequest(due.stream()
                        .map(ending -> ending.connection().client().request())
                        .toList())
                .iterator();
        List<ClientSide> deletions = new ArrayList<>();
        for (Ending ending : due) {
            found.next()
                    .filter(ending.connection()::hasTuplesOf)
                    .map(NatConnection::client)
                    .ifPresent(client -> {
                        deletions.add(client);
                        if (!client.state().isClosed()) {
                            probeBoth(ending);
                            schedule(ending);
                        } else {
                            reminders.add(ending);
                        }
                    });
        }
        context.table().delete(deletions);
    }

    private void probeBoth(Ending ending) {
        index(ending);
        probe(ending, End.CLIENT, TcpHeader.SYN | TcpHeader.ACK);
        probe(ending, End.MEMBER, TcpHeader.SYN);
    }

    private void repeat(Ending ending) {
        for (End end : End.values()) {
            if (ending.isSilent(end)) {
                probe(ending, end, TcpHeader.ACK);
            }
        }
        ending.advance(Phase.REPEATED);
        schedule(ending);
    }

    private void probe(Ending ending, End end, int flags) {
        hop(ending, end)
                .ifPresent(hop -> output.add(hop.probe(ending.sentBy(end).reversed(), flags)));
    }

    private Optional<Hop> hop(Ending ending, End end) {
        ClientSide client = ending.connection().client();
        return end == End.CLIENT
                ? Optional.of(context.scope().toClient(client))
                : context.scope()
                        .toMember(client.member())
                        .or(() -> Optional.ofNullable(formerMembers.get(client.member())));
    }

    private void index(Ending ending) {
        ending.advance(Phase.DELETED);
        deleted.put(ending.connection().client().request(), ending);
        deleted.put(ending.connection().reply(), ending);
    }

    private void schedule(Ending ending) {
        ending.waitUntil(context.now() + PROBE_INTERVAL);
        endings.add(ending);
    }
}
