package io.quorumlb.ovs.pipeline.direct;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.goTo;

import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.ProbeNetwork;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.direct.Priorities.ProbeReplyPriority;
import io.quorumlb.ovs.pipeline.ingress.IngressFlows;
import io.quorumlb.ovs.pipeline.ingress.ResponderFlows;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.VipProbes;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.Feature;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.match.ActionList;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.match.Reversal;
import io.quorumlb.ovs.pipeline.priority.IngressPriority;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * Tables 0 and 70: carry health checks to a VIP at a member's MAC address. The host calls a stand-in address on the
 * {@link ProbeNetwork}, and the flows translate both directions without state.
 *
 * <p>A reply must come from the member's MAC address. A member that lacks the VIP and routes the probe to the load
 * balancer therefore does not pass with another member's reply.
 */
public final class VipProbeFlows {
    private static final long COOKIE = Cookie.of(Cookie.Kind.PROBE, 0, 0);

    private static final List<Action> TO_NODE = List.of(DirectFlows.MARK_BALANCED);

    private VipProbeFlows() {}

    /** Adds table 70 and the flows that carry the probes and their replies. */
    public static void add(SwitchIntent intent, VipProbes probes, FlowList flows) {
        addReplyTable(flows);
        SwitchPort host = probes.port();
        probes.standIns().forEach((path, standIn) -> {
            SegmentPort segment = intent.segments().get(path.segment());
            if (segment != null) {
                required(host, segment.port(), path, standIn, segment.isNode(path.member()) ? TO_NODE : List.of())
                        .forEach(flows::add);
                addRelays(segment, probes.peerGateways(), path, standIn, flows);
            }
        });
    }

    /** Adds the flows of table 70 that no single probe needs. */
    public static void addReplyTable(FlowList flows) {
        flows.addTables(Feature.DIRECT, List.of(PipelineTable.PROBE_REPLY));
        for (IpFamily family : IpFamily.values()) {
            ResponderFlows.addIcmpErrors(ProbeReplyPriority.ICMP_ERROR, Cookie.Kind.PROBE_ERROR, family, flows);
        }
    }

    /**
     * Returns the stand-in address of a path; empty unless the switch holds all flows that a probe and its reply need.
     *
     * @param port the port of the path's segment
     */
    public static Optional<IpAddress> installedStandIn(SwitchSnapshot snapshot, Port port, VipProbes.Path path) {
        SwitchPort host = snapshot.ports().get(ProbeNetwork.INTERFACE);
        InstalledFlow reply = snapshot.own().get(ingress(Headers.to(replies(port, path), path.source())));
        if (host == null || reply == null) {
            return Optional.empty();
        }
        return writtenSource(reply.flow())
                .filter(standIn -> Stream.of(List.<Action>of(), TO_NODE)
                        .anyMatch(marking -> required(host, port, path, standIn, marking).stream()
                                .allMatch(flow -> holds(snapshot, flow))));
    }

    /** Returns true if the switch has exactly this flow. */
    public static boolean holds(SwitchSnapshot snapshot, Flow flow) {
        InstalledFlow installed = snapshot.own().get(flow.key());
        return installed != null && installed.flow().equals(flow);
    }

    private static Optional<IpAddress> writtenSource(Flow flow) {
        if (flow.instructions().isEmpty()
                || !(flow.instructions().getFirst() instanceof Instruction.ApplyActions(List<Action> actions))
                || !(actions.getFirst() instanceof Action.SetField set)) {
            return Optional.empty();
        }
        return switch (set.field()) {
            case IPV4_SRC -> Optional.of(new Ipv4Address((int) set.value()));
            case IPV6_SRC -> Optional.of(new Ipv6Address(set.high(), set.value()));
            default -> Optional.empty();
        };
    }

    private static List<Flow> required(
            SwitchPort host, Port port, VipProbes.Path path, IpAddress standIn, List<Action> marking) {
        IpFamily family = standIn.family();
        Stream<Flow> translations = Stream.of(
                flow(
                        ingress(Headers.to(Headers.ip(family), standIn).with(Field.IN_PORT, host.number())),
                        new ActionList(marking)
                                .then(
                                        Headers.setSource(path.source()),
                                        Headers.setDestination(path.vip()),
                                        new Action.SetField(
                                                Field.ETH_SRC, port.mac().value()),
                                        new Action.SetField(
                                                Field.ETH_DST, path.member().value()),
                                        new Action.Output(port.number()))
                                .apply()),
                flow(
                        ingress(Headers.to(replies(port, path), path.source())),
                        Instruction.ApplyActions.of(Headers.setSource(standIn)),
                        goTo(PipelineTable.PROBE_REPLY)));
        return Stream.concat(translations, hostFlows(host, family).stream()).toList();
    }

    /** Returns the flow that passes replies to the host, and the reflector. */
    public static List<Flow> hostFlows(SwitchPort host, IpFamily family) {
        Action toHostMac = new Action.SetField(Field.ETH_DST, host.mac().value());
        List<Action> reflect = new ArrayList<>(Reversal.of(family, Protocol.UDP));
        reflect.addAll(List.of(toHostMac, new Action.InPort()));
        return List.of(
                flow(
                        ProbeReplyPriority.REPLY.key(Headers.ip(family)),
                        Instruction.ApplyActions.of(
                                Headers.setDestination(ProbeNetwork.host(family).address()),
                                toHostMac,
                                new Action.Output(host.number()))),
                flow(
                        ingress(Headers.to(Headers.transport(family, Protocol.UDP), ProbeNetwork.reflector(family))
                                .with(Field.IN_PORT, host.number())),
                        new Instruction.ApplyActions(reflect)));
    }

    /**
     * The replies to a node in maintenance arrive at the failover owner of its gateway address, which passes them on.
     * That replaces the member's MAC address, so the failover owner writes the stand-in address to identify the member.
     *
     * <p>These flows do not depend on who holds an address: after it has moved, members still use the previous holder
     * until they have received the announcement.
     */
    private static void addRelays(
            SegmentPort segment,
            SortedMap<IpAddress, MacAddress> peerGateways,
            VipProbes.Path path,
            IpAddress standIn,
            FlowList flows) {
        Port port = segment.port();
        IpFamily family = standIn.family();
        InterfacePrefix network = segment.prefixes().get(family);
        peerGateways.forEach((gateway, node) -> {
            if (network != null && network.contains(gateway)) {
                flows.add(flow(
                        ingress(Headers.to(replies(port, path), gateway)),
                        Instruction.ApplyActions.of(
                                Headers.setSource(standIn),
                                new Action.SetField(Field.ETH_SRC, port.mac().value()),
                                new Action.SetField(Field.ETH_DST, node.value()),
                                new Action.InPort())));
            }
        });
        Match relayed = Headers.fromNetwork(
                Headers.to(IngressFlows.toNode(port, family), path.source()), ProbeNetwork.host(family));
        for (MacAddress peer : segment.peers()) {
            flows.add(flow(ingress(relayed.with(Field.ETH_SRC, peer.value())), goTo(PipelineTable.PROBE_REPLY)));
        }
    }

    private static Match replies(Port port, VipProbes.Path path) {
        return Headers.from(IngressFlows.toNode(port, path.vip().family()), path.vip())
                .with(Field.ETH_SRC, path.member().value());
    }

    private static FlowKey ingress(Match match) {
        return IngressPriority.VIP_PROBE.key(match);
    }

    private static Flow flow(FlowKey key, Instruction... instructions) {
        return new Flow(key, COOKIE, List.of(instructions));
    }
}
