package io.quorumlb.simulated.ovs;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.ProbeNetwork;
import io.quorumlb.net.Tunnel;
import io.quorumlb.net.TunnelType;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.SwitchPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The tunnel ports of a simulated switch, and the host that connects them with the probe port. Outer packets pass the
 * flows as they do in Open vSwitch. On the wire, a tunnelled {@link Packet} has the outer MAC addresses, the inner IP
 * headers, and the outer addresses in its tunnel fields. An arriving one counts as VXLAN.
 *
 * @param ports the switch's ports, by name
 * @param outerFlows sends an outer packet through the flows
 */
record SimulatedTunnels(Map<String, SwitchPort> ports, Function<Packet, Verdict> outerFlows) {
    private static final IpAddress HOST = ProbeNetwork.host(IpFamily.IPV4).address();
    private static final int SOURCE_PORT = 49_152;

    /** Sends a packet through the flows, out of its tunnel and into another as they decide. */
    Verdict forward(Packet packet, Function<Packet, Verdict> flows) {
        if (!packet.isTunnelled()) {
            return depart(flows.apply(packet));
        }
        Verdict outer = outerFlows.apply(outer(packet, packet.inPort(), packet.address(Field.TUN_SRC)));
        SwitchPort tunnel = ports.get(TunnelType.VXLAN.port());
        if (!(outer instanceof Verdict.Sent sent)) {
            return outer;
        }
        Verdict.Departure passed = wrap(packet, sent.first());
        return tunnel != null && isPort(ProbeNetwork.INTERFACE, passed.port())
                ? depart(flows.apply(passed.packet().leavingTunnel().with(Field.IN_PORT, tunnel.number())))
                : new Verdict.Sent(List.of(passed), sent.path());
    }

    /** Gives the packets that leave through a tunnel port their outer headers. */
    Verdict depart(Verdict verdict) {
        if (!(verdict instanceof Verdict.Sent sent)
                || sent.departures().stream()
                        .noneMatch(departure -> departure.packet().isTunnelled())) {
            return verdict;
        }
        SwitchPort host = ports.get(ProbeNetwork.INTERFACE);
        List<Verdict.Departure> departures = new ArrayList<>();
        for (Verdict.Departure departure : sent.departures()) {
            Packet inner = departure.packet();
            if (Stream.of(TunnelType.values()).noneMatch(type -> isPort(type.port(), departure.port()))) {
                departures.add(new Verdict.Departure(
                        departure.port(),
                        inner.with(Field.TUN_ID, 0).with(Field.TUN_SRC, 0).with(Field.TUN_DST, 0)));
            } else if (host != null
                    && outerFlows.apply(outer(inner, host.number(), HOST)) instanceof Verdict.Sent routed) {
                departures.add(wrap(inner.enteringTunnel(), routed.first()));
            }
        }
        return departures.isEmpty()
                ? new Verdict.Dropped(
                        sent.path().isEmpty() ? 0 : sent.path().getLast().table(), Verdict.Cause.PORT, sent.path())
                : new Verdict.Sent(departures, sent.path());
    }

    private boolean isPort(String name, int number) {
        SwitchPort port = ports.get(name);
        return port != null && port.number() == number;
    }

    private static Packet outer(Packet inner, int port, IpAddress source) {
        return Packet.udp(
                port,
                inner.sourceMac(),
                inner.destinationMac(),
                source,
                SOURCE_PORT,
                inner.address(Field.TUN_DST),
                Tunnel.VXLAN_PORT);
    }

    private static Verdict.Departure wrap(Packet inner, Verdict.Departure outer) {
        Packet headers = outer.packet();
        return new Verdict.Departure(
                outer.port(),
                inner.with(Field.ETH_SRC, headers.get(Field.ETH_SRC))
                        .with(Field.ETH_DST, headers.get(Field.ETH_DST))
                        .with(Field.TUN_SRC, headers.source())
                        .with(Field.TUN_DST, headers.destination()));
    }
}
