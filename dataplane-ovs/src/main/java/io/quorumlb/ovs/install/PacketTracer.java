package io.quorumlb.ovs.install;

import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.ProbeNetwork;
import io.quorumlb.ovs.hash.SlotFormula;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.openflow.OpenFlowException;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.Registers;
import io.quorumlb.ovs.pipeline.trace.PacketPath;
import io.quorumlb.ovs.pipeline.trace.TraceReader;
import io.quorumlb.ovs.unixctl.UnixControl;
import io.quorumlb.ovs.unixctl.UnixControlException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Traces a client's packet through the switch with {@code ofproto/trace}. A trace cannot compute the datapath hash.
 * Where that hash selects the slot, the tracer sends a real packet, which returns with its slot and is not forwarded,
 * and then traces the remaining tables. A trace also bypasses nftables, so the tracer computes the packet mark,
 * and assumes that the client is within its connection rate.
 */
public final class PacketTracer {
    /** A trace stops at a group that needs the datapath hash. */
    private static final Pattern GROUP = Pattern.compile("(?m)^ *group:(\\d{1,9}|[1-3]\\d{9})\\s*$");

    /** Keeps the hash non-zero: the slot is its lowest bits, and 0 means "not computed yet". */
    private static final int HASHED = 1 << 30;

    private static final Pattern TUNNEL = Pattern.compile("(?m)^ *set_field:([0-9.]{7,15})->tun_dst\\s*$");

    private static final int CONNTRACK_PASSES_MAX = 12;

    private final OvsBridge bridge;

    /** Creates a tracer that opens its own connections to the bridge. */
    public PacketTracer(OvsBridge bridge) {
        this.bridge = bridge;
    }

    /**
     * Returns the path of a packet.
     *
     * @param intent the desired state; supplies the ingress port and its addresses
     * @param tuple the packet
     * @throws DatapathException if the switch could not be queried
     */
    public PacketPath trace(SwitchIntent intent, Tuple tuple) throws DatapathException {
        Port port = intent.portOf(tuple.destination());
        MacAddress own = port.mac();
        // Any source MAC address works: no hash reads it.
        MacAddress router = intent.nextHop(tuple.source().family()).orElse(own);
        try (var control = UnixControl.open(bridge.controlSocket(), bridge.timeout())) {
            String packet = "in_port=%d,pkt_mark=%#x,reg12=%#x,%s"
                    .formatted(
                            port.number(),
                            SlotFormula.mark(tuple),
                            Registers.CLIENT_ADMITTED,
                            flowSyntax(tuple, router, own));
            String output = trace(control, packet);
            PacketPath traced = read(control, output);
            Matcher group = GROUP.matcher(output);
            if (!group.find()) {
                return traced;
            }
            int id = Integer.parseUnsignedInt(group.group(1));
            List<Integer> slots = new SlotProbe(bridge, router, own).probeSlots(List.of(tuple), id);
            if (slots.isEmpty()) {
                return traced.dropped("a probe packet sent to group %s did not return".formatted(group.group(1)));
            }
            int slot = slots.getFirst();
            // A packet-out that starts at the slot would not work: the switch does not trace it through conntrack.
            PacketPath rest = read(control, trace(control, "%s,dp_hash=%#x".formatted(packet, HASHED | slot)));
            return new PacketPath(
                    traced.listener(),
                    traced.slotSet(),
                    OptionalInt.of(slot),
                    rest.member(),
                    rest.port(),
                    rest.mac(),
                    rest.drop(),
                    PacketPath.Source.SENT);
        } catch (UnixControlException | OpenFlowException failed) {
            throw new DatapathException(
                    DatapathException.Outcome.UNREACHABLE,
                    "cannot trace on bridge " + bridge.name() + ": " + failed.getMessage(),
                    failed);
        }
    }

    /** A trace can end at a tunnel port, so the outer packet gets a trace of its own. */
    private PacketPath read(UnixControl control, String output) throws UnixControlException {
        PacketPath inner = TraceReader.read(output);
        Matcher tunnel = TUNNEL.matcher(output);
        if (!tunnel.find()) {
            return inner;
        }
        PacketPath outer = TraceReader.read(
                trace(control, "in_port=%s,udp,nw_dst=%s".formatted(ProbeNetwork.INTERFACE, tunnel.group(1))));
        return new PacketPath(
                inner.listener(),
                inner.slotSet(),
                inner.slot(),
                inner.member(),
                outer.port(),
                outer.mac(),
                outer.drop(),
                inner.source());
    }

    /** A trace does not consult conntrack. It is told that the connection is new and that translations succeed. */
    private String trace(UnixControl control, String packet) throws UnixControlException {
        List<String> arguments = new ArrayList<>(List.of(bridge.name(), packet));
        for (int i = 0; i < CONNTRACK_PASSES_MAX; i++) {
            arguments.addAll(List.of("--ct-next", "trk,new,snat,dnat"));
        }
        return control.call("ofproto/trace", arguments.toArray(String[]::new));
    }

    /** Formats a packet in {@code ovs-ofctl} syntax. */
    private static String flowSyntax(Tuple tuple, MacAddress source, MacAddress destination) {
        boolean ipv4 = tuple.source().family() == IpFamily.IPV4;
        return "dl_src=%s,dl_dst=%s,%s,%s=%s,%s=%s,nw_proto=%d,nw_ttl=64%s"
                .formatted(
                        source,
                        destination,
                        ipv4 ? "ip" : "ipv6",
                        ipv4 ? "nw_src" : "ipv6_src",
                        tuple.source(),
                        ipv4 ? "nw_dst" : "ipv6_dst",
                        tuple.destination(),
                        tuple.protocol(),
                        ports(tuple).orElse(""));
    }

    private static Optional<String> ports(Tuple tuple) {
        String format = ",%1$s_src=%2$d,%1$s_dst=%3$d";
        return switch (tuple.protocol()) {
            // Trace a SYN: during a handover, an established connection may go to another member.
            case Tuple.TCP ->
                Optional.of(format.formatted("tcp", tuple.sourcePort(), tuple.destinationPort()) + ",tcp_flags=syn");
            case Tuple.UDP -> Optional.of(format.formatted("udp", tuple.sourcePort(), tuple.destinationPort()));
            case Tuple.SCTP -> Optional.of(format.formatted("sctp", tuple.sourcePort(), tuple.destinationPort()));
            default -> Optional.empty();
        };
    }
}
