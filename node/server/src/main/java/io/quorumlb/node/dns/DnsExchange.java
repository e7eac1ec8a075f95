package io.quorumlb.node.dns;

import io.quorumlb.maglev.MemberKey;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;

/** One query to one server, within one timeout. Blocks. */
final class DnsExchange {
    /** Fits the minimum IPv6 MTU, so responses are not fragmented. */
    static final int UDP_BYTES_MAX = 1232;

    /** Some servers ignore the size that a query announces. */
    private static final int RECEIVE_BYTES_MAX = 4096;

    private final InetSocketAddress server;
    private final long deadlineNanos;

    DnsExchange(MemberKey server, Duration timeout) throws IOException {
        this.server =
                new InetSocketAddress(InetAddress.getByAddress(server.address().bytes()), server.port());
        this.deadlineNanos = System.nanoTime() + timeout.toNanos();
    }

    /** Queries from a new port. The response may be truncated, and have any response code. */
    Message overUdp(Name name, int type) throws IOException {
        Message query = newQuery(name, type);
        query.addRecord(new OPTRecord(UDP_BYTES_MAX, 0, 0), Section.ADDITIONAL);
        Message response = overUdp(query);
        // A server that predates EDNS responds with one of these codes (RFC 2671, section 5.3).
        boolean withoutEdns = switch (response.getRcode()) {
            case Rcode.FORMERR -> true;
            case Rcode.NOTIMP, Rcode.SERVFAIL -> response.getOPT() == null;
            default -> false;
        };
        return withoutEdns ? overUdp(newQuery(name, type)) : response;
    }

    private static Message newQuery(Name name, int type) {
        return Message.newQuery(Record.newRecord(name, type, DClass.IN));
    }

    private Message overUdp(Message query) throws IOException {
        try (var socket = new DatagramSocket()) {
            socket.connect(server);
            byte[] bytes = query.toWire();
            socket.send(new DatagramPacket(bytes, bytes.length));
            byte[] buffer = new byte[RECEIVE_BYTES_MAX];
            while (true) {
                var packet = new DatagramPacket(buffer, buffer.length);
                socket.setSoTimeout(remainingMillis());
                socket.receive(packet);
                Message response = parse(Arrays.copyOf(buffer, packet.getLength()));
                if (matches(query, response)) {
                    return response;
                }
            }
        }
    }

    /** Queries over a new connection. The response may have any response code. */
    Message overTcp(Name name, int type) throws IOException {
        Message query = newQuery(name, type);
        try (var socket = new Socket()) {
            socket.connect(server, remainingMillis());
            byte[] bytes = query.toWire();
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(Short.BYTES + bytes.length)
                            .putShort((short) bytes.length)
                            .put(bytes)
                            .array());
            Message response = parse(
                    read(socket, ByteBuffer.wrap(read(socket, Short.BYTES)).getChar()));
            if (!matches(query, response) || response.getHeader().getFlag(Flags.TC)) {
                throw new IOException("mismatched or truncated response");
            }
            return response;
        }
    }

    /** The deadline covers all reads, so a server cannot extend it by sending slowly. */
    private byte[] read(Socket socket, int length) throws IOException {
        byte[] bytes = new byte[length];
        int filled = 0;
        while (filled < length) {
            socket.setSoTimeout(remainingMillis());
            int count = socket.getInputStream().read(bytes, filled, length - filled);
            if (count < 0) {
                throw new IOException("connection closed");
            }
            filled += count;
        }
        return bytes;
    }

    private static Message parse(byte[] bytes) throws IOException {
        try {
            return new Message(bytes);
        } catch (IOException | IllegalArgumentException e) {
            throw new IOException("malformed response", e);
        }
    }

    /** Some servers omit the question when they reject a query. */
    private static boolean matches(Message query, Message response) {
        boolean rejected = response.getQuestion() == null
                && response.getRcode() != Rcode.NOERROR
                && response.getRcode() != Rcode.NXDOMAIN;
        return response.getHeader().getFlag(Flags.QR)
                && response.getHeader().getID() == query.getHeader().getID()
                && (rejected || query.getQuestion().equals(response.getQuestion()));
    }

    private int remainingMillis() throws SocketTimeoutException {
        long millis = Duration.ofNanos(deadlineNanos - System.nanoTime()).toMillis();
        if (millis <= 0) {
            throw new SocketTimeoutException();
        }
        return (int) millis;
    }

    /** Returns a short description of a failed exchange. */
    static String describe(IOException error) {
        return switch (error) {
            case SocketTimeoutException _ -> "no response";
            case PortUnreachableException _ -> "port unreachable";
            default -> String.valueOf(error.getMessage());
        };
    }
}
