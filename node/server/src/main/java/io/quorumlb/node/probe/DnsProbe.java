package io.quorumlb.node.probe;

import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.health.state.ProbeTarget;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.PortUnreachableException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** One DNS query and the evaluation of its response. */
final class DnsProbe {
    /** A query without EDNS allows 512 bytes, but some servers send more. */
    private static final int DATAGRAM_BYTES_MAX = 4096;

    private final MonitorCheck.Dns check;
    private final Deadline deadline;
    private final Message query;

    /** Creates a recursive query with the given ID, 0..65535. */
    DnsProbe(MonitorCheck.Dns check, int id, Deadline deadline) throws IOException {
        this.check = check;
        this.deadline = deadline;
        this.query = new Message(id);
        query.getHeader().setFlag(Flags.RD);
        query.addRecord(
                Record.newRecord(
                        Name.fromString(check.question().name(), Name.root),
                        Type.value(check.question().type()),
                        DClass.IN),
                Section.QUESTION);
    }

    /** Queries over UDP; empty if the response is truncated. */
    Optional<ProbeResult> overUdp(ProbeTarget target) throws IOException {
        byte[] request = query.toWire();
        byte[] bytes = new byte[DATAGRAM_BYTES_MAX];
        var datagram = new DatagramPacket(bytes, bytes.length);
        try (DatagramSocket socket = UdpProbe.open(target)) {
            UdpProbe.send(socket, target, request);
            socket.setSoTimeout(deadline.remainingMillis());
            socket.receive(datagram);
        } catch (SocketTimeoutException _) {
            return Optional.of(Prober.silent(
                    "no response within %d ms".formatted(deadline.limit().toMillis())));
        } catch (LocalSendException | PortUnreachableException e) {
            throw e;
        } catch (IOException e) {
            return Optional.of(Prober.silent(Prober.reason(e)));
        }
        Message response = parse(Arrays.copyOf(bytes, datagram.getLength()));
        return response.getHeader().getFlag(Flags.TC) ? Optional.empty() : Optional.of(evaluate(response));
    }

    /** Queries over TCP, where a length precedes each message (RFC 1035, 4.2.2). */
    ProbeResult overTcp(ProbeStream stream) throws IOException {
        byte[] request = query.toWire();
        stream.write(ByteBuffer.allocate(Short.BYTES + request.length)
                .putShort((short) request.length)
                .put(request)
                .array());
        int length = ByteBuffer.wrap(read(stream, Short.BYTES)).getChar();
        return evaluate(parse(read(stream, length)));
    }

    private static byte[] read(ProbeStream stream, int count) throws IOException {
        ByteBuffer all = ByteBuffer.allocate(count);
        while (all.hasRemaining()) {
            byte[] part = new byte[Math.min(all.remaining(), DATAGRAM_BYTES_MAX)];
            int length = stream.read(part);
            if (length < 0) {
                throw new ProbeFailure("closed without a complete response");
            }
            all.put(part, 0, length);
        }
        return all.array();
    }

    private Message parse(byte[] bytes) throws ProbeFailure {
        try {
            var response = new Message(bytes);
            if (response.getHeader().getFlag(Flags.QR)
                    && response.getHeader().getID() == query.getHeader().getID()) {
                return response;
            }
        } catch (IOException | RuntimeException _) {
            // dnsjava rejects some malformed records with unchecked exceptions.
        }
        throw new ProbeFailure("not a DNS response to the query");
    }

    private ProbeResult evaluate(Message response) {
        String code = Rcode.string(response.getRcode());
        if (response.getRcode() != Rcode.NOERROR) {
            return Prober.failed("%s for %s".formatted(code, check.question().name()))
                    .withResponse(code);
        }
        List<Record> answers = response.getSection(Section.ANSWER).stream()
                .filter(answer -> answer.getType() == query.getQuestion().getType())
                .toList();
        if (answers.isEmpty()) {
            return Prober.failed("no %s record for %s"
                            .formatted(check.question().type(), check.question().name()))
                    .withResponse(code);
        }
        if (check.expect().isEmpty() || answers.stream().anyMatch(this::matches)) {
            return new ProbeResult(true, code).withLatency(deadline.elapsedMillis());
        }
        // Sorted, because servers rotate their answers and every new detail is gossiped.
        return Prober.failed("'%s' is not among the answers: %s"
                        .formatted(
                                check.expect(),
                                answers.stream()
                                        .map(Record::rdataToString)
                                        .sorted()
                                        .collect(Collectors.joining(", "))))
                .withResponse(code);
    }

    private boolean matches(Record answer) {
        return check.question().family().isPresent()
                ? Arrays.equals(
                        answer.rdataToWireCanonical(),
                        IpAddress.parse(check.expect()).bytes())
                : answer.rdataToString()
                        .toLowerCase(Locale.ROOT)
                        .contains(check.expect().toLowerCase(Locale.ROOT));
    }
}
