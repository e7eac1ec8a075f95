package io.quorumlb.ovs.pipeline.ingress;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.goTo;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.Feature;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.priority.IngressPriority;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Table 0: classifies the node's local traffic, requests for its addresses, traffic to VIPs and members' replies.
 *
 * <p>Forwarded packets must be addressed to the node's MAC address: a learning bridge floods frames whose destination
 * it has not learned, and every node would forward its copy.
 */
public final class IngressFlows {
    private static final long COOKIE = Cookie.of(Cookie.Kind.INGRESS, 0, 0);

    private final FlowList flows;

    private IngressFlows(FlowList flows) {
        this.flows = flows;
    }

    /** Adds the ingress tables, and the flows for the ports, VIPs and gateway addresses. */
    public static void add(SwitchIntent intent, FlowList flows) {
        flows.addTables(Feature.INGRESS);
        var ingress = new IngressFlows(flows);
        Port uplink = intent.uplink();
        ingress.addLocal(uplink);
        SortedSet<IpAddress> vips = new TreeSet<>();
        intent.listeners().stream().map(ServedListener::vip).forEach(vips::add);
        intent.segments()
                .values()
                .forEach(segment -> vips.removeAll(segment.vips().keySet()));
        for (IpAddress vip : vips) {
            flows.addForVip(vip, () -> {
                ResponderFlows.addForAddress(uplink, vip, ResponderFlows.NeighbourRole.HOST, intent, flows);
                ingress.addVip(uplink, vip);
            });
        }
        intent.segments().values().forEach(segment -> ingress.addSegment(intent, segment));
        intent.links().idle().forEach(ingress::addLocal);
        ingress.dropUnrelated();
    }

    /**
     * Returns the flows for the node's internal port, which the kernel uses for probes and BGP. They work on every
     * datapath.
     */
    public static List<Flow> localFlows(Port port) {
        var flows = new FlowList();
        new IngressFlows(flows).addLocal(port);
        return flows.flows();
    }

    private void addLocal(Port port) {
        port.internal().ifPresent(internal -> addLocal(port, internal));
    }

    private void addLocal(Port port, int internal) {
        output(Match.of().with(Field.IN_PORT, internal), port.number());
        if (port.addresses().stream().anyMatch(Ipv6Address.class::isInstance)) {
            // The kernel joins the groups of all addresses that the switch responds for, and reports them to snooping
            // switches.
            output(ResponderFlows.mldQuery(port), internal);
        }
        for (IpAddress local : port.addresses()) {
            output(Headers.to(toNode(port, local.family()), local), internal);
            switch (local) {
                case Ipv4Address address -> {
                    // The switch responds to ARP requests itself. The kernel would learn each sender, so a flood could
                    // fill its neighbour table and leave no room for members.
                    ResponderFlows.arp(port, address, flows);
                    output(ResponderFlows.arpReply(port).with(Headers.term(Field.ARP_TPA, local)), internal);
                }
                case Ipv6Address address ->
                    output(
                            Headers.to(ResponderFlows.solicitation(port, address), Headers.solicitedNode(address)),
                            internal);
            }
        }
    }

    private void output(Match match, int port) {
        flows.add(IngressPriority.LOCAL, match, COOKIE, Instruction.ApplyActions.of(new Action.Output(port)));
    }

    /** Matches packets that arrive on the port and are addressed to the node's MAC address. */
    public static Match toNode(Port port, IpFamily family) {
        return Headers.ip(family)
                .with(Field.IN_PORT, port.number())
                .with(Field.ETH_DST, port.mac().value());
    }

    private void addVip(Port port, IpAddress vip) {
        Match toVip = Headers.to(toNode(port, vip.family()), vip);
        dropFragments(toVip);
        // ICMP never goes to a member untranslated, whatever the listeners match: the member would not recognise the
        // quoted packet.
        flows.add(
                IngressPriority.VIP_ICMP,
                Headers.to(icmpToNode(port, vip.family()), vip),
                COOKIE,
                goTo(PipelineTable.ECHO));
        flows.add(IngressPriority.VIP, toVip, COOKIE, goTo(PipelineTable.LISTENER));
    }

    /** Returns true for the flow that passes a VIP's packets to its listeners. */
    public static boolean accepts(Flow flow, IpAddress vip) {
        return IngressPriority.VIP.contains(flow.key())
                && flow.key().match().terms().contains(Headers.term(Headers.destination(vip.family()), vip));
    }

    /** Returns the match for ICMP that arrives on a port, addressed to the port's MAC address. */
    public static Match icmpToNode(Port port, IpFamily family) {
        return Headers.icmp(family)
                .with(Field.IN_PORT, port.number())
                .with(Field.ETH_DST, port.mac().value());
    }

    /** Rewriting an address corrupts the payload of non-first fragments. */
    private void dropFragments(Match match) {
        flows.add(IngressPriority.FRAGMENT_DROP, Headers.fragment(match), Cookie.of(Cookie.Kind.FRAGMENT, 0, 0));
    }

    private void addSegment(SwitchIntent intent, SegmentPort segment) {
        Port port = segment.port();
        addLocal(port);
        for (IpAddress gateway : segment.neighbourAddresses()) {
            ResponderFlows.addForAddress(port, gateway, ResponderFlows.NeighbourRole.ROUTER, intent, flows);
            dropOtherTraffic(port, gateway);
        }
        if (segment.probedByEcho()) {
            for (IpAddress source : segment.sources()) {
                ResponderFlows.addEchoRequest(port, source, flows);
                dropOtherTraffic(port, source);
            }
        }
        segment.vips()
                .forEach((vip, ownership) -> flows.addForVip(vip, () -> {
                    if (ownership.owner()) {
                        ResponderFlows.addForAddress(port, vip, ResponderFlows.NeighbourRole.HOST, intent, flows);
                    } else {
                        ResponderFlows.dropEchoRequest(port, vip, flows);
                    }
                    addVip(port, vip);
                }));
        for (IpFamily family : IpFamily.values()) {
            dropFragments(toNode(port, family));
            flows.add(IngressPriority.REPLY, toNode(port, family), COOKIE, goTo(PipelineTable.UN_DNAT));
        }
    }

    /** Traffic to a gateway address is not a reply, but the reply flow of an all-protocols listener would match it. */
    private void dropOtherTraffic(Port port, IpAddress gateway) {
        flows.add(
                IngressPriority.GATEWAY_DROP,
                Headers.to(toNode(port, gateway.family()), gateway),
                Cookie.of(Cookie.Kind.NOT_OURS, 0, 0));
    }

    /** Counts stray ARP and IP packets separately from other protocols, which the table miss counts. */
    private void dropUnrelated() {
        long cookie = Cookie.of(Cookie.Kind.NOT_OURS, 0, 0);
        flows.add(IngressPriority.NOT_OURS, Headers.arp(), cookie);
        for (IpFamily family : IpFamily.values()) {
            flows.add(IngressPriority.NOT_OURS, Headers.ip(family), cookie);
        }
    }
}
