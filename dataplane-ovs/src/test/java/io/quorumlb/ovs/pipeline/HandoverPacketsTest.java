package io.quorumlb.ovs.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedPool;
import io.quorumlb.ovs.testbed.DualStackFixture;
import io.quorumlb.ovs.testbed.DualStackFixture.Role;
import io.quorumlb.ovs.testbed.DualStackLab;
import io.quorumlb.ovs.testbed.PersistentClient;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.testing.OvsTools;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Real connections through a real switch, while a member is drained and comes back. */
@Tag("slow")
public class HandoverPacketsTest {
    private static final int PORT = 9050;
    private static final List<Integer> NETWORKS = List.of(20, 30);

    private static final String LINUX_SIZE = "net.netfilter.nf_conntrack_buckets";
    private static final String LINUX_MAX = "net.netfilter.nf_conntrack_max";
    private static final Pattern THROWN_OUT = Pattern.compile("early_drop=(\\d+)");

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private static Path directory;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static DualStackLab lab;

    private static final List<Process> SERVERS = new ArrayList<>();

    @BeforeAll
    static void start() throws IOException {
        lab = new DualStackLab(directory);
        for (int network : NETWORKS) {
            var arguments = new ArrayList<Object>(List.of(PORT));
            DualStackFixture.members().stream()
                    .filter(member -> member.network() == network && member.role() == Role.PORTS)
                    .forEach(member -> arguments.add(member.address()));
            Process server = lab.start(lab.host(network), "named_members", arguments.toArray());
            SERVERS.add(server);
            assertEquals("ready", server.inputReader().readLine());
        }
    }

    @AfterAll
    static void stop() {
        SERVERS.forEach(Process::destroy);
        if (lab != null) {
            lab.close();
        }
    }

    private static PersistentClient client(IpFamily family) throws IOException {
        return new PersistentClient(lab, family, Protocol.TCP, PORT);
    }

    private static OvsDatapath datapath() {
        return lab.datapath();
    }

    private static void install(OvsDatapath node, SlotFunction function, ServedPool pool) throws Exception {
        PoolChanges.install(node, PoolChanges.site(function, pool, UnaryOperator.identity()));
    }

    private static ServedPool pool(IpFamily family) {
        return DualStackFixture.intent()
                .pool(DualStackFixture.pool(family, Role.PORTS))
                .orElseThrow();
    }

    private static ServedPool drained(ServedPool pool) {
        return PoolChanges.drained(pool);
    }

    /** Returns the first member's slots: those that the drain moves. */
    private static Handover handover(ServedPool before) {
        return handover(PoolChanges.elders(before));
    }

    private static Handover handover(SlotTable elders) {
        return new Handover(Optional.of(elders), new TreeSet<>(), true);
    }

    private static String name(ServedPool pool, int member) {
        return pool.members().get(member).address().toString();
    }

    @ParameterizedTest(name = "{0} by {1}")
    @CsvSource({"IPV4, MULTIPATH", "IPV6, MULTIPATH", "IPV4, DP_HASH", "IPV6, DP_HASH"})
    void aDrainAndAReturnBreakNoConnection(IpFamily family, SlotFunction function) throws Exception {
        ServedPool all = pool(family);
        String both = name(all, 0) + " " + name(all, 1);
        try (var node = datapath();
                var client = client(family)) {
            install(node, function, all);
            assertEquals("0 " + both, client.open(40));
            install(node, function, drained(all).with(handover(all)));
            assertEquals("0 " + name(all, 1), client.open(40));
            assertEquals("0 " + name(all, 1), client.open(10));
            assertTrue(tracked(all.id()) > 10, "those of slots that have moved");
            install(node, function, all.with(handover(all)));
            assertEquals("0 " + both, client.open(40));
            assertEquals("0 " + both, client.open(40));
        }
    }

    /** A packet's slot is its hash modulo their number, by both functions: else those that do not move would break as well. */
    @ParameterizedTest(name = "{0}")
    @EnumSource(names = {"MULTIPATH", "DP_HASH"})
    void moreSlotsAndAnotherAlgorithmBreakNoConnection(SlotFunction function) throws Exception {
        ServedPool small = PoolChanges.upgraded(pool(IpFamily.IPV4), HashAlgoVersion.V1, 1024);
        ServedPool large = PoolChanges.upgraded(small, HashAlgoVersion.V1, 4096);
        ServedPool other = PoolChanges.upgraded(large, HashAlgoVersion.V2, 4096);
        try (var node = datapath();
                var client = client(IpFamily.IPV4)) {
            install(node, function, small);
            assertUnbroken(client.open(60));
            install(node, function, large.with(handover(PoolChanges.elders(large, small.table()))));
            assertUnbroken(client.open(40));
            install(node, function, other.with(handover(PoolChanges.elders(other, small.table(), large.table()))));
            assertUnbroken(client.open(40));
            assertUnbroken(client.open(0));
            install(node, function, other);
            assertTrue(!client.open(0).startsWith("0 "), "without the handover they do");
        }
    }

    /** The member answers its SYN by what belongs to the old connection, and has to hear that nobody knows that any more. */
    @ParameterizedTest(name = "{0} by {1}")
    @CsvSource({"IPV4, MULTIPATH", "IPV6, MULTIPATH", "IPV4, DP_HASH"})
    void aClientThatLostItsPowerComesBackByTheSamePorts(IpFamily family, SlotFunction function) throws Exception {
        ServedPool all = pool(family);
        try (var node = datapath();
                var client = client(family)) {
            install(node, function, all);
            assertUnbroken(client.open(30));
            install(node, function, drained(all).with(handover(all)));
            assertEquals("0 " + name(all, 1), client.openAnew());
            assertEquals("0 " + name(all, 1), client.openAnew());
            assertUnbroken(client.open(0));
        }
    }

    private static void assertUnbroken(String said) {
        assertTrue(said.startsWith("0 "), said);
    }

    /** Another node has no memory of them: only those that are older than the change may break there. */
    @Test
    void onceTheOlderOnesAreRememberedAnyNodeCarriesTheNewerOnes() throws Exception {
        ServedPool all = pool(IpFamily.IPV4);
        ServedPool drained = drained(all);
        Handover learning = handover(all);
        SortedMap<Integer, Integer> owners = new TreeMap<>();
        for (int slot = 0; slot < all.table().slots(); slot++) {
            if (learning.previousOwner(slot) != SlotTable.NO_OWNER) {
                owners.put(slot, drained.table().owner(slot));
            }
        }
        Handover remembered = handover(SlotTable.readBack(all.table().definition(), owners));
        try (var node = datapath();
                var older = client(IpFamily.IPV4);
                var newer = client(IpFamily.IPV4)) {
            install(node, SlotFunction.MULTIPATH, all);
            assertUnbroken(older.open(40));
            install(node, SlotFunction.MULTIPATH, drained.with(learning));
            assertUnbroken(older.open(0));
            assertUnbroken(newer.open(40));
            install(node, SlotFunction.MULTIPATH, drained.with(remembered));
            assertUnbroken(older.open(0));
            assertUnbroken(newer.open(0));
            lab.ovs().appctl("dpctl/flush-conntrack", "zone=" + all.id());
            assertUnbroken(newer.open(0));
            assertTrue(!older.open(0).startsWith("0 "));
        }
    }

    @Test
    void whoDeletesOurRowsMeanwhileBreaksNothingOnceTheyAreBack() throws Exception {
        ServedPool all = pool(IpFamily.IPV4);
        try (var node = datapath();
                var client = client(IpFamily.IPV4)) {
            install(node, SlotFunction.MULTIPATH, all);
            assertUnbroken(client.open(40));
            install(node, SlotFunction.MULTIPATH, drained(all).with(handover(all)));
            assertUnbroken(client.open(40));
            lab.ovs().ofctl("del-flows", "table=12");
            install(node, SlotFunction.MULTIPATH, drained(all).with(handover(all)));
            assertUnbroken(client.open(0));
        }
    }

    /** A flood fills it; who comes then goes to the elder, and stays there. Linux forgets then what nobody has answered. */
    @Test
    void aFullTrackerBreaksNothing() throws Exception {
        ServedPool all = pool(IpFamily.IPV4);
        try (var node = datapath();
                var client = client(IpFamily.IPV4)) {
            install(node, SlotFunction.MULTIPATH, all);
            assertUnbroken(client.open(40));
            install(node, SlotFunction.MULTIPATH, drained(all).with(handover(all)));
            assertUnbroken(client.open(5));
            if (PrivateSwitch.onKernel()) {
                assertUnbroken(client.open(15));
                assertUnbroken(client.open(0));
                overflowLinux();
            } else {
                lab.ovs().appctl("dpctl/ct-set-limits", "zone=%d,limit=3".formatted(all.id()));
                assertEquals("0 " + name(all, 0) + " " + name(all, 1), client.open(60));
                assertUnbroken(client.open(10));
            }
            assertUnbroken(client.open(0));
        }
    }

    /** Makes Linux's table small, and sends SYNs until three connections have been thrown out for each place in it. */
    private static void overflowLinux() throws IOException {
        String was = OvsTools.run(List.of("sysctl", "-n", LINUX_SIZE, LINUX_MAX));
        sizeLinux("1024", "1024");
        Process flood = lab.flood("syn", DualStackFixture.vip(IpFamily.IPV4, 1), PORT, 300);
        try {
            for (long thrownOut = 0; thrownOut < 3 * 1024; lab.router().run("sleep", "1")) {
                if (!flood.isAlive()) {
                    throw new AssertionError("the flood is over, and the table has thrown out only %d: %s"
                            .formatted(thrownOut, lab.complaints("flood")));
                }
                thrownOut = THROWN_OUT
                        .matcher(lab.node().run("conntrack", "-S"))
                        .results()
                        .mapToLong(processor -> Long.parseLong(processor.group(1)))
                        .sum();
            }
        } finally {
            flood.destroy();
            String[] sizes = was.strip().split("\\s+", 2);
            sizeLinux(sizes[0], sizes[1]);
        }
    }

    private static void sizeLinux(String size, String max) {
        OvsTools.run(List.of("sysctl", "-qw", LINUX_SIZE + "=" + size, LINUX_MAX + "=" + max));
    }

    /** Of invented clients, for a minute; both kinds make entries in the tracker. */
    @ParameterizedTest
    @ValueSource(strings = {"syn", "ack"})
    @Tag("long")
    void aFloodBreaksNothing(String kind) throws Exception {
        ServedPool all = pool(IpFamily.IPV4);
        try (var node = datapath();
                var client = client(IpFamily.IPV4)) {
            install(node, SlotFunction.MULTIPATH, all);
            assertUnbroken(client.open(40));
            install(node, SlotFunction.MULTIPATH, drained(all).with(handover(all)));
            Process flood = lab.flood(kind, DualStackFixture.vip(IpFamily.IPV4, 1), PORT, 60);
            try {
                while (flood.isAlive()) {
                    assertUnbroken(client.open(5));
                    lab.router().run("sleep", "1");
                }
                assertUnbroken(client.open(0));
                String sent = flood.inputReader().readLine();
                assertTrue(Integer.parseInt(sent.substring(0, sent.indexOf(' '))) > 100_000, sent);
            } finally {
                flood.destroy();
            }
        }
    }

    @Test
    void whatADrainedMemberStillHasIsCounted() throws Exception {
        ServedPool all = pool(IpFamily.IPV4);
        int first = all.members().getFirst().id();
        try (var node = datapath()) {
            install(node, SlotFunction.MULTIPATH, all);
            try (var client = client(IpFamily.IPV4)) {
                assertUnbroken(client.open(40));
                install(node, SlotFunction.MULTIPATH, drained(all).with(handover(all)));
                for (int round = 0; round < 3; round++) {
                    assertUnbroken(client.open(0));
                }
                long left = awaitLeft(node, first, connections -> connections > 5);
                assertTrue(left < 40, () -> "all of them, although half are the other member's: " + left);
                assertUnbroken(client.open(10));
                assertUnbroken(client.open(0));
                lab.router().run("sleep", "2");
                assertEquals(left, left(node, first), "each counts once, and new ones are not its");
            }
            awaitLeft(node, first, connections -> connections == 0);
        }
    }

    /** Nobody sends a reset again: a member that misses it keeps the connection for good. */
    @ParameterizedTest(name = "{0}")
    @EnumSource(IpFamily.class)
    void aDrainedMemberHearsThatItsClientsReset(IpFamily family) throws Exception {
        ServedPool all = pool(family);
        List<String> ofOtherTests = connectionsOfMembers();
        List<String> open = new ArrayList<>();
        try (var node = datapath()) {
            install(node, SlotFunction.MULTIPATH, all);
            try (var client = client(family)) {
                assertEquals("0 " + name(all, 0) + " " + name(all, 1), client.open(40));
                install(node, SlotFunction.MULTIPATH, drained(all).with(handover(all)));
                for (int round = 0; round < 3; round++) {
                    assertUnbroken(client.open(0));
                }
                open.addAll(connectionsOfMembers());
                open.removeAll(ofOtherTests);
                assertTrue(open.size() > 30, open::toString);
            }
            for (int i = 0; i < 150 && !open.isEmpty(); i++) {
                lab.router().run("sleep", "0.2");
                open.retainAll(connectionsOfMembers());
            }
            assertEquals(List.of(), open);
        }
    }

    /** Returns both ends of each. */
    private static List<String> connectionsOfMembers() {
        return NETWORKS.stream()
                .flatMap(network -> lab.host(network)
                        .run("ss", "-Htn", "state", "established", "sport", ":" + PORT)
                        .lines())
                .map(line -> line.strip().split("\\s+", 4))
                .map(columns -> columns[2] + " " + columns[3])
                .toList();
    }

    private static long awaitLeft(OvsDatapath node, int member, LongPredicate wanted) throws Exception {
        long last = -1;
        for (int i = 0; i < 20; i++) {
            long now = left(node, member);
            if (now == last && wanted.test(now)) {
                return now;
            }
            last = now;
            lab.router().run("sleep", "1");
        }
        throw new AssertionError("the switch has counted %d connections".formatted(last));
    }

    private static long left(OvsDatapath node, int member) throws Exception {
        SortedMap<FlowCounterKey, PacketCount> totals =
                FlowCounters.none().read(node.readBack(), _ -> true).totals();
        return totals.getOrDefault(new FlowCounterKey.Heard(member), PacketCount.ZERO)
                        .packets()
                - totals.getOrDefault(new FlowCounterKey.Ended(member), PacketCount.ZERO)
                        .packets();
    }

    @Test
    void withoutItTheyBreak() throws Exception {
        ServedPool all = pool(IpFamily.IPV4);
        try (var node = datapath();
                var client = client(IpFamily.IPV4)) {
            install(node, SlotFunction.MULTIPATH, all);
            assertUnbroken(client.open(40));
            install(node, SlotFunction.MULTIPATH, drained(all));
            assertTrue(!client.open(1).startsWith("0 "));
        }
    }

    /** Else a busy pool would fill the tracker. */
    @Test
    @Tag("long")
    void whatHasEndedIsForgottenSoon() throws Exception {
        ServedPool all = pool(IpFamily.IPV4);
        try (var node = datapath()) {
            install(node, SlotFunction.MULTIPATH, all);
            install(node, SlotFunction.MULTIPATH, drained(all).with(handover(all)));
            try (var client = client(IpFamily.IPV4)) {
                assertUnbroken(client.open(60));
                assertTrue(tracked(all.id()) > 10);
            }
            // 30 s, and up to 20 s until the tracker sweeps.
            lab.router().run("sleep", "60");
            assertEquals(0, tracked(all.id()));
        }
    }

    private static long tracked(int pool) {
        if (PrivateSwitch.onKernel()) {
            return lab.ovs()
                    .appctl("dpctl/dump-conntrack", "zone=" + pool)
                    .lines()
                    .count();
        }
        try (var node = datapath()) {
            return node.trackedConnections().of(pool, Protocol.TCP).orElseThrow();
        }
    }

    /** The tracker forgets what it takes for half open after 30 s. */
    @Test
    @Tag("long")
    void aNewConnectionMayBeSilentForLong() throws Exception {
        ServedPool all = pool(IpFamily.IPV4);
        try (var node = datapath();
                var client = client(IpFamily.IPV4)) {
            install(node, SlotFunction.MULTIPATH, all);
            assertUnbroken(client.open(10));
            install(node, SlotFunction.MULTIPATH, drained(all).with(handover(all)));
            assertUnbroken(client.open(30));
            lab.router().run("sleep", "45");
            assertUnbroken(client.open(1));
        }
    }
}
