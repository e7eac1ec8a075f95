package io.quorumlb.ovs.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.hash.SlotFormula;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.testbed.DualStackFixture;
import io.quorumlb.ovs.testbed.DualStackFixture.Role;
import io.quorumlb.ovs.testbed.DualStackLab;
import io.quorumlb.ovs.testbed.NamespaceMarks;
import io.quorumlb.testing.Namespace;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Real packets of real kernels through a real Open vSwitch, the same in both families. */
@Tag("slow")
public class RealPacketsTest {
    private static final int TCP = 6;
    private static final int UDP = 17;
    private static final int TRIES = 24;

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private static Path directory;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static DualStackLab lab;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static OvsDatapath node;

    private SlotFunction function = SlotFunction.MULTIPATH;

    @BeforeAll
    static void start() throws DatapathException {
        lab = new DualStackLab(directory);
        node = lab.datapath();
        node.install(FlowDelta.between(node.readBack().ownFlows(), Pipeline.flows(DualStackFixture.intent())));
    }

    @AfterAll
    static void stop() {
        if (node != null) {
            node.close();
        }
        if (lab != null) {
            lab.close();
        }
    }

    private static OvsDatapath datapath() {
        return lab.datapath();
    }

    /** Returns the packets that flows counted, as the switch knows them now. */
    private static long counted(Predicate<InstalledFlow> flows) throws Exception {
        lab.ovs().appctl("revalidator/purge");
        try (var datapath = datapath()) {
            return datapath.readBack().own().values().stream()
                    .filter(flows)
                    .mapToLong(InstalledFlow::packets)
                    .sum();
        }
    }

    private static Predicate<InstalledFlow> kind(Cookie.Kind kind) {
        return installed -> Cookie.isKind(installed.flow().cookie(), kind);
    }

    private static IpAddress client(IpFamily family) {
        return DualStackFixture.address(family, DualStackLab.CLIENT_NETWORK, 1);
    }

    private static DualStackFixture.Site only(IpFamily family, Role role) {
        return DualStackFixture.members().stream()
                .filter(member -> member.family() == family && member.role() == role)
                .findFirst()
                .orElseThrow();
    }

    /** Asks a port of a VIP many times; every answer must be that of the owner of the slot, asked on the right port. */
    private Set<Integer> served(IpFamily family, Role role, int protocol, int vip, int port, int memberPort) {
        IpAddress address = DualStackFixture.vip(family, vip);
        int pool = DualStackFixture.pool(family, role);
        Set<Integer> members = new TreeSet<>();
        for (String line : lab.askWithRetries(
                lab.router(), protocol == TCP ? "tcp" : "udp", client(family), address, port, TRIES)) {
            int ownPort = line.startsWith("nothing") ? 0 : Integer.parseInt(line.substring(0, line.indexOf(' ')));
            var tuple = new Tuple(client(family), address, protocol, ownPort, port);
            int slot = SlotFormula.slot(function, HashFields.FIVE_TUPLE, tuple, pool, DualStackFixture.SLOTS);
            int owner = DualStackFixture.table(family, role).owner(slot);
            members.add(owner);
            IpAddress member = DualStackFixture.members().get(owner - 1).address();
            assertEquals(
                    "%d %s %d %s %d".formatted(ownPort, member, memberPort, client(family), ownPort),
                    line,
                    () -> "asked %s port %d by protocol %d".formatted(address, port, protocol));
        }
        return members;
    }

    @ParameterizedTest(name = "{0}")
    @EnumSource(IpFamily.class)
    void everyKindOfListenerIsServedByTheOwnerOfTheSlot(IpFamily family) {
        assertEquals(2, served(family, Role.PORTS, TCP, 1, 80, 8080).size(), "both members serve");
        assertEquals(2, served(family, Role.PORTS, UDP, 1, 53, 5353).size(), "both members serve");
        for (int port : List.of(9000, 9012, 9019, 9100)) {
            served(family, Role.PORTS, TCP, 1, port, port);
        }
        for (int port : List.of(9000, 9004)) {
            served(family, Role.PORTS, UDP, 1, port, port);
        }
        for (int port : List.of(80, 9012, 12345)) {
            served(family, Role.ALL_PORTS, TCP, 2, port, port);
        }
        for (int port : List.of(53, 12345)) {
            served(family, Role.ALL_PORTS, UDP, 2, port, port);
            served(family, Role.EVERYTHING, UDP, 3, port, port);
        }
        served(family, Role.EVERYTHING, TCP, 3, 12345, 12345);
        served(family, Role.PORTS, TCP, 3, 80, 8081);
        assertEquals(
                Collections.nCopies(
                        5,
                        "0 %s %s %s 0"
                                .formatted(
                                        only(family, Role.EVERYTHING).address(),
                                        DualStackLab.PROTOCOL,
                                        client(family))),
                lab.askWithRetries(
                        lab.router(), "ip", client(family), DualStackFixture.vip(family, 3), DualStackLab.PROTOCOL, 5));
    }

    @ParameterizedTest(name = "{0}")
    @EnumSource(IpFamily.class)
    void pingsOfVipsGatewaysAndTheNodeItselfAreAnswered(IpFamily family) {
        for (int bytes : List.of(0, 1, 56, 1400)) {
            for (int vip = 1; vip <= 3; vip++) {
                echoed(lab.router(), client(family), DualStackFixture.vip(family, vip), bytes);
            }
            for (IpAddress gateway : DualStackFixture.gateways(family, 20)) {
                echoed(lab.host(20), only(family, Role.PORTS).address(), gateway, bytes);
            }
        }
        echoed(lab.router(), DualStackFixture.address(family, 10, 1), DualStackFixture.address(family, 10, 11), 56);
        echoed(lab.host(20), only(family, Role.PORTS).address(), DualStackFixture.address(family, 20, 11), 56);
    }

    private static void echoed(Namespace from, IpAddress source, IpAddress destination, int bytes) {
        assertEquals(
                Collections.nCopies(3, "0 echoed"),
                lab.askWithRetries(from, "ping", source, destination, bytes, 3),
                () -> "%d bytes from %s to %s".formatted(bytes, source, destination));
    }

    @ParameterizedTest(name = "{0}")
    @EnumSource(IpFamily.class)
    void dropsAreCountedByCause(IpFamily family) throws Exception {
        long fragments = counted(kind(Cookie.Kind.FRAGMENT));
        IpAddress first = DualStackFixture.vip(family, 1);
        List<String> large = lab.ask(lab.router(), "udp", client(family), first, 53, 2, 3000);
        assertTrue(large.stream().allMatch(line -> line.startsWith("nothing")), large::toString);
        assertEquals(6, counted(kind(Cookie.Kind.FRAGMENT)) - fragments, "two datagrams of three fragments");
        long unknown = counted(kind(Cookie.Kind.UNKNOWN_PORT));
        List<String> closed = lab.ask(lab.router(), "udp", client(family), first, 54, 2);
        assertTrue(closed.stream().allMatch(line -> line.startsWith("nothing")), closed::toString);
        assertEquals(2, counted(kind(Cookie.Kind.UNKNOWN_PORT)) - unknown);
    }

    /**
     * Neighbour entries go stale after half a second here and are then confirmed by asking the node alone. Were that not
     * answered, packets would stop until everybody is asked anew, as happens every half an hour to those who forget it.
     */
    @ParameterizedTest(name = "{0}")
    @EnumSource(IpFamily.class)
    void unicastNeighbourRequestsAreAnswered(IpFamily family) throws Exception {
        IpAddress vip = DualStackFixture.vip(family, 1);
        impatient(lab.router(), family, "eth10");
        impatient(lab.host(20), family, "eth20");
        impatient(lab.host(30), family, "eth30");
        Predicate<InstalledFlow> answers = installed -> installed.flow().key().table() == 0
                && installed.flow().key().priority() == 990
                && installed.flow().key().toString().contains(family == IpFamily.IPV4 ? "arp" : "icmp6");
        long before = counted(answers);
        assertEquals(List.of("80 of 80"), lab.askWithRetries(lab.router(), "steady", client(family), vip, 53, 8));
        long rounds = counted(answers) - before;
        assertTrue(rounds >= 8, () -> "questions answered in 8 s: " + rounds);
        confirmed(lab.router(), "eth10", vip, DualStackFixture.own(10).toString());
        // Of the hosts, the one that served has its gateway's address; others may know the node from elsewhere.
        DualStackFixture.Site served = DualStackFixture.members().stream()
                .filter(member -> member.family() == family && member.role() == Role.PORTS)
                .filter(member -> lab.host(member.network())
                        .ip("neigh", "show", gateway(family, member).toString(), "dev", "eth" + member.network())
                        .contains(DualStackFixture.own(member.network()).toString()))
                .findFirst()
                .orElseThrow();
        confirmed(
                lab.host(served.network()),
                "eth" + served.network(),
                gateway(family, served),
                DualStackFixture.own(served.network()).toString());
    }

    /** A snooping switch hands a question for an address only to who has reported its group. */
    @Test
    void multicastQueryReturnsTheNodesGroups() {
        IpAddress group = IpAddress.parse("ff02::1:ff00:11");
        List<String> reported = lab.groups(20, group);
        assertTrue(reported.contains(group.toString()), reported::toString);
    }

    /** A host drops a default route by a neighbour that calls itself no router. */
    @Test
    void onlyGatewaysSetTheRouterFlag() {
        for (IpAddress gateway : DualStackFixture.gateways(IpFamily.IPV6, 20)) {
            echoed(lab.host(20), only(IpFamily.IPV6, Role.PORTS).address(), gateway, 56);
            String entry = lab.host(20).ip("neigh", "show", gateway.toString(), "dev", "eth20");
            assertTrue(entry.contains(" router "), entry);
        }
        IpAddress vip = DualStackFixture.vip(IpFamily.IPV6, 1);
        echoed(lab.router(), client(IpFamily.IPV6), vip, 56);
        String entry = lab.router().ip("neigh", "show", vip.toString(), "dev", "eth10");
        assertTrue(entry.contains("lladdr") && !entry.contains(" router "), entry);
    }

    private static IpAddress gateway(IpFamily family, DualStackFixture.Site member) {
        return DualStackFixture.gateways(family, member.network()).get(member.network() == 20 ? 0 : 1);
    }

    private static void confirmed(Namespace namespace, String device, IpAddress address, String mac) {
        String entry = namespace.ip("neigh", "show", address.toString(), "dev", device);
        assertTrue(entry.contains(mac) && !entry.contains("FAILED") && !entry.contains("INCOMPLETE"), entry);
    }

    /** Everybody is asked only for an address that was never known: losing a unicast answer would be seen. */
    private static void impatient(Namespace namespace, IpFamily family, String device) {
        String neigh = "net.%s.neigh.%s.".formatted(family == IpFamily.IPV4 ? "ipv4" : "ipv6", device);
        namespace.run(
                "sysctl",
                "-qw",
                neigh + "base_reachable_time_ms=500",
                neigh + "delay_first_probe_time=0",
                neigh + "retrans_time_ms=200",
                neigh + "mcast_resolicit=0");
        // What is known already would stay so for half a minute.
        namespace.ip("neigh", "flush", "dev", device);
    }

    @Test
    @EnabledIfSystemProperty(named = "quorumlb.datapath", matches = "system")
    void everyKindOfListenerIsServedByThePacketMark() throws DatapathException {
        function = SlotFunction.PACKET_MARK;
        try (var marks = new NamespaceMarks(lab.node(), "own10");
                var marking = datapath().markedBy(marks)) {
            SwitchIntent plain = DualStackFixture.intent();
            marking.install(
                    FlowDelta.between(marking.readBack().ownFlows(), Pipeline.flows(plain.withSlotFunction(function))));
            try {
                assertTrue(marking.fingerprint(DualStackFixture.ROUTER, DualStackFixture.own(10), 8)
                        .supports(function));
                for (IpFamily family : IpFamily.values()) {
                    everyKindOfListenerIsServedByTheOwnerOfTheSlot(family);
                }
            } finally {
                marking.install(FlowDelta.between(marking.readBack().ownFlows(), Pipeline.flows(plain)));
            }
        }
    }
}
