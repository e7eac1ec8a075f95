package io.quorumlb.ovs.pipeline.affinity;

import static io.quorumlb.ovs.testbed.AffinityFixture.PORT;
import static io.quorumlb.ovs.testbed.Conditions.await;
import static io.quorumlb.ovs.testbed.TrackingFixture.reweighted;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.SlotMark;
import io.quorumlb.ovs.connection.ClientAffinity;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.PoolTracking;
import io.quorumlb.ovs.connection.StoredClient;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.install.ClientTable;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.testbed.AffinityFixture;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatHost.Greeting;
import io.quorumlb.ovs.testbed.FlatNetwork;
import io.quorumlb.ovs.testbed.FlatNode;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.ovs.testbed.TrackingFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sends many clients with affinity through three nodes whose controllers record them. */
@Tag("slow")
@Timeout(600)
public class ClientLeasePacketsTest {
    private static final int SLOTS = 256;
    private static final int CROWD = 25;
    private static final int RATE = 100;
    private static final Set<String> FIRST = Set.of("member1");
    private static final Set<String> SECOND = Set.of("member2");
    private static final Pattern PACKETS = Pattern.compile("n_packets=(\\d+)");
    private static final AtomicInteger POOLS = new AtomicInteger();

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static FlatNetwork network;

    private final int pool = POOLS.incrementAndGet();
    private IpFamily family = IpFamily.IPV4;
    private Duration timeout = Duration.ofMinutes(10);
    private int nextClient = 1;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        network = new FlatNetwork(directory, 3);
        AffinityFixture.prepare(network);
    }

    @AfterAll
    static void stop() {
        if (network != null) {
            network.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void clientsThatNoSwitchHasLearnedKeepTheirMemberOnEveryNode(IpFamily tested) throws Exception {
        family = tested;
        serve(onFirst(), 1, 2);
        int recorded = unlearnedCrowd(FIRST);
        awaitEntries(recorded, 1, 1, 2, 3);
        await(() -> {
            long copied = learned(2) + learned(3);
            int first = crowd(FIRST);
            awaitEntries(first, 1, 2, 3);
            return learned(2) + learned(3) == copied && !hasMegaflow(client(first));
        });

        // The entries of these clients still wait for their batch when the slots move.
        int latest = crowd(FIRST);
        install(1, onSecond(), 1, 2);
        assertTrue(hasEntries(1, latest, 1));
        assertEquals(FIRST, visit(latest));
        serve(onSecond(), 1, 2);

        // The next lease looks up the displaced clients, and still learns no new one.
        int newer = unlearnedCrowd(SECOND);
        assertEquals(FIRST, visit(recorded));
        assertEquals(SECOND, visit(newer));
        via(3);
        assertEquals(FIRST, visit(recorded));
        assertEquals(FIRST, visit(latest));
    }

    @Test
    void clientsOfAFailedMemberStayWithTheirNewOneAfterItsRecovery() throws Exception {
        serve(onFirst(), 1, 2);
        int clients = unlearnedCrowd(FIRST);
        Greeting older = network.farClient().connectFrom(client(clients), vip(), PORT);
        serve(onSecond(), 2);
        var _ = unlearnedCrowd(SECOND);
        assertEquals(SECOND, visit(clients));
        awaitEntries(clients, 2, 1, 2, 3);

        serve(onFirst(), 1, 2);
        assertEquals(FlatHost.OK, network.farClient().echo(older, 1));
        var _ = unlearnedCrowd(FIRST);
        assertEquals(SECOND, visit(clients));
    }

    @Test
    void switchLearnsAgainAfterACrashAndTheNextControllerRecordsWhatItMissed() throws Exception {
        serve(onFirst(), 1, 2);
        int recorded = unlearnedCrowd(FIRST);
        awaitEntries(recorded, 1, 1);
        FlatNode node = network.node(1);
        node.datapath().close();
        node.stopController();
        int missed = nextClient++;
        Greeting open = network.farClient().connectFrom(client(missed), vip(), PORT);
        await(() -> !hasLease());
        // The megaflows of the lease outlast it until they are revalidated.
        node.ovs().appctl("revalidator/purge");
        int learned = crowd(FIRST);
        awaitEntries(learned, 1, 2, 3);

        serve(onSecond(), 1, 2);
        for (int number = 1; number <= 3; number++) {
            int asked = number;
            await(() -> entries(asked).getOrDefault(client(missed), 0) == member(1));
        }
        assertEquals(FlatHost.OK, network.farClient().echo(open, 1));
        assertEquals(FIRST, visit(recorded));
        assertEquals(FIRST, visit(learned));
    }

    @Test
    void stoppingControllerWritesItsClientsAndEndsTheLease() throws Exception {
        serve(onFirst(), 1, 2);
        int clients = unlearnedCrowd(FIRST);
        network.node(1).stopController();
        assertFalse(hasLease());
        assertTrue(hasEntries(1, clients, 1));
    }

    @Test
    void peerWhoseControllerDoesNotRespondGetsFrames() throws Exception {
        serve(onFirst(), 1, 2);
        network.node(2).nat().setMute(true);
        try {
            awaitEntries(unlearnedCrowd(FIRST), 1, 1, 2, 3);
        } finally {
            network.node(2).nat().setMute(false);
        }
    }

    @Test
    void packetsOfALastingConnectionKeepAllEntriesAndSilenceEndsThem() throws Exception {
        timeout = Duration.ofSeconds((long) FlatNetwork.SLOWNESS * FlatNetwork.SLOWNESS);
        serve(onFirst(), 1, 2);
        // A lease needs a listing of all shards per sixteenth of the timeout. The emulated machine may need longer, and
        // its switch then learns the clients: the result must be the same.
        int silent = PrivateSwitch.onKernel() ? crowd(FIRST) : unlearnedCrowd(FIRST);
        IpAddress active = client(nextClient++);
        Greeting lasting = network.farClient().connectFrom(active, vip(), PORT);
        awaitEntries(silent, 1, 3);
        // Clients that connect later have expired by then.
        int later = crowd(FIRST);
        awaitEntries(later, 1, 3);
        int latest = crowd(FIRST);
        awaitEntries(latest, 1, 3);
        await(() -> {
            assertEquals(FlatHost.OK, network.farClient().echo(lasting, 1));
            var _ = crowd(FIRST);
            return !entries(3).containsKey(client(latest));
        });
        assertEquals(member(1), entries(1).get(active));
        assertEquals(member(1), entries(3).get(active));
        await(() -> {
            var _ = crowd(FIRST);
            return !entries(1).containsKey(active) && !entries(3).containsKey(active);
        });
    }

    @Test
    void fullShardTakesNoFurtherClient() throws Exception {
        serve(onFirst(), 1, 2);
        IpAddress late = client(0xfffe);
        List<ConnectionEntry> flood = IntStream.iterate(0x0b00_0000, bits -> bits + 1)
                .mapToObj(Ipv4Address::new)
                .filter(source -> ClientEntries.shard(source) == ClientEntries.shard(late))
                .limit(ClientEntries.SHARD_LIMIT)
                .map(source -> ConnectionEntry.ofClient(pool, source, member(1)))
                .toList();
        network.node(1).datapath().connections().restore(TrackingFixture.TAG, flood);
        await(() -> crowd(FIRST) > 0 && hasLease());
        assertEquals(
                "member1", network.farClient().connectFrom(late, vip(), PORT).server());
        int after = IntStream.iterate(0xf000, number -> number + 1)
                .filter(number -> ClientEntries.shard(client(number)) != ClientEntries.shard(late))
                .findFirst()
                .orElseThrow();
        var _ = network.farClient().connectFrom(client(after), vip(), PORT);
        await(() -> entries(1).containsKey(client(after)));
        assertFalse(entries(1).containsKey(late));
        assertTrue(flood.stream().map(ConnectionEntry::client).allMatch(entries(1)::containsKey));
    }

    @Test
    void turningAffinityOffLeavesNoFlowBehind() throws Exception {
        serve(onFirst(), 1, 2);
        var _ = crowd(FIRST);
        serve(onSecond(), 1, 2);
        var _ = unlearnedCrowd(SECOND);
        network.node(1)
                .install(AffinityFixture.intent(1, vip(), PORT, onSecond().with(PoolTracking.IDLE)));
        assertEquals(
                List.of(),
                flows(1, "cookie=0x%x/0x%x".formatted(ClientEntries.cookie(pool, 0), ClientEntries.POOL_MASK)));
    }

    /** The switch translates flows alike for both datapaths, so a trace shows what the kernel's megaflows match. */
    @ParameterizedTest
    @EnumSource
    void megaflowsMatchTheClientAddressOnlyWithoutALeaseOrInASlotWithALookupFlow(IpFamily tested) throws Exception {
        family = tested;
        var affinity = new ClientAffinity(timeout, new TreeSet<>(List.of(member(1))));
        ServedPool served = onFirst().with(PoolTracking.IDLE.with(affinity));
        SwitchIntent intent = AffinityFixture.intent(1, vip(), PORT, served).withSlotFunction(SlotFunction.PACKET_MARK);
        ClientLease lease = ClientLease.of(intent, served, intent.listeners()).orElseThrow();
        network.node(1).install(intent);
        ClientTable table = network.node(1).datapath().sourceNat().clients();
        table.add(List.of(ClientEntries.flow(pool, client(2), member(1), affinity), lease.lookupFlow(6)));
        assertTrue(matchesAddress(5));

        Flow granted = lease.flow();
        table.add(List.of(new Flow(granted.key(), granted.cookie(), granted.instructions())));
        assertFalse(matchesAddress(5));
        assertTrue(matchesAddress(6));
        table.delete(ClientLease.cookie(pool));
        assertTrue(matchesAddress(5));
    }

    /** Returns true if a megaflow for a new client's SYN in this slot matches the client's whole address. */
    private boolean matchesAddress(int slot) {
        String field = family == IpFamily.IPV4 ? "nw" : "ipv6";
        String trace = network.node(1)
                .ovs()
                .appctl(
                        "ofproto/trace",
                        PrivateSwitch.BRIDGE,
                        "%s,in_port=%d,pkt_mark=%d,dl_dst=%s,%s_src=%s,%s_dst=%s,nw_ttl=64,tcp_src=2000,tcp_dst=%d,tcp_flags=syn"
                                .formatted(
                                        family == IpFamily.IPV4 ? "tcp" : "tcp6",
                                        FlatFixture.PORT,
                                        SlotMark.MARKER | slot,
                                        FlatFixture.nodeMac(1),
                                        field,
                                        client(1),
                                        field,
                                        vip(),
                                        PORT));
        assertTrue(trace.replace("[", "").contains("nat(dst=" + FlatFixture.member(family, 1)), trace);
        return trace.lines()
                .anyMatch(line -> line.startsWith("Megaflow:") && line.contains(field + "_src=" + client(1) + ","));
    }

    /** Returns the first of some new clients, which have connected to node 1 without being learned by its switch. */
    private int unlearnedCrowd(Set<String> members) {
        var first = new AtomicInteger();
        await(() -> crowd(members) > 0 && hasLease());
        await(() -> {
            long learned = learned(1);
            first.set(crowd(members));
            return learned(1) == learned;
        });
        return first.get();
    }

    /** Connects from new addresses, and returns the number of the first. */
    private int crowd(Set<String> members) {
        int first = nextClient;
        nextClient += CROWD;
        assertEquals(members, visit(first));
        return first;
    }

    private Set<String> visit(int first) {
        return Set.copyOf(network.farClient().visit(client(first), CROWD, RATE, vip(), PORT));
    }

    private IpAddress client(int number) {
        return AffinityFixture.client(family, number);
    }

    private IpAddress vip() {
        return FlatFixture.vip(family, pool);
    }

    private int member(int number) {
        return 10 * pool + number;
    }

    private ServedPool onFirst() {
        return reweighted(FlatFixture.pool(pool, Forwarding.SOURCE_NAT, family, PORT, 1, 2), SLOTS, 10, 0);
    }

    private ServedPool onSecond() {
        return reweighted(onFirst(), SLOTS, 0, 10);
    }

    /** Installs a pool in which the members with these numbers may keep their clients. Clients then use node 1. */
    private void serve(ServedPool served, int... members) throws DatapathException {
        for (int node = 1; node <= 3; node++) {
            install(node, served, members);
        }
        via(1);
    }

    private void install(int node, ServedPool served, int... members) throws DatapathException {
        var affinity = new ClientAffinity(
                timeout,
                new TreeSet<>(IntStream.of(members).mapToObj(this::member).toList()));
        network.node(node)
                .install(AffinityFixture.intent(node, vip(), PORT, served.with(PoolTracking.IDLE.with(affinity))));
    }

    private void via(int node) {
        network.router().steer(vip(), node);
    }

    /** Only the packet mark lets the datapath find a slot without matching the address. */
    private static boolean hasMegaflow(IpAddress client) {
        return PrivateSwitch.onKernel()
                && network.nodes().stream()
                        .anyMatch(node -> node.ovs().appctl("dpctl/dump-flows").contains("src=" + client + ","));
    }

    private boolean hasLease() {
        return flows(1, "cookie=0x%x/-1".formatted(ClientLease.cookie(pool))).stream()
                .anyMatch(flow -> flow.contains("hard_timeout=%d,".formatted(ClientLease.SECONDS)));
    }

    /** Returns the number of packets and copies with which a switch has learned or renewed an entry of the pool. */
    private long learned(int node) {
        network.node(node).ovs().appctl("revalidator/wait");
        return flows(node, "table=%d,reg0=%d/0xffff".formatted(PipelineTable.CLIENT_RECORD.id(), pool)).stream()
                .flatMap(flow -> PACKETS.matcher(flow).results())
                .mapToLong(count -> Long.parseLong(count.group(1)))
                .sum();
    }

    private static List<String> flows(int node, String match) {
        return network.node(node)
                .ovs()
                .ofctl("dump-flows", match)
                .lines()
                .filter(line -> line.contains("cookie="))
                .toList();
    }

    private Map<IpAddress, Integer> entries(int node) throws DatapathException {
        Map<IpAddress, Integer> members = new HashMap<>();
        for (StoredClient stored : network.node(node).datapath().connections().clients(pool)) {
            members.put(stored.entry().client(), stored.entry().member());
        }
        return members;
    }

    private boolean hasEntries(int node, int first, int member) throws DatapathException {
        Map<IpAddress, Integer> entries = entries(node);
        return IntStream.range(first, first + CROWD)
                .allMatch(number -> entries.getOrDefault(client(number), 0) == member(member));
    }

    private void awaitEntries(int first, int member, int... nodes) {
        for (int node : nodes) {
            await(() -> hasEntries(node, first, member), () -> "node %d has %s".formatted(node, entries(node)));
        }
    }
}
