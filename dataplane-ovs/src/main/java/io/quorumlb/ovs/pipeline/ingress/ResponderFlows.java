package io.quorumlb.ovs.pipeline.ingress;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.goTo;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.ingress.Priorities.AdvertisementPriority;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;
import io.quorumlb.ovs.pipeline.limit.ControllerLimit;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.priority.EchoPriority;
import io.quorumlb.ovs.pipeline.priority.IngressPriority;
import io.quorumlb.ovs.pipeline.priority.UnDnatPriority;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Flows that respond to ARP requests, neighbour solicitations (multicast or unicast) and echo requests for VIPs and
 * gateway addresses. Each rewrites the request into the reply and sends it back out of the input port.
 */
public final class ResponderFlows {
    /** An ICMP error quotes as much as fits into the minimum MTU (RFC 4443, 2.4). */
    public static final int ERROR_BYTES = 1500;

    /** Includes the Ethernet header and the link-layer option. */
    private static final int SOLICITATION_BYTES = 128;

    public static final int ARP_REQUEST = 1;
    private static final int ARP_REPLY = 2;
    public static final int ND_NEIGHBOR_SOLICIT = 135;
    private static final int ND_NEIGHBOR_ADVERT = 136;
    private static final int MULTICAST_LISTENER_QUERY = 130;
    private static final int HOP_LIMIT_OF_GROUP_QUERIES = 1;
    private static final int ND_OPT_TARGET_LINKADDR = 2;
    /** A solicitation that has passed a router is forged (RFC 4861, 7.1.1). */
    private static final int HOP_LIMIT_OF_NEIGHBOURS = 255;

    private static final long SOLICITED = 0x4000_0000L;
    private static final long OVERRIDE = 0x2000_0000L;
    private static final Ipv6Address UNSPECIFIED = new Ipv6Address(0, 0);
    private static final Ipv6Address ALL_NODES = new Ipv6Address(0xff02L << 48, 1);
    static final long ALL_NODES_MAC = 0x3333_0000_0001L;

    private static final int TTL = 64;
    private static final int MAC_BITS = 48;
    private static final long COOKIE = Cookie.of(Cookie.Kind.INGRESS, 0, 0);
    private static final long ECHO_COOKIE = Cookie.of(Cookie.Kind.ECHO, 0, 0);

    private ResponderFlows() {}

    /** The router flag in a neighbour advertisement. */
    enum NeighbourRole {
        HOST(0),
        /**
         * A host removes its default route through a neighbour that advertises without the router flag (RFC 4861,
         * 7.2.5).
         */
        ROUTER(0x8000_0000L);

        private final long flag;

        NeighbourRole(long flag) {
            this.flag = flag;
        }
    }

    /** Adds the table 0 flows for requests about an address that arrive on a port. */
    static void addForAddress(Port port, IpAddress address, NeighbourRole role, SwitchIntent intent, FlowList flows) {
        switch (address) {
            case Ipv4Address ipv4 -> arp(port, ipv4, flows);
            case Ipv6Address ipv6 -> {
                switch (intent.datapath()) {
                    case NETDEV -> addSolicitation(port, ipv6, role, flows);
                    case SYSTEM -> addSolicitationToController(port, ipv6, flows);
                }
            }
        }
        addEchoRequest(port, address, flows);
    }

    /** Adds the flow that passes echo requests for an address to the echo responder. */
    static void addEchoRequest(Port port, IpAddress address, FlowList flows) {
        flows.add(IngressPriority.ECHO_REQUEST, echoRequest(port, address), ECHO_COOKIE, goTo(PipelineTable.ECHO));
    }

    /** Drops echo requests for a VIP that another node owns. Other ICMP to the VIP still reaches table 30. */
    static void dropEchoRequest(Port port, IpAddress vip, FlowList flows) {
        flows.add(IngressPriority.ECHO_REQUEST, echoRequest(port, vip), Cookie.of(Cookie.Kind.NOT_OURS, 0, 0));
    }

    /** Matches echo requests on any port. */
    public static Match anyEchoRequest(IpFamily family) {
        return Headers.icmp(family).with(icmpType(family), echoRequest(family));
    }

    private static Match echoRequest(Port port, IpAddress address) {
        IpFamily family = address.family();
        return Headers.unfragmented(Headers.to(IngressFlows.icmpToNode(port, family), address))
                .with(icmpType(family), echoRequest(family))
                .with(icmpCode(family), 0);
    }

    /** Adds the ARP responder for an address on a port. */
    static void arp(Port port, Ipv4Address address, FlowList flows) {
        long mac = port.mac().value();
        flows.add(
                IngressPriority.NEIGHBOUR_REQUEST,
                Headers.arp()
                        .with(Field.IN_PORT, port.number())
                        .with(Field.ARP_OP, ARP_REQUEST)
                        .with(Headers.term(Field.ARP_TPA, address)),
                COOKIE,
                Instruction.ApplyActions.of(
                        new Action.Move(Field.ETH_SRC, Field.ETH_DST),
                        new Action.SetField(Field.ETH_SRC, mac),
                        new Action.SetField(Field.ARP_OP, ARP_REPLY),
                        new Action.Move(Field.ARP_SHA, Field.ARP_THA),
                        new Action.SetField(Field.ARP_SHA, mac),
                        new Action.Move(Field.ARP_SPA, Field.ARP_TPA),
                        Headers.set(Field.ARP_SPA, address),
                        new Action.InPort()));
    }

    /** Matches ARP replies on the port. */
    static Match arpReply(Port port) {
        return Headers.arp().with(Field.IN_PORT, port.number()).with(Field.ARP_OP, ARP_REPLY);
    }

    /** Matches neighbour advertisements for the address on the port. */
    static Match advertisement(Port port, Ipv6Address address) {
        return advertisements(port).with(Headers.term(Field.ND_TARGET, address));
    }

    /** Matches all neighbour advertisements on the port. */
    static Match advertisements(Port port) {
        return Headers.icmp(IpFamily.IPV6)
                .with(Field.IN_PORT, port.number())
                .with(Field.IP_TTL, HOP_LIMIT_OF_NEIGHBOURS)
                .with(Field.ICMPV6_TYPE, ND_NEIGHBOR_ADVERT)
                .with(Field.ICMPV6_CODE, 0);
    }

    /** Matches multicast listener queries on the port (RFC 3810, 5.1). */
    static Match mldQuery(Port port) {
        return Headers.icmp(IpFamily.IPV6)
                .with(Field.IN_PORT, port.number())
                .with(Field.IP_TTL, HOP_LIMIT_OF_GROUP_QUERIES)
                .with(Field.ICMPV6_TYPE, MULTICAST_LISTENER_QUERY);
    }

    /** Matches neighbour solicitations for the address on the port. */
    static Match solicitation(Port port, Ipv6Address address) {
        return Headers.icmp(IpFamily.IPV6)
                .with(Field.IN_PORT, port.number())
                .with(Field.IP_TTL, HOP_LIMIT_OF_NEIGHBOURS)
                .with(Field.ICMPV6_TYPE, ND_NEIGHBOR_SOLICIT)
                .with(Field.ICMPV6_CODE, 0)
                .with(Headers.term(Field.ND_TARGET, address));
    }

    private static void addSolicitation(Port port, Ipv6Address address, NeighbourRole role, FlowList flows) {
        Match solicitation = solicitation(port, address);
        Action ownMac = new Action.SetField(Field.ETH_SRC, port.mac().value());
        flows.add(
                IngressPriority.NEIGHBOUR_REQUEST,
                solicitation,
                COOKIE,
                Instruction.ApplyActions.of(
                        new Action.Move(Field.ETH_SRC, Field.ETH_DST),
                        ownMac,
                        new Action.Move(Field.IPV6_SRC, Field.IPV6_DST),
                        Headers.setSource(address),
                        new Action.SetField(Field.ICMPV6_TYPE, ND_NEIGHBOR_ADVERT),
                        new Action.SetField(Field.ND_OPTIONS_TYPE, ND_OPT_TARGET_LINKADDR),
                        new Action.SetField(Field.ND_RESERVED, role.flag | SOLICITED | OVERRIDE)),
                goTo(PipelineTable.ADVERTISEMENT));
        // Duplicate address detection: the advertisement goes to all nodes (RFC 4862, 5.4.4).
        flows.add(
                IngressPriority.DUPLICATE_ADDRESS_DETECTION,
                Headers.from(solicitation, UNSPECIFIED),
                COOKIE,
                Instruction.ApplyActions.of(
                        new Action.SetField(Field.ETH_DST, ALL_NODES_MAC),
                        ownMac,
                        Headers.setDestination(ALL_NODES),
                        Headers.setSource(address),
                        new Action.SetField(Field.ICMPV6_TYPE, ND_NEIGHBOR_ADVERT),
                        new Action.SetField(Field.ND_RESERVED, role.flag | OVERRIDE)),
                goTo(PipelineTable.ADVERTISEMENT));
    }

    /** The kernel datapath cannot write the flags of an advertisement. */
    private static void addSolicitationToController(Port port, Ipv6Address address, FlowList flows) {
        flows.add(
                IngressPriority.NEIGHBOUR_REQUEST,
                solicitation(port, address),
                Cookie.of(Cookie.Kind.SOLICITATION, 0, 0),
                ControllerLimit.SOLICITATIONS
                        .bySource()
                        .then(new Action.Controller(SOLICITATION_BYTES))
                        .apply());
    }

    /** Adds the flows in later tables that all addresses share. */
    public static void addShared(FlowList flows) {
        for (IpFamily family : IpFamily.values()) {
            addEcho(family, flows);
            addErrors(family, flows);
            flows.add(EchoPriority.OTHER, Headers.icmp(family), Cookie.of(Cookie.Kind.ICMP, 0, 0));
        }
        // Needs its own table: only a flow that matches advertisements may set the target link-layer address.
        flows.add(
                AdvertisementPriority.ADVERTISEMENT,
                Headers.icmp(IpFamily.IPV6).with(Field.ICMPV6_TYPE, ND_NEIGHBOR_ADVERT),
                COOKIE,
                Instruction.ApplyActions.of(new Action.Move(Field.ETH_SRC, Field.ND_TLL), new Action.InPort()));
    }

    /** Errors go to the controller because the switch cannot parse the quoted packet. */
    private static void addErrors(IpFamily family, FlowList flows) {
        long cookie = Cookie.of(Cookie.Kind.ICMP_ERROR, 0, 0);
        Action send = new Action.Controller(ERROR_BYTES);
        for (Match error : errors(family)) {
            flows.add(
                    EchoPriority.ICMP_ERROR,
                    error,
                    cookie,
                    ControllerLimit.ICMP_ERRORS.bySource().then(send).apply());
            flows.add(
                    UnDnatPriority.ICMP_ERROR,
                    error,
                    cookie,
                    ControllerLimit.ICMP_ERRORS.byDestination().then(send).apply());
        }
        flows.add(
                EchoPriority.TOO_BIG,
                tooBig(family),
                cookie,
                ControllerLimit.PATH_MTU.bySource().then(send).apply());
    }

    /** Matches the ICMP errors of path MTU discovery. */
    private static Match tooBig(IpFamily family) {
        return switch (family) {
            case IPV4 -> Headers.icmp(family).with(Field.ICMPV4_TYPE, 3).with(Field.ICMPV4_CODE, 4);
            case IPV6 -> Headers.icmp(family).with(Field.ICMPV6_TYPE, 2);
        };
    }

    /** Adds the flows that send ICMP errors to the controller, whichever client they concern. */
    public static void addIcmpErrors(Priority priority, Cookie.Kind kind, IpFamily family, FlowList flows) {
        for (Match error : errors(family)) {
            flows.add(
                    priority,
                    error,
                    Cookie.of(kind, 0, 0),
                    Instruction.ApplyActions.of(
                            new Action.ToMeter(
                                    ControllerLimit.ICMP_ERRORS.total().id()),
                            new Action.Controller(ERROR_BYTES)));
        }
    }

    /** Returns one match for each type of ICMP error. */
    public static List<Match> errors(IpFamily family) {
        IntStream types = switch (family) {
            // Unreachable (including fragmentation needed), time exceeded, parameter problem.
            case IPV4 -> IntStream.of(3, 11, 12);
            // Unreachable, too big, time exceeded, parameter problem.
            case IPV6 -> IntStream.of(1, 2, 3, 4);
        };
        return types.mapToObj(type -> Headers.icmp(family).with(icmpType(family), type))
                .toList();
    }

    private static void addEcho(IpFamily family, FlowList flows) {
        Field source = Headers.source(family);
        Field destination = Headers.destination(family);
        flows.add(
                EchoPriority.ECHO_REQUEST,
                Headers.icmp(family).with(icmpType(family), echoRequest(family)).with(icmpCode(family), 0),
                ECHO_COOKIE,
                Instruction.ApplyActions.of(
                        new Action.Move(Field.ETH_DST, 0, Field.XXREG2, 0, MAC_BITS),
                        new Action.Move(Field.ETH_SRC, Field.ETH_DST),
                        new Action.Move(Field.XXREG2, 0, Field.ETH_SRC, 0, MAC_BITS),
                        new Action.Move(destination, 0, Field.XXREG2, 0, destination.bits()),
                        new Action.Move(source, destination),
                        new Action.Move(Field.XXREG2, 0, source, 0, source.bits()),
                        new Action.SetField(icmpType(family), echoReply(family)),
                        new Action.SetField(Field.IP_TTL, TTL),
                        new Action.InPort()));
    }

    private static Field icmpType(IpFamily family) {
        return switch (family) {
            case IPV4 -> Field.ICMPV4_TYPE;
            case IPV6 -> Field.ICMPV6_TYPE;
        };
    }

    private static Field icmpCode(IpFamily family) {
        return switch (family) {
            case IPV4 -> Field.ICMPV4_CODE;
            case IPV6 -> Field.ICMPV6_CODE;
        };
    }

    private static int echoRequest(IpFamily family) {
        return switch (family) {
            case IPV4 -> 8;
            case IPV6 -> 128;
        };
    }

    private static int echoReply(IpFamily family) {
        return switch (family) {
            case IPV4 -> 0;
            case IPV6 -> 129;
        };
    }
}
