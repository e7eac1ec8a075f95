package io.quorumlb.ovs.pipeline.slot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.install.CookieOwner;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.OvsBridge;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.openflow.SwitchWatcher;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.limit.ControllerLimit;
import io.quorumlb.ovs.testbed.DualStackFixture;
import io.quorumlb.ovs.testbed.DualStackFixture.Role;
import io.quorumlb.ovs.testbed.DualStackLab;
import io.quorumlb.ovs.testbed.EmptyPoolFixture;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks the client's view of a listener with an empty pool, with real kernels and a real Open vSwitch. */
@Tag("slow")
class EmptyPoolPacketsTest {
    private static final int TRIES = 12;

    /** The client's ports are random. With this many, they miss one of two members once in 10^19 times. */
    private static final int TRIES_FOR_ALL_MEMBERS = 64;

    private static final String REFUSED = "nothing ConnectionRefusedError [Errno 111] Connection refused";

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private static Path directory;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static DualStackLab lab;

    @BeforeAll
    static void start() {
        lab = new DualStackLab(directory);
    }

    @AfterAll
    static void stop() {
        if (lab != null) {
            lab.close();
        }
    }

    private static OvsDatapath datapath() {
        return new OvsDatapath(
                new OvsBridge(directory, PrivateSwitch.BRIDGE),
                new CookieOwner(Cookie.OWNER, Cookie.OWNER_MASK),
                SwitchWatcher.none(),
                Optional::empty);
    }

    private static void install(SwitchIntent intent) throws DatapathException {
        try (var datapath = datapath()) {
            datapath.install(FlowDelta.between(datapath.readBack().ownFlows(), Pipeline.flows(intent)));
        }
    }

    /** Asserts that every request to the first VIP is refused. */
    private static void assertRefused(IpFamily family, String protocol, int port) {
        assertEquals(
                Collections.nCopies(TRIES, REFUSED),
                lab.askWithRetries(lab.router(), requests(family, protocol, port, TRIES)),
                protocol + " port " + port);
    }

    private static Object[] requests(IpFamily family, String protocol, int port, int count) {
        return new Object[] {
            protocol,
            DualStackFixture.address(family, DualStackLab.CLIENT_NETWORK, 1),
            DualStackFixture.vip(family, 1),
            port,
            count
        };
    }

    private static long failClosed(int pool) throws DatapathException {
        return counted(Cookie.Kind.FAIL_CLOSE, pool);
    }

    private static long counted(Cookie.Kind kind, int pool) throws DatapathException {
        lab.ovs().appctl("revalidator/purge");
        try (var datapath = datapath()) {
            return datapath.readBack().own().values().stream()
                    .filter(installed -> Cookie.isKind(installed.flow().cookie(), kind))
                    .filter(installed -> Cookie.pool(installed.flow().cookie()) == pool)
                    .mapToLong(InstalledFlow::packets)
                    .sum();
        }
    }

    /** Returns who answered at TCP port 80 of the first VIP, by address; "nothing" stands for a try without answer. */
    private static Set<String> answers(IpFamily family) {
        return responders(
                lab.askWithRetries(lab.router(), requests(family, "tcp", 80, TRIES_FOR_ALL_MEMBERS)),
                TRIES_FOR_ALL_MEMBERS);
    }

    private static Set<String> responders(List<String> lines, int tries) {
        assertEquals(tries, lines.size());
        return lines.stream()
                .map(line -> line.startsWith("nothing") ? "nothing" : line.split(" ", -1)[1])
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> members(IpFamily family, Role role) {
        return DualStackFixture.members().stream()
                .filter(member -> member.family() == family && member.role() == role)
                .map(DualStackFixture.Site::address)
                .map(IpAddress::toString)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @ParameterizedTest(name = "{0}")
    @EnumSource(IpFamily.class)
    void dropGivesNoAnswerAndIsCounted(IpFamily family) throws Exception {
        install(EmptyPoolFixture.empty(_ -> new EmptyPolicy.Drop()));
        long before = failClosed(DualStackFixture.pool(family, Role.PORTS));
        assertEquals(Set.of("nothing"), responders(lab.ask(lab.router(), requests(family, "tcp", 80, TRIES)), TRIES));
        assertTrue(failClosed(DualStackFixture.pool(family, Role.PORTS)) - before >= TRIES);
    }

    @ParameterizedTest(name = "{0}")
    @EnumSource(IpFamily.class)
    void failOpenIsAnsweredByTheMembersThatAreNotUp(IpFamily family) throws Exception {
        install(EmptyPoolFixture.empty(_ -> new EmptyPolicy.FailOpen()));
        assertEquals(members(family, Role.PORTS), answers(family));
    }

    @ParameterizedTest(name = "{0}")
    @EnumSource(IpFamily.class)
    void fallbackIsAnsweredByTheOtherPoolsMemberUntilTheOwnAreBack(IpFamily family) throws Exception {
        Function<IpFamily, EmptyPolicy> policy = EmptyPoolFixture::fallback;
        install(EmptyPoolFixture.serving(policy));
        assertEquals(members(family, Role.PORTS), answers(family));
        install(EmptyPoolFixture.empty(policy));
        assertEquals(members(family, Role.ALL_PORTS), answers(family));
        install(EmptyPoolFixture.serving(policy));
        assertEquals(members(family, Role.PORTS), answers(family));
    }

    /** A client that is told nothing gives up after half a second with another error. */
    @ParameterizedTest(name = "{0}")
    @EnumSource(IpFamily.class)
    void rejectRespondsToTcpAndUdpClientsUntilMembersReturn(IpFamily family) throws Exception {
        try (var node = datapath()) {
            Function<IpFamily, EmptyPolicy> policy = _ -> new EmptyPolicy.Reject();
            List<Flow> empty = Pipeline.flows(EmptyPoolFixture.empty(policy));
            node.install(FlowDelta.between(node.readBack().ownFlows(), empty));
            assertRefused(family, "tcp", 80);
            assertRefused(family, "udp", 53);
            assertRefused(family, "udp", 9001);
            assertTrue(node.rejections() >= 3L * TRIES);
            assertTrue(
                    FlowDelta.between(node.readBack().ownFlows(), empty).isEmpty(),
                    "what was read back is what was wanted");
            node.install(
                    FlowDelta.between(node.readBack().ownFlows(), Pipeline.flows(EmptyPoolFixture.serving(policy))));
            assertTrue(answers(family).containsAll(members(family, Role.PORTS)));
        }
    }

    @Test
    void aFloodIsAnsweredUpToTheBoundAndCountedAsAWhole() throws Exception {
        IpFamily family = IpFamily.IPV4;
        int pool = DualStackFixture.pool(family, Role.PORTS);
        try (var node = datapath()) {
            node.install(FlowDelta.between(
                    node.readBack().ownFlows(), Pipeline.flows(EmptyPoolFixture.empty(_ -> new EmptyPolicy.Reject()))));
            long before = counted(Cookie.Kind.REJECT, pool);
            String[] flood = lab.ask(
                            lab.router(),
                            "flood",
                            DualStackFixture.address(family, DualStackLab.CLIENT_NETWORK, 1),
                            DualStackFixture.vip(family, 1),
                            53,
                            15_000)
                    .getFirst()
                    .split(" ", -1);
            long sent = Long.parseLong(flood[0]);
            double seconds = Double.parseDouble(flood[1]);
            // A busy machine loses some before the switch sees them.
            long counted = counted(Cookie.Kind.REJECT, pool) - before;
            long answered = node.rejections();
            assertTrue(counted <= sent && counted > sent / 2, () -> "%d of %d counted".formatted(counted, sent));
            long bound = (long) (ControllerLimit.REJECTIONS.total().burst()
                    + ControllerLimit.REJECTIONS.total().rate() * (seconds + 1));
            assertTrue(
                    answered > 100 && answered <= counted && answered <= bound,
                    () -> "%d of %d in %s s answered".formatted(answered, sent, seconds));
        }
    }

    /** The switch deletes the flows that start with a deleted meter: those of the groups of clients. */
    @Test
    void deletedMeterIsRestoredWithItsFlows() throws Exception {
        IpFamily family = IpFamily.IPV6;
        List<Flow> desired = Pipeline.flows(EmptyPoolFixture.empty(_ -> new EmptyPolicy.Reject()));
        try (var node = datapath()) {
            node.install(FlowDelta.between(node.readBack().ownFlows(), desired));
            lab.ovs().ofctl("del-meters");
            FlowDelta missing = FlowDelta.between(node.readBack().ownFlows(), desired);
            assertEquals(
                    Set.of(Cookie.Kind.CLIENT_LIMIT),
                    missing.add().stream()
                            .map(flow -> Cookie.kind(flow.cookie()).orElseThrow())
                            .collect(Collectors.toSet()));
            node.install(missing);
            String meters = lab.ovs().ofctl("dump-meters");
            assertTrue(
                    meters.contains("meter=%d "
                            .formatted(ControllerLimit.REJECTIONS.total().id())),
                    meters);
            assertRefused(family, "tcp", 80);
        }
    }

    @Test
    void existingMeterGetsItsRate() throws Exception {
        lab.ovs().ofctl("del-meters");
        lab.ovs().ofctl("add-meter", "meter=0x5155,pktps,burst,bands=type=drop,rate=1,burst_size=1");
        install(DualStackFixture.intent());
        install(EmptyPoolFixture.empty(_ -> new EmptyPolicy.Reject()));
        String meters = lab.ovs().ofctl("dump-meters");
        assertTrue(meters.contains("meter=20821 pktps burst bands=") && meters.contains("rate=2000"), meters);
    }
}
