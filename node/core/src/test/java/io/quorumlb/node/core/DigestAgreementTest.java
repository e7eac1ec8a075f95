package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.maglev.Digest;
import io.quorumlb.node.core.gossip.state.EntryContent;
import io.quorumlb.node.core.gossip.state.EntryKey;
import io.quorumlb.node.core.gossip.state.GossipMessage;
import io.quorumlb.node.core.gossip.state.GossipState;
import io.quorumlb.node.core.gossip.state.Heartbeat;
import io.quorumlb.node.core.gossip.state.RecordDelta;
import io.quorumlb.node.core.gossip.state.RecordEntry;
import io.quorumlb.node.core.gossip.state.UnknownBytes;
import io.quorumlb.node.core.query.StateFindings;
import io.quorumlb.node.core.report.state.CertificateReport;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.report.state.GatewayReport;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.report.state.PoolReport;
import io.quorumlb.node.core.report.state.RouteReport;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Majority voting on table digests, with one real node and scripted records for the others. */
class DigestAgreementTest {
    private static final Duration TICK = Duration.ofMillis(20);
    private static final Digest OTHER = new Digest("ab".repeat(32));
    private static final Digest THIRD = new Digest("cd".repeat(32));

    private final FakeLog log = new FakeLog();
    private final SortedMap<NodeId, Digest> built = new TreeMap<>();
    private NodeDriver node = node(3);
    private MonotonicTime now = new MonotonicTime(5_000_000_000L);
    private long sequence;

    private NodeDriver node(int voters) {
        var all = new TreeSet<NodeId>();
        for (int i = 1; i <= voters; i++) {
            all.add(new NodeId("n" + i));
        }
        NodeSettings site = ClusterFixture.settings(ClusterFixture.N1, 1);
        return new NodeDriver(
                new NodeSettings(
                        site.clusterId(), ClusterFixture.N1, all, 1, site.uplink(), site.nextHops(), site.segments()),
                new FakeSwitch(ClusterFixture.PORTS),
                log,
                new MonotonicTime(5_000_000_000L));
    }

    /** Starts n1 of so many voters as the leader, with a generation of four members. */
    private void start(int voters) {
        // The others are not there to tell their fingerprints.
        start(voters, Duration.ofMillis(4_500));
    }

    private void start(int voters, Duration until) {
        node = node(voters);
        ClusterFixture.configure(log);
        log.elect(ClusterFixture.N1);
        commit(Optional.empty());
        run(until);
        assertEquals(InstallState.CONVERGED, node.web().state());
        node.forget();
    }

    /** Commits four members with the digest that follows, or with another one. */
    private void commit(Optional<Digest> expected) {
        SortedMap<Integer, Integer> weights = new TreeMap<>();
        List.of(1, 2, 3, 4).forEach(member -> weights.put(member, 1));
        log.operator(TestObjects.generation(
                ClusterFixture.WEB,
                log.state().generationNumber(ClusterFixture.WEB) + 1,
                log.state().revision(),
                weights,
                expected.orElse(TABLE),
                "test"));
    }

    private static final Digest TABLE = fourUp();

    private static Digest fourUp() {
        SimCluster cluster = SimCluster.converged();
        return cluster.log.state().generation(ClusterFixture.WEB).orElseThrow().expected();
    }

    private void run(Duration time) {
        MonotonicTime end = now.plus(time);
        while (!now.reached(end)) {
            now = now.plus(TICK);
            built.forEach(this::publish);
            node.step(now);
        }
    }

    private void publish(NodeId owner, Digest digest) {
        sequence++;
        PoolGeneration generation = log.state().generation(ClusterFixture.WEB).orElseThrow();
        NodeReport own = node.report();
        var pool = new PoolReport(
                ClusterFixture.WEB,
                generation.number(),
                Optional.of(generation.expected()),
                Optional.of(digest),
                Optional.empty(),
                InstallState.INSTALLING,
                "",
                List.of(),
                Optional.empty(),
                Optional.empty(),
                false,
                0);
        var report = new NodeReport(
                own.leadership(),
                own.appliedIndex(),
                Optional.empty(),
                own.datapath(),
                List.of(pool),
                true,
                "",
                RouteReport.NONE,
                "",
                false,
                new TreeMap<>(),
                GatewayReport.NONE,
                CertificateReport.NONE,
                1,
                "",
                List.of(),
                List.of(),
                List.of(),
                false);
        long version = sequence * 2;
        var beat = new Heartbeat(
                owner,
                1,
                sequence,
                version,
                Duration.ZERO,
                new TreeMap<>(),
                new TreeMap<>(),
                Duration.ZERO,
                GossipState.PERIOD,
                UnknownBytes.NONE);
        var whole = new RecordDelta(
                owner,
                1,
                0,
                version,
                version,
                List.of(
                        RecordEntry.own(
                                EntryKey.node(), version - 1, new EntryContent.OfNode(report.withoutPoolsAndAges())),
                        RecordEntry.own(EntryKey.pool(ClusterFixture.WEB), version, new EntryContent.OfPool(pool))));
        node.deliver(new NodeEvent.GossipReceived(
                owner, new GossipMessage(List.of(beat), List.of(whole), List.of(), List.of())));
    }

    private void others(Digest... digests) {
        built.clear();
        for (int i = 0; i < digests.length; i++) {
            built.put(new NodeId("n" + (i + 2)), digests[i]);
        }
    }

    private int proposals() {
        return (int) node.wanted(NodeEffect.Propose.class).stream()
                .filter(proposal -> proposal.command() instanceof Command.CommitGeneration)
                .count();
    }

    @Test
    void singleNodeWithAnotherDigestIsDivergedAndLeavesService() {
        start(3);
        commit(Optional.of(OTHER));
        others(OTHER, OTHER);
        log.elect(ClusterFixture.N2);
        run(Duration.ofSeconds(2));
        assertEquals(InstallState.DIVERGED, node.web().state());
        assertEquals(
                List.of(new Condition.Subject("n1", "pool/web")),
                StateFindings.of(node.state(), node.state().steppedAt()).stream()
                        .filter(finding -> finding.code() == FindingCode.TABLE_DIFFERS)
                        .map(Condition::subject)
                        .toList());
        assertEquals("", node.report().wantsOut(), "not before 3 s");
        run(Duration.ofSeconds(2));
        assertTrue(
                node.report().wantsOut().startsWith("diverged: this node built digest 0a16713c5a9eb94d"),
                node.report()::wantsOut);
        assertFalse(node.report().announced(), "better nodes announce the VIP");
        log.operator(new Command.SetService(
                ClusterFixture.N1,
                Command.Service.OUT,
                node.report().wantsOut(),
                new TreeSet<>(List.of(ClusterFixture.N2))));
        run(Duration.ofSeconds(1));
        assertFalse(node.report().announced());
        assertEquals(InstallState.DIVERGED, node.web().state());
    }

    @Test
    void twoOfFiveNodesWithAnotherDigestAreDiverged() {
        start(5);
        commit(Optional.of(OTHER));
        others(OTHER, OTHER, THIRD);
        log.elect(ClusterFixture.N2);
        run(Duration.ofSeconds(5));
        assertEquals(InstallState.MISMATCH, node.web().state(), "two of five are no majority");
        assertEquals("", node.report().wantsOut());
        others(OTHER, OTHER, THIRD, OTHER);
        run(Duration.ofSeconds(5));
        assertEquals(InstallState.DIVERGED, node.web().state());
        assertFalse(node.report().wantsOut().isEmpty());
    }

    @Test
    void divergedLeaderStepsDownAndPlansNothing() {
        start(3);
        commit(Optional.of(OTHER));
        others(OTHER, OTHER);
        run(Duration.ofSeconds(1));
        assertEquals(
                Optional.of(ClusterFixture.N2),
                node.wanted(NodeEffect.TransferLeadership.class).getFirst().to());
        assertEquals(0, proposals());
    }

    @Test
    void leaderRefutedByAMajorityStepsDownAndNoNodeLeaves() {
        start(3);
        node.muted.add(NodeEffect.TransferLeadership.class);
        others(OTHER, OTHER);
        log.operator(Command.setMemberAdmin("web", "be1", AdminState.DRAINED));
        run(Duration.ofSeconds(9));
        NodeEffect.TransferLeadership effect =
                node.wanted(NodeEffect.TransferLeadership.class).getFirst();
        assertEquals(Optional.of(ClusterFixture.N2), effect.to());
        assertTrue(effect.reason().contains("a majority built abababab"), effect::reason);
        assertEquals(1, node.wanted(NodeEffect.TransferLeadership.class).size(), "not twice within 10 s");
        assertEquals(0, proposals(), "it plans nothing, whatever is due");
        assertEquals("", node.report().wantsOut(), "nobody leaves");
        others(TABLE, OTHER);
        // The others never confirm that they track the slots.
        run(Duration.ofSeconds(3));
        assertEquals(1, proposals(), "as soon as no majority is against it, it plans");
    }

    @Test
    void twoOfFiveNodesDoNotRefuteTheLeader() {
        // A leader that hears nobody for long hands the leadership over for that.
        others(TABLE, TABLE, TABLE, TABLE);
        start(5, Duration.ofSeconds(2));
        others(OTHER, OTHER, TABLE, TABLE);
        run(Duration.ofSeconds(5));
        assertEquals(List.of(), node.wanted(NodeEffect.TransferLeadership.class));
        others(OTHER, OTHER, OTHER, TABLE);
        run(Duration.ofSeconds(1));
        assertEquals(1, node.wanted(NodeEffect.TransferLeadership.class).size());
    }

    @Test
    void theNextLeaderCommitsTheDigestOfTheMajority() {
        start(3);
        commit(Optional.of(OTHER));
        others(TABLE, OTHER);
        long wrong = log.state().generationNumber(ClusterFixture.WEB);
        run(Duration.ofSeconds(1));
        PoolGeneration corrected = log.state().generation(ClusterFixture.WEB).orElseThrow();
        assertEquals(wrong + 1, corrected.number());
        assertEquals(TABLE, corrected.expected());
        assertEquals(
                "a majority built a different digest than abababababababab from generation %d".formatted(wrong),
                corrected.reason());
        assertEquals(1, proposals());
        assertEquals("", node.report().wantsOut());
    }

    @Test
    void withoutAMajorityNothingIsDecided() {
        start(3);
        commit(Optional.of(OTHER));
        others(THIRD, OTHER);
        run(Duration.ofSeconds(10));
        assertEquals(InstallState.MISMATCH, node.web().state());
        assertEquals(0, proposals());
        assertEquals("", node.report().wantsOut());
        assertTrue(node.report().announced(), "forwards by the generation before");
    }

    @Test
    void digestOfAnEarlierGenerationIsIgnored() {
        SimCluster cluster = SimCluster.converged();
        NodeDriver n1 = cluster.node(ClusterFixture.N1);
        for (int i = 0; i < 5; i++) {
            cluster.admin("be1", i % 2 == 0 ? AdminState.DRAINED : AdminState.ENABLED);
            cluster.run(Duration.ofSeconds(1));
        }
        assertEquals(List.of(), n1.wanted(NodeEffect.TransferLeadership.class));
        cluster.nodes().forEach(each -> assertEquals(List.of(), each.logged("diverged")));
    }
}
