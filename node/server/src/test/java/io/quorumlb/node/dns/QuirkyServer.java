package io.quorumlb.node.dns;

import io.quorumlb.maglev.MemberKey;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.xbill.DNS.Message;

/** A DNS server on loopback for the behaviour that dnsmasq cannot show. A function maps each query to its response. */
final class QuirkyServer implements AutoCloseable {
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    private final DatagramSocket udp;
    private final ServerSocket tcp;

    private QuirkyServer(DatagramSocket udp, ServerSocket tcp) {
        this.udp = udp;
        this.tcp = tcp;
    }

    /** Starts a server. Without a function for TCP, it closes each connection. */
    static QuirkyServer start(UnaryOperator<Message> overUdp, Optional<UnaryOperator<Message>> overTcp)
            throws IOException {
        while (true) {
            var tcp = new ServerSocket(0, 0, LOOPBACK);
            try {
                var server = new QuirkyServer(new DatagramSocket(tcp.getLocalPort(), LOOPBACK), tcp);
                Thread.startVirtualThread(() -> server.serveUdp(overUdp));
                Thread.startVirtualThread(() -> server.serveTcp(overTcp));
                return server;
            } catch (BindException _) {
                tcp.close();
            }
        }
    }

    MemberKey address() {
        return MemberKey.parse("127.0.0.1:" + tcp.getLocalPort());
    }

    private void serveUdp(UnaryOperator<Message> respond) {
        try {
            while (true) {
                var packet = new DatagramPacket(new byte[512], 512);
                udp.receive(packet);
                packet.setData(respond.apply(new Message(Arrays.copyOf(packet.getData(), packet.getLength())))
                        .toWire());
                udp.send(packet);
            }
        } catch (IOException _) {
            // The server was closed.
        }
    }

    private void serveTcp(Optional<UnaryOperator<Message>> respond) {
        try {
            while (true) {
                try (Socket socket = tcp.accept()) {
                    var in = new DataInputStream(socket.getInputStream());
                    var query = new Message(in.readNBytes(in.readUnsignedShort()));
                    if (respond.isPresent()) {
                        byte[] response = respond.get().apply(query).toWire();
                        var out = new DataOutputStream(socket.getOutputStream());
                        out.writeShort(response.length);
                        out.write(response);
                    }
                }
            }
        } catch (IOException _) {
            // The server was closed.
        }
    }

    @Override
    public void close() throws IOException {
        udp.close();
        tcp.close();
    }
}
