package io.quorumlb.ovs.pipeline.admission;

import static io.quorumlb.net.ClientRateTag.FROM_SEGMENT_BIT;
import static io.quorumlb.net.ClientRateTag.LISTENER_BITS;
import static io.quorumlb.net.ClientRateTag.LISTENER_OFFSET;
import static io.quorumlb.net.ClientRateTag.ON_LINK_BIT;
import static io.quorumlb.net.ClientRateTag.OVERFLOW_BIT;
import static io.quorumlb.net.ClientRateTag.PORT_BITS;
import static io.quorumlb.net.ClientRateTag.PORT_OFFSET;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.call;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.goTo;

import io.quorumlb.net.ClientRateTag;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.ProbeNetwork;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.admission.Priorities.ClientRateCheckPriority;
import io.quorumlb.ovs.pipeline.admission.Priorities.ClientRateResultPriority;
import io.quorumlb.ovs.pipeline.admission.Priorities.ConnectionRatePriority;
import io.quorumlb.ovs.pipeline.intent.ClientRatePorts;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.Feature;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;
import io.quorumlb.ovs.pipeline.layout.Registers;
import io.quorumlb.ovs.pipeline.match.ActionList;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.match.RegisterFlags;
import io.quorumlb.ovs.pipeline.priority.IngressPriority;
import java.util.List;
import java.util.stream.Stream;

/**
 * Limits the new connections of each client. A switch has no meter per address, so it sends a connection's first packet
 * through a veth pair, on which nftables decides. The packet's metadata and the verdict travel in a {@link ClientRateTag}.
 * An admitted packet starts again with its listener's instructions.
 *
 * <p>A switch without the pair's ports admits all clients.
 */
public final class ClientRateFlows {
    /** The packet has returned from the veth pair, and is admitted. */
    private static final RegisterFlags ADMITTED = Registers.PATH.on(Registers.CLIENT_ADMITTED);

    private static final long COOKIE = Cookie.of(Cookie.Kind.CLIENT_RATE, 0, 0);
    private static final long PORT_MASK = ((1L << PORT_BITS) - 1) << PORT_OFFSET;
    private static final long OVERFLOW = 1L << OVERFLOW_BIT;
    private static final long ON_LINK = 1L << ON_LINK_BIT;

    /** The {@code tun_dst} of overflow. Its lowest bit is set, and any other packet has 0 there. */
    private static final IpAddress TUNNEL_END = ProbeNetwork.host(IpFamily.IPV4).address();

    private static final Action LOAD_LISTENER =
            new Action.Move(Field.ETH_DST, LISTENER_OFFSET, Field.REG3, 0, LISTENER_BITS);

    private final ClientRatePorts loop;
    private final FlowList flows;

    private ClientRateFlows(ClientRatePorts loop, FlowList flows) {
        this.loop = loop;
        this.flows = flows;
    }

    /** Adds the flows to and from the veth pair, if a listener has a limit. */
    static void addShared(SwitchIntent intent, FlowList flows) {
        if (intent.listeners().stream().anyMatch(listener -> listener.clientRate() > 0)) {
            intent.links().clientRatePorts().ifPresent(loop -> new ClientRateFlows(loop, flows).addPorts(intent));
        }
    }

    private void addPorts(SwitchIntent intent) {
        flows.addTables(Feature.ADMISSION);
        List<Port> ports = Stream.concat(
                        Stream.of(intent.uplink()),
                        intent.segments().values().stream().map(SegmentPort::port))
                .distinct()
                .toList();
        if (ports.size() > 1 << PORT_BITS) {
            throw new IllegalArgumentException(
                    "a limit per client supports %d links, the node has %d".formatted(1 << PORT_BITS, ports.size()));
        }
        for (int index = 0; index < ports.size(); index++) {
            Port port = ports.get(index);
            long tag = (long) index << PORT_OFFSET;
            Match arrived = Match.of().with(Field.IN_PORT, port.number());
            send(ClientRateCheckPriority.OTHER, arrived, tag);
            for (SegmentPort segment : intent.segments().values()) {
                InterfacePrefix prefix = segment.prefixes().get(IpFamily.IPV6);
                if (prefix != null && segment.port().equals(port)) {
                    send(
                            ClientRateCheckPriority.ON_LINK,
                            Headers.fromNetwork(Headers.ip(IpFamily.IPV6).with(Field.IN_PORT, port.number()), prefix),
                            tag | ON_LINK);
                }
            }
            receive(port, tag, new ActionList());
            if (intent.tunnels().isPresent()) {
                long end = Headers.term(Field.TUN_DST, TUNNEL_END).value();
                receive(port, tag | OVERFLOW, new ActionList(new Action.SetField(Field.TUN_DST, end)));
            }
        }
        flows.add(
                IngressPriority.CLIENT_REJECTED,
                returned(0, ClientRateTag.RATE_MAX),
                COOKIE,
                Instruction.ApplyActions.of(LOAD_LISTENER),
                goTo(PipelineTable.CLIENT_RATE_RESULT));
    }

    private void send(Priority priority, Match packets, long tag) {
        flows.add(
                priority,
                packets,
                COOKIE,
                Instruction.ApplyActions.of(
                        new Action.SetField(Field.ETH_DST, tag, PORT_MASK | ON_LINK),
                        new Action.Move(Field.REG14, 0, Field.ETH_DST, FROM_SEGMENT_BIT, 1),
                        new Action.Move(Field.TUN_DST, 0, Field.ETH_DST, OVERFLOW_BIT, 1),
                        new Action.Output(loop.send())));
    }

    private void receive(Port port, long tag, ActionList restoreTunnel) {
        flows.add(
                IngressPriority.CLIENT_ADMITTED,
                returned(tag, PORT_MASK | OVERFLOW),
                COOKIE,
                restoreTunnel
                        .then(
                                LOAD_LISTENER,
                                new Action.Move(Field.ETH_DST, FROM_SEGMENT_BIT, Field.REG14, 0, 1),
                                ADMITTED.set(),
                                new Action.SetField(Field.ETH_DST, port.mac().value()),
                                new Action.SetField(Field.IN_PORT, port.number()))
                        .apply(),
                goTo(PipelineTable.CLIENT_RATE_RESULT));
    }

    private Match returned(long tag, long mask) {
        return Match.of().with(Field.IN_PORT, loop.receive()).with(Field.ETH_DST, tag, mask);
    }

    /** Returns true if the switch can enforce a limit that the listener has. */
    static boolean isLimited(SwitchIntent intent, ServedListener listener) {
        return listener.clientRate() > 0 && intent.links().clientRatePorts().isPresent();
    }

    /** Adds the table 9 flow that sends a listener's first packets to the veth pair. */
    static void addCheck(ServedListener listener, Match firstPackets, FlowList flows) {
        flows.add(
                ConnectionRatePriority.CLIENT_CHECK,
                Registers.PATH.off(Registers.CLIENT_ADMITTED).in(firstPackets),
                cookie(Cookie.Kind.CLIENT_RATE, listener),
                Instruction.ApplyActions.of(
                        new Action.SetField(Field.ETH_DST, ClientRateTag.of(listener.id(), listener.clientRate())),
                        call(PipelineTable.CLIENT_RATE_CHECK)));
    }

    /**
     * Adds the flows for a listener's returned packets.
     *
     * @param instructions those of the listener's flow in table 8, which has counted the packet already
     */
    static void addResult(ServedListener listener, Instruction[] instructions, FlowList flows) {
        Match packets = Headers.ip(listener.vip().family()).with(Field.REG3, listener.id());
        flows.add(
                ClientRateResultPriority.ADMITTED,
                ADMITTED.in(packets),
                cookie(Cookie.Kind.CLIENT_RATE, listener),
                instructions);
        flows.add(ClientRateResultPriority.REJECTED, packets, cookie(Cookie.Kind.CLIENT_OVER_RATE, listener));
    }

    private static long cookie(Cookie.Kind kind, ServedListener listener) {
        return Cookie.of(kind, listener.poolId(), listener.id());
    }

    /** Returns true if the flow carries the packets of all listeners to or from the veth pair. */
    public static boolean isShared(Flow flow) {
        return flow.cookie() == COOKIE;
    }
}
