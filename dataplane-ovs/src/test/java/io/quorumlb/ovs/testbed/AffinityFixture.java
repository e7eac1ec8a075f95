package io.quorumlb.ovs.testbed;

import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Three nodes with a source NAT pool that hashes the client address, and a far client that has many addresses. */
public final class AffinityFixture {
    /** The port of the TCP listener and of the members. */
    public static final int PORT = 8080;

    /** The packet mark needs no datapath flow per client, but only the kernel datapath has it. */
    public static final SlotFunction SLOT_FUNCTION =
            PrivateSwitch.onKernel() ? SlotFunction.PACKET_MARK : SlotFunction.MULTIPATH;

    private static final Pattern MISSES = Pattern.compile("missed:(\\d+)");
    private static final Pattern FLOWS = Pattern.compile("flows: (\\d+)");

    private AffinityFixture() {}

    /** Starts the servers, and gives the far client its addresses. */
    public static void prepare(FlatNetwork network) {
        network.members().forEach(member -> member.serve(PORT));
        for (IpFamily family : IpFamily.values()) {
            String prefix = client(family, 0) + (family == IpFamily.IPV4 ? "/16" : "/112");
            network.farClient().namespace().ip("route", "add", "local", prefix, "dev", "lo");
            network.router()
                    .namespace()
                    .ip(
                            "route",
                            "add",
                            prefix,
                            "via",
                            FlatFixture.farClient(family).toString());
        }
    }

    /** Returns one of the far client's 65,536 further addresses. */
    public static IpAddress client(IpFamily family, int number) {
        return IpAddress.parse(
                family == IpFamily.IPV4
                        ? "198.18.%d.%d".formatted(number >> Byte.SIZE, number & 0xff)
                        : "fd00:18::%x".formatted(number));
    }

    /** Returns a node's intent, with a TCP listener on {@link #PORT} and a UDP listener on the given port. */
    public static SwitchIntent intent(int node, IpAddress vip, int udpPort, ServedPool pool) {
        List<Traffic> traffic = List.of(Traffic.port(Protocol.TCP, PORT), Traffic.port(Protocol.UDP, udpPort));
        List<ServedListener> listeners = IntStream.range(0, traffic.size())
                .mapToObj(index -> new ServedListener(
                                index + 1,
                                pool.id(),
                                vip,
                                traffic.get(index),
                                HashFields.SOURCE_ADDRESS,
                                new EmptyPolicy.Drop(),
                                Optional.empty(),
                                false)
                        .with(Forwarding.SOURCE_NAT))
                .toList();
        return TrackingFixture.intent(node, listeners, List.of(pool)).withSlotFunction(SLOT_FUNCTION);
    }

    /** Returns the number of packets for which a node's datapath had no flow. */
    public static long upcalls(FlatNode node) {
        return datapathCounter(node, MISSES);
    }

    /** Returns the number of flows in a node's datapath. */
    public static long megaflows(FlatNode node) {
        return datapathCounter(node, FLOWS);
    }

    private static long datapathCounter(FlatNode node, Pattern counter) {
        return counter.matcher(node.ovs().appctl("dpctl/show"))
                .results()
                .mapToLong(found -> Long.parseLong(found.group(1)))
                .findFirst()
                .orElseThrow();
    }
}
