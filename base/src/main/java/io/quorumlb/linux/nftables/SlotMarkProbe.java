package io.quorumlb.linux.nftables;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.Poller;
import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.linux.network.NetworkInterfaces;
import io.quorumlb.linux.socket.PacketSocket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Measures the marks that this kernel's {@link SlotMarkRule} gives to packets. A packet-out would bypass the ingress
 * hook, so the frames cross the loopback interface, where a temporary copy of the rule also writes the mark into their
 * source MAC address. The network stack discards them, because they are addressed to another host.
 */
public final class SlotMarkProbe {
    private static final NftTable TABLE = new NftTable("quorumlb_fingerprint");
    private static final String LOOPBACK = "lo";
    private static final int SOURCE_AT = 6;
    private static final int ETHER_TYPE_AT = 12;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private SlotMarkProbe() {}

    /**
     * Returns the mark of each frame; 0 if the rule did not match.
     *
     * @param frames untagged IPv4 or IPv6 frames; their MAC addresses are ignored
     * @throws LinuxException if the kernel rejects the rule or a frame is lost
     */
    public static synchronized List<Integer> measure(List<byte[]> frames) throws LinuxException {
        byte[] destination = ByteBuffer.allocate(Netlink.MAC_BYTES)
                .putShort((short) PacketSocket.MARK_PROBE_PREFIX)
                .array();
        int register = SlotMarkRule.MARK_REGISTER;
        List<List<NftExpression>> rules = SlotMarkRule.rules(
                List.of(
                        NftExpression.loadPayload(NftExpression.LINK_HEADER, 0, destination.length, register),
                        NftExpression.require(register, destination)),
                List.of(
                        NftExpression.loadMeta(NftExpression.META_MARK, register),
                        NftExpression.storePayload(NftExpression.LINK_HEADER, SOURCE_AT, Integer.BYTES, register)));
        int loopback = NetworkInterfaces.index(LOOPBACK);
        TABLE.load(
                List.of(new NftChain("probes", new TreeSet<>(List.of(LOOPBACK)), 0, NftChain.ACCEPT, rules)),
                "loading an nftables jhash rule");
        try (var ipv4 = PacketSocket.open(loopback, PacketSocket.Kind.MARK_PROBE);
                var ipv6 = PacketSocket.open(loopback, PacketSocket.Kind.MARK_PROBE_V6)) {
            List<Integer> marks = new ArrayList<>(frames.size());
            for (byte[] frame : frames) {
                byte[] probe = ByteBuffer.wrap(frame.clone())
                        .put(destination)
                        .putInt(0)
                        .array();
                marks.add(exchange(frame[ETHER_TYPE_AT] == 0x08 ? ipv4 : ipv6, probe));
            }
            return marks;
        } finally {
            TABLE.remove();
        }
    }

    private static int exchange(PacketSocket socket, byte[] probe) throws LinuxException {
        socket.send(probe);
        Poller.await(List.of(socket), TIMEOUT);
        byte[] received = socket.read()
                .orElseThrow(() -> new LinuxException("receiving a probe frame on " + LOOPBACK, Errno.EAGAIN));
        return ByteBuffer.wrap(received).order(ByteOrder.nativeOrder()).getInt(SOURCE_AT);
    }
}
