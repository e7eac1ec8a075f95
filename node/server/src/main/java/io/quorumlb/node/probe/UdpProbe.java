package io.quorumlb.node.probe;

import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.monitor.MonitorCheck.Silence;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.health.state.ProbeTarget;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.SocketException;
import java.net.SocketTimeoutException;

/** Sends one datagram to a member from a dedicated port and checks the response. */
final class UdpProbe {
    /** Enough for a jumbo frame; expected bytes beyond this limit are not found. */
    private static final int RESPONSE_BYTES_MAX = 9216;

    private UdpProbe() {}

    /**
     * Runs one probe.
     *
     * @throws LocalSendException if the datagram cannot be sent
     * @throws IOException if the member's port or host is unreachable
     */
    static ProbeResult run(ProbeTarget target, MonitorCheck.Udp check, Deadline deadline) throws IOException {
        try (DatagramSocket socket = open(target)) {
            send(socket, target, check.payload().copy());
            return readResponse(socket, check, deadline);
        }
    }

    static DatagramSocket open(ProbeTarget target) throws IOException {
        try {
            return new DatagramSocket(TcpConnector.socketAddress(target.source(), 0));
        } catch (SocketException e) {
            throw new LocalSendException(target.source(), e);
        }
    }

    static void send(DatagramSocket socket, ProbeTarget target, byte[] payload) throws IOException {
        try {
            // A connected socket receives only from the member, and also gets its ICMP errors.
            socket.connect(TcpConnector.socketAddress(
                    target.socketAddress().address(), target.socketAddress().port()));
            socket.send(new DatagramPacket(payload, payload.length));
        } catch (IOException e) {
            throw new LocalSendException(target.source(), e);
        }
    }

    private static ProbeResult readResponse(DatagramSocket socket, MonitorCheck.Udp check, Deadline deadline)
            throws IOException {
        DatagramPacket response = new DatagramPacket(new byte[RESPONSE_BYTES_MAX], RESPONSE_BYTES_MAX);
        long limitMillis = deadline.limit().toMillis();
        try {
            socket.setSoTimeout(deadline.remainingMillis());
            socket.receive(response);
        } catch (SocketTimeoutException _) {
            return switch (check.silence()) {
                case Silence.FAILURE -> Prober.silent("no response within %d ms".formatted(limitMillis));
                case Silence.WEAKLY_UP ->
                    ProbeResult.weakSuccess("no response within %d ms counts as up".formatted(limitMillis));
            };
        }
        if (!check.expect().occurIn(response.getData(), response.getLength())) {
            return Prober.failed("the response of %d bytes lacks the expected content".formatted(response.getLength()))
                    .withResponse("other content");
        }
        return new ProbeResult(true, response.getLength() + " bytes").withLatency(deadline.elapsedMillis());
    }
}
