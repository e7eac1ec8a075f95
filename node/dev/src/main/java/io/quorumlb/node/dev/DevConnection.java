package io.quorumlb.node.dev;

import static io.quorumlb.ovs.packet.TcpHeader.ACK;
import static io.quorumlb.ovs.packet.TcpHeader.FIN;
import static io.quorumlb.ovs.packet.TcpHeader.RST;
import static io.quorumlb.ovs.packet.TcpHeader.SYN;

import io.quorumlb.net.MacAddress;
import io.quorumlb.node.dev.DevLinks.Egress;
import io.quorumlb.node.dev.DevLinks.Ingress;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.packet.TcpHeader;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.simulated.ovs.Packet;
import java.util.Optional;
import java.util.function.IntPredicate;

/** Both ends of one simulated TCP connection or UDP flow. Its packets pass through the flows of the simulated switches. */
final class DevConnection {
    /** The exchanges without a response after which the client gives up. */
    private static final int FAILURES_MAX = 3;

    private static final int CLIENT_SEQUENCE = 1_000;
    private static final int MEMBER_SEQUENCE = 2_000;

    private final Tuple request;
    private final IntPredicate memberResponds;
    private Optional<Egress> atMember = Optional.empty();
    private int memberId;
    private int failures;
    private boolean ended;

    /**
     * Creates a connection that has sent nothing.
     *
     * @param memberResponds takes a member ID
     */
    DevConnection(Tuple request, IntPredicate memberResponds) {
        this.request = request;
        this.memberResponds = memberResponds;
    }

    boolean hasEnded() {
        return ended;
    }

    /** Sends the handshake. The connection ends if it fails. */
    void open(DevLinks links) {
        atMember = request(links, SYN, Burst.SINGLE);
        memberId = atMember.stream()
                .flatMap(egress -> egress.path().stream())
                .filter(flow -> flow.table() == PipelineTable.MEMBER.id())
                .flatMap(flow -> flow.match().term(Field.REG2).stream())
                .mapToInt(term -> (int) term.value())
                .findFirst()
                .orElse(0);
        ended = memberId == 0 || !reply(links, SYN | ACK, Burst.SINGLE);
        if (!ended) {
            var _ = request(links, ACK, Burst.SINGLE);
        }
    }

    /** Sends data in both directions. */
    void exchange(DevLinks links, Burst requests, Burst replies) {
        Optional<Egress> arrived = request(links, ACK, requests).filter(this::reachesSocket);
        atMember = arrived.or(() -> atMember);
        failures = arrived.isPresent() && reply(links, ACK, replies) ? 0 : failures + 1;
        if (failures == FAILURES_MAX) {
            end(links, RST);
        }
    }

    /** Closes both directions. */
    void close(DevLinks links) {
        end(links, FIN | ACK);
    }

    private void end(DevLinks links, int flags) {
        ended = true;
        if (isTcp()
                && request(links, flags, Burst.SINGLE).isPresent()
                && flags != RST
                && reply(links, flags, Burst.SINGLE)) {
            var _ = request(links, ACK, Burst.SINGLE);
        }
    }

    /** Handles a controller's packet, if it is for one of the ends: a reset ends the connection, and a probe gets an ACK. */
    void receive(DevLinks links, Packet packet) {
        Tuple tuple = packet.tuple();
        boolean forClient = tuple.equals(request.reversed());
        if (!forClient
                && atMember.filter(egress -> egress.packet().tuple().equals(tuple))
                        .isEmpty()) {
            return;
        }
        if (packet.tcpHeader().has(RST)) {
            ended = true;
        } else if (forClient) {
            var _ = request(links, ACK, Burst.SINGLE);
        } else {
            var _ = reply(links, ACK, Burst.SINGLE);
        }
    }

    private boolean reachesSocket(Egress egress) {
        return !isTcp()
                || atMember.filter(first ->
                                first.packet().tuple().equals(egress.packet().tuple()))
                        .isPresent();
    }

    private Optional<Egress> request(DevLinks links, int flags, Burst burst) {
        var header = new TcpHeader(CLIENT_SEQUENCE, MEMBER_SEQUENCE, flags);
        return links.toVip(request.destination(), request.hashCode())
                .flatMap(ingress -> send(links, ingress, DevNetwork.ROUTER, request, header, burst));
    }

    /** Returns true if the member's packet reaches the client. */
    private boolean reply(DevLinks links, int flags, Burst burst) {
        if (atMember.isEmpty() || !memberResponds.test(memberId)) {
            return false;
        }
        Packet received = atMember.get().packet();
        if (received.destination().equals(request.destination())) {
            // Direct server return.
            return true;
        }
        var header = new TcpHeader(MEMBER_SEQUENCE, CLIENT_SEQUENCE, flags);
        return links.replyTo(atMember.get())
                .flatMap(ingress -> send(
                        links,
                        ingress,
                        received.destinationMac(),
                        received.tuple().reversed(),
                        header,
                        burst))
                .isPresent();
    }

    private Optional<Egress> send(
            DevLinks links, Ingress ingress, MacAddress sender, Tuple tuple, TcpHeader header, Burst burst) {
        Packet ip = Packet.ip(
                ingress.port().number(),
                sender,
                ingress.port().mac(),
                tuple.source(),
                tuple.destination(),
                tuple.protocol());
        Packet packet = isTcp()
                ? ip.with(Field.TCP_SRC, tuple.sourcePort())
                        .with(Field.TCP_DST, tuple.destinationPort())
                        .with(header)
                : ip.with(Field.UDP_SRC, tuple.sourcePort()).with(Field.UDP_DST, tuple.destinationPort());
        return links.carry(ingress.host(), packet, burst).stream().findFirst();
    }

    private boolean isTcp() {
        return request.protocol() == Tuple.TCP;
    }
}
