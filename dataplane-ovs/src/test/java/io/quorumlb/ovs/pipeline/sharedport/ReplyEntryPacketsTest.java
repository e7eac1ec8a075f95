package io.quorumlb.ovs.pipeline.sharedport;

import static io.quorumlb.ovs.testbed.Conditions.await;
import static io.quorumlb.ovs.testbed.TrackingFixture.handingOver;
import static io.quorumlb.ovs.testbed.TrackingFixture.movedFrom;
import static io.quorumlb.ovs.testbed.TrackingFixture.reweighted;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.CopyKind;
import io.quorumlb.ovs.connection.PoolTracking;
import io.quorumlb.ovs.connection.StoredEntry;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.install.ConnectionTable;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.install.TableMerge;
import io.quorumlb.ovs.pipeline.PoolChanges;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.tracking.CopyFlows;
import io.quorumlb.ovs.testbed.DualStackFixture;
import io.quorumlb.ovs.testbed.EchoProcess;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.ovs.testbed.TrackingFixture;
import io.quorumlb.ovs.testbed.TwoNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Shared member ports and ICMP errors with the replicated connection table, on two switches. Requests pass node 1, and
 * each member replies through another node.
 */
@Tag("slow")
@Timeout(300)
public class ReplyEntryPacketsTest {
    private static final int POOL = 7;
    private static final int OTHER_POOL = 8;
    private static final int SLOTS = 256;
    private static final int COUNT = 12;

    /** Each test has its own client ports, because closed connections stay in TIME_WAIT. */
    private static final AtomicInteger PORTS = new AtomicInteger(20_000);

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private static Path directory;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static TwoNodes lab;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static EchoProcess members;

    @SuppressWarnings("NullAway.Init") // set before each test
    private EchoProcess client;

    private final List<OvsDatapath> nodes = new ArrayList<>();
    private IpFamily family = IpFamily.IPV4;

    @BeforeAll
    static void start() throws IOException {
        lab = new TwoNodes(Files.createDirectory(directory.resolve("lab")));
        members = EchoProcess.members(lab, directory);
    }

    @AfterAll
    static void stop() {
        if (members != null) {
            members.close();
        }
        if (lab != null) {
            lab.close();
        }
    }

    @BeforeEach
    void startClient() throws IOException {
        client = EchoProcess.client(lab, directory);
        TwoNodes.BOTH.forEach(node -> lab.ovs(node).appctl("dpctl/flush-conntrack"));
    }

    @AfterEach
    void resetLab() throws IOException {
        for (int vip = 1; vip <= 3; vip++) {
            run("close %s rst", vip);
        }
        client.close();
        nodes.forEach(OvsDatapath::close);
        lab.go(family, 1);
        TwoNodes.BOTH.forEach(member -> lab.replyThrough(family, member, member));
    }

    @ParameterizedTest
    @EnumSource(IpFamily.class)
    void connectionsSurviveOtherNodesHandoversAndTheEndOfSharing(IpFamily tested) throws Exception {
        family = tested;
        serve(listeners(1, 2), idle(pool()));
        for (int vip : TwoNodes.BOTH) {
            open("tcp", vip, freshPorts());
            open("udp", vip, freshPorts());
        }
        lab.go(family, 2);
        talk(1, 2);
        ServedPool draining = handingOver(1, pool(), reweighted(pool(), SLOTS, 0, 10));
        serve(listeners(1, 2), draining);
        open("tcp", 2, freshPorts());
        lab.go(family, 1);
        talk(1, 2);
        serve(listeners(2), TrackingFixture.learning(draining));
        talk(2);
    }

    @ParameterizedTest
    @EnumSource(IpFamily.class)
    void clientReusesItsPortsForAnotherVip(IpFamily tested) throws Exception {
        family = tested;
        serve(listeners(1, 2, 3), idle(pool()));
        for (String end : List.of("close %s rst", "hangup %s rst", "hangup %s fin")) {
            int ports = freshPorts();
            for (int vip : List.of(1, 2, 3, 2, 2, 1)) {
                open("tcp", vip, ports);
                run(end, vip);
            }
        }
        // A client that closes first cannot return to the same VIP for a minute.
        for (List<Integer> order : List.of(List.of(1, 2, 3), List.of(3, 2, 1))) {
            int ports = freshPorts();
            for (int vip : order) {
                open("tcp", vip, ports);
                run("close %s fin", vip);
            }
        }
    }

    /**
     * After both sides have closed at once, both are in TIME_WAIT. The member answers a SYN with an older timestamp by
     * an ACK, which the client ignores if it comes from the earlier VIP. A filter stands in for the client's state.
     */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void portIsReusedWhileBothSidesAreInTimeWait(int earlier) throws Exception {
        serve(listeners(1, 2), idle(reweighted(pool(), SLOTS, 0, 10)));
        int ports = freshPorts();
        open("tcp", earlier, ports);
        run("hangup %s fin", earlier);
        lab.client()
                .run(
                        "nft",
                        "table ip wait { chain input { type filter hook input priority 0; ip saddr %s drop; }; }"
                                .formatted(vip(earlier)));
        try {
            open("tcp", 3 - earlier, ports);
        } finally {
            lab.client().run("nft", "delete table ip wait");
        }
    }

    /** On the kernel datapath, the first reply after each change of the VIP may come from the other one. */
    @Test
    @Tag(PrivateSwitch.USERSPACE_ONLY)
    void udpClientAlternatesBetweenVipsFromOnePort() throws Exception {
        serve(listeners(1, 2), idle(pool()));
        int ports = freshPorts();
        open("udp", 1, ports);
        open("udp", 2, ports);
        talk(1, 2, 1, 2);
    }

    @Test
    void secondConnectionFromOnePortDoesNotBreakTheFirst() throws Exception {
        ServedPool single = idle(reweighted(pool(), SLOTS, 0, 10));
        int stateless = freshPorts();
        serve(listeners(1), single);
        run("open tcp %s 1 " + stateless, 1);
        serve(listeners(1, 2), single);
        int recorded = freshPorts();
        run("open tcp %s 1 " + recorded, 2);
        assertEquals(1, client.does("try tcp %s 1 %d", vip(2), stateless));
        assertEquals(1, client.does("try tcp %s 1 %d", vip(1), recorded));
        pushTo(1, 2);
        talk(1, 2);
    }

    @ParameterizedTest
    @EnumSource(IpFamily.class)
    void strayAckToTheOtherVipTakesNoReplyEntry(IpFamily tested) throws Exception {
        family = tested;
        serve(listeners(1, 2), idle(reweighted(pool(), SLOTS, 0, 10)));
        for (int vip : TwoNodes.BOTH) {
            open("tcp", vip, freshPorts());
            await(() -> lastingReplyEntries(2) == (long) vip * COUNT);
            run("stray %s " + vip(3 - vip), vip);
            talk(vip);
        }
        pushTo(1, 2);
    }

    /** Node 2 gets the replies before the copies, and takes them for those of the first listener. */
    @Test
    void replyFromTheWrongVipEndsNoConnection() throws Exception {
        serve(listeners(1, 2), idle(reweighted(pool(), SLOTS, 0, 10)));
        open("tcp", 2, freshPorts());
        await(() -> lastingReplyEntries(2) == COUNT);
        lab.ovs(2).appctl("dpctl/flush-conntrack");
        long before = resetsOfClient();

        members.push();
        await(() -> resetsOfClient() >= before + COUNT);
        table(2).restore(TrackingFixture.TAG, entries(1));

        run("listen %s", 2);
        talk(2);
    }

    @Test
    void synsLeaveTheCopyMeterToEstablishedConnections() throws Exception {
        List<ServedListener> listeners = new ArrayList<>(listeners(1, 2));
        listeners.addAll(listenersToAClosedPort());
        serve(listeners, idle(pool()));
        int burst = 4 * COUNT;
        replyThrough(1);
        lab.ovs(1)
                .ofctl(
                        "mod-meter",
                        "meter=%d,pktps,burst,band=type=drop,rate=1,burst_size=%d"
                                .formatted(CopyFlows.METER.id(), burst));
        try {
            for (int syn = 0; syn < burst; syn++) {
                run("refused tcp %s 81", 2);
            }
            open("tcp", 2, freshPorts());
            await(() -> entries(2).size() == COUNT);
        } finally {
            lab.ovs(1).ofctl("del-meters", "meter=" + CopyFlows.METER.id());
        }
    }

    /** On the kernel datapath, a restart of the switch loses the flows and keeps the entries. */
    @Test
    void replyEntriesOutliveTheFlows() throws Exception {
        serve(listeners(1, 2), idle(pool()));
        open("tcp", 2, freshPorts());
        await(() -> lastingReplyEntries(2) == COUNT);
        TwoNodes.BOTH.forEach(node -> lab.ovs(node).ofctl("del-flows"));
        serve(listeners(1, 2), idle(pool()));
        pushTo(2);
    }

    @Test
    void resetComesFromTheVipThatWasCalled() throws Exception {
        serve(listenersToAClosedPort(), idle(pool()));
        for (int attempt = 0; attempt < COUNT; attempt++) {
            run("refused tcp %s 81", 1 + attempt % 2);
        }
    }

    @Test
    void memberSpeaksFirstAfterANodeIsLostAndAfterItIsFilled() throws Exception {
        serve(listeners(1, 2), idle(pool()));
        // Entries of connections that the members have reset stay behind, and must not win.
        int ports = freshPorts();
        open("tcp", 1, ports);
        run("hangup %s rst", 1);
        open("tcp", 2, ports);
        open("tcp", 1, freshPorts());
        replyThrough(2);
        lab.go(family, 2);
        pushTo(1, 2);

        List<ConnectionEntry> transferred = entries(2).stream()
                .filter(entry -> entry.is(ConnectionEntry.ESTABLISHED) && !entry.is(ConnectionEntry.CLOSED))
                .sorted((one, other) -> other.listener() - one.listener())
                .toList();
        lab.ovs(1).appctl("dpctl/flush-conntrack");
        table(1).restore(TrackingFixture.TAG, transferred);
        replyThrough(1);
        pushTo(1, 2);
    }

    @Test
    void repeatedCloseOfAnEarlierConnectionLeavesTheReplyEntry() throws Exception {
        serve(listeners(1, 2), idle(reweighted(pool(), SLOTS, 0, 10)));
        int ports = freshPorts();
        open("tcp", 1, ports);
        List<ConnectionEntry> earlier = entries(1);
        run("close %s rst", 1);
        await(() -> lastingReplyEntries(1) + lastingReplyEntries(2) == 0);
        open("tcp", 2, ports);
        table(2).receive(TrackingFixture.TAG, CopyKind.CLOSE, earlier);
        pushTo(2);
        assertEquals(COUNT, lastingReplyEntries(2));
    }

    /** A node that fills its table would otherwise derive the reply entry from whichever closed entry comes first. */
    @ParameterizedTest
    @EnumSource(names = {"RESTORE", "RESTORE_CLOSED"})
    void earlierConnectionWhoseEndWasMissedIsNotHalfClosed(CopyKind lastSeen) throws Exception {
        serve(listeners(1, 2), idle(reweighted(pool(), SLOTS, 0, 10)));
        int ports = freshPorts();
        open("tcp", 1, ports);
        List<ConnectionEntry> earlier = entries(1);
        run("close %s rst", 1);
        await(() -> lastingReplyEntries(1) + lastingReplyEntries(2) == 0);
        for (int node : TwoNodes.BOTH) {
            lab.ovs(node).appctl("dpctl/flush-conntrack");
            table(node).receive(TrackingFixture.TAG, lastSeen, earlier);
            // On the kernel datapath a copy takes effect only after its upcall.
            await(() -> entries(node).size() == earlier.size());
        }

        open("tcp", 2, ports);

        for (int node : TwoNodes.BOTH) {
            await(() -> lastingReplyEntries(node) == COUNT
                    && entries(node).stream()
                                    .filter(entry -> entry.listener() == 2)
                                    .count()
                            >= COUNT);
        }
        talk(2);
        for (int node : TwoNodes.BOTH) {
            assertEquals(
                    List.of(),
                    entries(node).stream()
                            .filter(entry -> entry.listener() == 1 && !entry.hasEnded())
                            .toList());
        }
    }

    /** Node 2 has missed all copies since the end of the first connections. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void transferReplacesTheClosedEntriesOfReusedPorts(boolean halfClosed) throws Exception {
        ServedPool onFirst = reweighted(pool(), SLOTS, 10, 0);
        ServedPool onSecond = reweighted(pool(), SLOTS, 0, 10);
        serve(listeners(1, 2), handingOver(1, onSecond, onFirst));
        int ports = freshPorts();
        open("tcp", 2, ports);
        List<ConnectionEntry> earlier = entries(1);
        run("close %s rst", 2);
        serve(listeners(1, 2), handingOver(1, onSecond, onFirst, onSecond));
        open("tcp", 2, ports);
        awaitEntries(2, 2, false);
        if (halfClosed) {
            table(1).receive(TrackingFixture.TAG, CopyKind.CLOSE, entries(1));
            awaitEntries(1, 2, true);
        }
        lab.ovs(2).appctl("dpctl/flush-conntrack");
        table(2).receive(TrackingFixture.TAG, CopyKind.RESTORE_CLOSED, earlier);
        awaitEntries(2, 1, true);

        var merge = new TableMerge(table(2), TrackingFixture.TAG);
        merge.distrustExistingEntries();
        merge.write(entries(1));

        awaitEntries(2, 2, halfClosed);
        lab.go(family, 2);
        talk(2);
    }

    private void awaitEntries(int node, int member, boolean closed) throws Exception {
        await(() -> entries(node).stream()
                        .filter(entry -> entry.member() == member && entry.is(ConnectionEntry.CLOSED) == closed)
                        .count()
                == COUNT);
    }

    /** The first pool's members have been deleted, and their servers have joined the fallback pool of one listener. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void portIsSharedWithAFallbackPoolOfTheSameServers(int fallingBack) throws Exception {
        ServedPool spare = idle(TwoNodes.twin(family, OTHER_POOL));
        ServedListener plain = listener(fallingBack, POOL, Protocol.TCP);
        ServedListener other = listener(3 - fallingBack, POOL, Protocol.TCP);
        List<ServedListener> listeners = List.of(
                other,
                new ServedListener(
                        plain.id(),
                        POOL,
                        plain.vip(),
                        plain.traffic(),
                        plain.hash(),
                        new EmptyPolicy.FallbackPool("spare"),
                        Optional.of(OTHER_POOL),
                        false));
        serve(List.of(plain, other), idle(pool()));
        open("tcp", 1, freshPorts());
        open("tcp", 2, freshPorts());

        serve(listeners, idle(pool()), spare);
        pushTo(1, 2);
        talk(1, 2);

        // The other listener's connections leave reply entries on the ports that the fallback pool gets next.
        int ports = freshPorts();
        open("tcp", other.id(), ports);
        run("close %s rst", 1);
        run("close %s rst", 2);
        ServedPool own = pool();
        var empty = new ServedPool(
                POOL, 2, own.digest(), own.table(), own.members(), Optional.empty(), SwitchIntent.PoolStatus.EMPTY);
        serve(listeners, idle(empty), spare);
        open("tcp", fallingBack, ports);
        pushTo(fallingBack);
    }

    /** The pools and listeners have their IDs in either order, which must not decide who gets the untracked replies. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void deletedMembersKeepTheirConnectionsWhenTheirServersJoinAnotherPool(int older) throws Exception {
        int newer = 3 - older;
        List<ServedPool> pools = List.of(pool(), TwoNodes.twin(family, OTHER_POOL));
        List<ServedListener> listeners =
                List.of(listener(1, POOL, Protocol.TCP), listener(2, OTHER_POOL, Protocol.TCP));
        ServedPool former = pools.get(older - 1);
        serve(List.of(listeners.get(older - 1)), idle(former));
        open("tcp", older, freshPorts());

        SortedMap<MemberKey, List<Integer>> shared = new TreeMap<>();
        former.members()
                .forEach(member -> shared.put(
                        member.key(), List.of(former.id(), pools.get(newer - 1).id())));
        List<ServedPool> served = pools.stream()
                .map(pool -> pool.equals(former) ? handingOver(1, pool) : idle(pool))
                .toList();
        install(node -> TwoNodes.intent(family, node, served.getFirst(), listeners)
                .with(listeners, served)
                .withSharedServers(shared)
                .with(TwoNodes.replication(node)));
        open("tcp", newer, freshPorts());
        pushTo(1, 2);
        talk(1, 2);

        run("close %s fin", older);
        serve(List.of(listeners.get(newer - 1)), idle(pools.get(newer - 1)));
        pushTo(newer);
    }

    @Test
    void statelessConnectionsBelongToTheListenerThatCameFirst() throws Exception {
        serve(listeners(2), idle(pool()));
        open("tcp", 2, freshPorts());
        serve(listeners(1, 2), ordered(idle(pool()), 2, 1));
        open("tcp", 1, freshPorts());
        pushTo(1, 2);
    }

    /** On the kernel datapath, the first reply can overtake the copy of the repaired entry. */
    @ParameterizedTest
    @EnumSource(IpFamily.class)
    @Tag(PrivateSwitch.USERSPACE_ONLY)
    void udpFlowsFollowAChangeOfTheMemberPort(IpFamily tested) throws Exception {
        family = tested;
        try (var _ = EchoProcess.members(lab, directory, 8081)) {
            var otherPort = new Traffic.Ports(Protocol.UDP, new PortRange(80, 80), OptionalInt.of(8081));
            serve(
                    TwoNodes.BOTH.stream()
                            .map(vip -> TestIntents.listener(10 + vip, POOL, vip(vip), otherPort))
                            .toList(),
                    idle(pool()));
            open("udp", 1, freshPorts());
            open("udp", 2, freshPorts());
        }
        serve(listeners(1, 2), idle(pool()));
        talk(1, 2);
    }

    /** On the kernel datapath, the first reply can overtake the copy of the repaired entry. */
    @Test
    @Tag(PrivateSwitch.USERSPACE_ONLY)
    void connectionsFollowAListenerThatIsCreatedAgain() throws Exception {
        serve(listeners(1, 2), idle(pool()));
        open("tcp", 2, freshPorts());
        List<ServedListener> recreated = new ArrayList<>(listeners(1));
        listeners(2).forEach(old -> recreated.add(TestIntents.listener(old.id() + 20, POOL, old.vip(), old.traffic())));
        serve(recreated, idle(pool()));
        talk(2);
        assertEquals(
                List.of(22),
                entries(1).stream()
                        .map(ConnectionEntry::listener)
                        .distinct()
                        .sorted()
                        .toList());
    }

    @Test
    @Tag(PrivateSwitch.USERSPACE_ONLY)
    void rememberedFlowsContinueWhenAnEarlierListenerJoinsTheirPort() throws Exception {
        ServedListener plain = listener(2, POOL, Protocol.UDP);
        var remembered = new ServedListener(
                plain.id(),
                POOL,
                plain.vip(),
                plain.traffic(),
                plain.hash(),
                plain.whenEmpty(),
                plain.fallback(),
                true);
        serve(List.of(remembered), idle(pool()));
        open("udp", 2, freshPorts());
        serve(List.of(listener(1, POOL, Protocol.UDP), remembered), idle(pool()));
        talk(2);
    }

    @Test
    void swapOfTwoListenersPoolsBreaksNothing() throws Exception {
        ServedPool blue = TwoNodes.pool(family, POOL, List.of(1));
        ServedPool green = TwoNodes.pool(family, OTHER_POOL, List.of(2));
        serve(List.of(listener(1, POOL, Protocol.TCP), listener(2, OTHER_POOL, Protocol.TCP)), idle(blue), idle(green));
        open("tcp", 1, freshPorts());
        open("tcp", 2, freshPorts());
        serve(
                List.of(
                        listener(1, OTHER_POOL, Protocol.TCP).with(movedFrom(POOL, OTHER_POOL)),
                        listener(2, POOL, Protocol.TCP).with(movedFrom(OTHER_POOL, POOL))),
                ordered(handingOver(1, blue), 1, 2),
                ordered(handingOver(1, green), 2, 1));
        pushTo(1, 2);
        run("close %s fin", 1);
        run("close %s fin", 2);
        open("tcp", 1, freshPorts());
        open("tcp", 2, freshPorts());
        pushTo(1, 2);
        serve(List.of(listener(1, OTHER_POOL, Protocol.TCP), listener(2, POOL, Protocol.TCP)), idle(blue), idle(green));
        pushTo(1, 2);
    }

    @Test
    void entryFromBeforeAHandoverDoesNotOutliveItsEnd() throws Exception {
        ServedPool onFirst = reweighted(pool(), SLOTS, 10, 0);
        ServedPool onSecond = reweighted(pool(), SLOTS, 0, 10);
        serve(listeners(1, 2), idle(onFirst));
        int ports = freshPorts();
        open("tcp", 2, ports);
        serve(listeners(1, 2), idle(onSecond));
        // The new owner resets them, in the name of their VIP.
        run("reset %s", 2);
        run("close %s rst", 2);
        open("tcp", 2, ports);
        serve(listeners(1, 2), handingOver(2, onSecond, onFirst));
        lab.go(family, 2);
        talk(2);
    }

    @ParameterizedTest
    @EnumSource(IpFamily.class)
    void icmpErrorReachesAMemberThatOnlyTheEntryKnows(IpFamily tested) throws Exception {
        family = tested;
        ServedPool onFirst = reweighted(pool(), SLOTS, 10, 0);
        ServedPool onSecond = reweighted(pool(), SLOTS, 0, 10);
        serve(listeners(1), handingOver(1, onFirst, onSecond));
        open("tcp", 1, freshPorts());
        open("udp", 1, freshPorts());
        serve(listeners(1), handingOver(1, onFirst, onSecond, onFirst));
        String icmp = family == IpFamily.IPV4 ? "ip daddr %s icmp" : "ip6 daddr %s icmpv6";
        lab.host()
                .run(
                        "nft",
                        "table inet %s { chain input { type filter hook input priority 0; %s; }; }"
                                .formatted(
                                        family,
                                        icmp.formatted(TwoNodes.member(family, 2))
                                                + " type destination-unreachable counter drop"));
        lab.go(family, 2);
        await(() -> entries(2).size() == 2 * COUNT);
        List<ConnectionEntry> before = entries(2);
        run("unreachable %s", 1);
        await(() -> lab.host()
                .run("nft", "list", "table", "inet", family.toString())
                .contains("packets " + 2 * COUNT + " "));
        List<ConnectionEntry> after = entries(2);
        assertTrue(after.size() == before.size() && after.containsAll(before));
    }

    private ServedPool pool() {
        return TwoNodes.pool(family);
    }

    private static ServedPool idle(ServedPool pool) {
        return pool.with(PoolTracking.IDLE);
    }

    /** Returns a pool that the TCP listeners of these VIPs reached in this order. */
    private static ServedPool ordered(ServedPool pool, Integer... vips) {
        return pool.with(pool.tracking().withListenerOrder(List.of(vips)));
    }

    private IpAddress vip(int number) {
        return DualStackFixture.vip(family, number);
    }

    private ServedListener listener(int vip, int pool, Protocol protocol) {
        return TestIntents.listener(
                protocol == Protocol.TCP ? vip : 10 + vip, pool, vip(vip), Traffic.port(protocol, 80));
    }

    private List<ServedListener> listeners(int... vips) {
        List<ServedListener> listeners = new ArrayList<>();
        for (int vip : vips) {
            listeners.add(listener(vip, POOL, Protocol.TCP));
            listeners.add(listener(vip, POOL, Protocol.UDP));
        }
        return listeners;
    }

    private List<ServedListener> listenersToAClosedPort() {
        var closedPort = new Traffic.Ports(Protocol.TCP, new PortRange(81, 81), OptionalInt.of(9999));
        return TwoNodes.BOTH.stream()
                .map(vip -> TestIntents.listener(20 + vip, POOL, vip(vip), closedPort))
                .toList();
    }

    private void serve(List<ServedListener> listeners, ServedPool... pools) throws Exception {
        install(node -> TwoNodes.intent(family, node, pools[0], listeners)
                .with(listeners, List.of(pools))
                .with(TwoNodes.replication(node)));
    }

    private void install(IntFunction<SwitchIntent> intents) throws Exception {
        nodes.forEach(OvsDatapath::close);
        nodes.clear();
        // The receiver of the copies comes first, because no sweep repeats them here.
        for (int node : TwoNodes.BOTH.reversed()) {
            nodes.addFirst(lab.datapath(node, intents.apply(node)));
            PoolChanges.install(nodes.getFirst(), intents.apply(node));
        }
    }

    private ConnectionTable table(int node) {
        return nodes.get(node - 1).connections();
    }

    private List<ConnectionEntry> entries(int node) throws Exception {
        return TrackingFixture.stored(table(node)).stream()
                .map(StoredEntry::entry)
                .toList();
    }

    /** Returns the number of reply entries that do not expire within a few minutes. */
    private static long lastingReplyEntries(int node) {
        String zone = "zone=" + new ConntrackZones.Unconfigured().established();
        return Pattern.compile("timeout=(\\d+)")
                .matcher(lab.ovs(node).appctl("dpctl/dump-conntrack", "-s", zone))
                .results()
                .filter(timeout -> Integer.parseInt(timeout.group(1)) > 200)
                .count();
    }

    private static long resetsOfClient() {
        String counters = lab.client().run("nstat", "--ignore", "--noupdate", "--zeros", "TcpOutRsts");
        return Long.parseLong(counters.replaceAll("(?s).*TcpOutRsts +(\\d+).*", "$1"));
    }

    private void replyThrough(int node) {
        TwoNodes.BOTH.forEach(member -> lab.replyThrough(family, member, node));
    }

    private static int freshPorts() {
        return PORTS.addAndGet(2 * COUNT);
    }

    private void open(String protocol, int vip, int firstPort) throws IOException {
        run("open " + protocol + " %s " + COUNT + " " + firstPort, vip);
    }

    private void talk(int... vips) throws IOException {
        for (int vip : vips) {
            run("talk %s", vip);
        }
    }

    private void pushTo(int... vips) throws IOException {
        members.push();
        for (int vip : vips) {
            run("listen %s", vip);
        }
    }

    private void run(String command, int vip) throws IOException {
        assertEquals(0, client.does(command, vip(vip)), () -> "failures of: " + command.formatted(vip(vip)));
    }
}
