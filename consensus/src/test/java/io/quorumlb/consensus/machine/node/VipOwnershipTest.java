package io.quorumlb.consensus.machine.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterChange;
import io.quorumlb.consensus.machine.state.ClusterChanges;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.model.VotingRole;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.ownership.NodeLink;
import io.quorumlb.consensus.ownership.VipAssignment;
import io.quorumlb.consensus.ownership.VipOwner;
import io.quorumlb.consensus.webhook.TestWebhooks;
import io.quorumlb.consensus.webhook.Webhook;
import io.quorumlb.consensus.webhook.WebhookCommand;
import io.quorumlb.consensus.webhook.WebhookQueue;
import io.quorumlb.consensus.wire.FeatureLevels;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.consensus.wire.StateDigest;
import io.quorumlb.feature.Feature;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Protocol;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The log entries that assign owned VIPs and record the nodes' links. */
class VipOwnershipTest {
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");
    private static final NodeId N4 = new NodeId("n4");
    private static final NodeId N5 = new NodeId("n5");
    private static final List<NodeId> NODES = List.of(N1, N2, N3, N4, N5);
    private static final IpAddress VIP = IpAddress.parse("10.20.0.50");
    private static final IpAddress OTHER = IpAddress.parse("10.20.0.51");

    private ClusterState state = TestStates.latest();

    @BeforeEach
    void configure() {
        SortedMap<NodeId, IpAddress> gateways = new TreeMap<>();
        SortedMap<NodeId, SortedMap<String, NodeLink>> links = new TreeMap<>();
        List<ClusterNode> members = new ArrayList<>();
        for (NodeId node : NODES) {
            int number = members.size() + 1;
            members.add(new ClusterNode(node, IpAddress.parse("192.0.2." + number), VotingRole.VOTER, ""));
            gateways.put(node, IpAddress.parse("10.20.0.24" + number));
            links.put(
                    node, new TreeMap<>(Map.of("lan", new NodeLink(new MacAddress(0x0200_0000_0000L + number), true))));
        }
        commit(new Command.BootstrapCluster(members));
        commit(new Command.CreateSegment(new Segment(0, "lan", IpPrefix.parse("10.20.0.0/24"), gateways)));
        var monitor = TestObjects.monitor(new MonitorCheck.Tcp(), Duration.ofSeconds(1), Duration.ofMillis(500), 2, 3);
        commit(new Command.CreatePool(
                TestObjects.pool(0, "web", HashAlgoVersion.V2, 256, monitor).withForwarding(Forwarding.SOURCE_NAT)));
        commit(listener("tcp", VIP, Protocol.TCP));
        commit(listener("udp", OTHER, Protocol.UDP));
        commit(new Command.SetNodeLinks(links));
    }

    private static Command listener(String name, IpAddress vip, Protocol protocol) {
        return new Command.CreateListener("web", TestObjects.listener(0, name, vip, protocol, 80, 0));
    }

    private void commit(Command command) {
        ApplyResult applied = StateMachine.apply(state, command);
        assertInstanceOf(Outcome.Done.class, applied.outcome(), applied.outcome()::toString);
        state = applied.state();
    }

    private static Command.AssignVips move(IpAddress vip, NodeId to) {
        return new Command.AssignVips(List.of(VipAssignment.move(vip, to)), "test");
    }

    private VipOwner owner(IpAddress vip) {
        return state.ownership().owner(vip).orElseThrow();
    }

    @Test
    void moveRecordsThePreviousOwnerAndKeepsTheConfigurationRevision() {
        long revision = state.revision();
        List.of(N1, N2, N3).forEach(node -> commit(move(VIP, node)));

        assertEquals(new VipOwner(N3, 3, Optional.of(N2)), owner(VIP));
        assertEquals(state, SnapshotCodec.fromWire(SnapshotCodec.toWire(state)));
        assertEquals(revision, state.revision());
    }

    @Test
    void eachNewOwnerIsQueuedForWebhooksFromLevelThree() {
        state = TestStates.before(Feature.VIP_EVENTS, state);
        Webhook selective = TestWebhooks.webhook("vips").withEvents(List.of("vip.owner"));
        Command create = new Command.OnWebhooks(new WebhookCommand.Create(selective, 1));
        commit(new Command.OnWebhooks(new WebhookCommand.Create(TestWebhooks.webhook("all"), 2)));
        commit(move(OTHER, N1));
        assertEquals(0, state.webhooks().find("all").orElseThrow().size());
        commit(new Command.SetFeatureLevel(3));
        commit(create);
        commit(new Command.OnWebhooks(
                new WebhookCommand.Create(TestWebhooks.webhook("nodes").withEvents(List.of("node")), 3)));

        commit(new Command.AssignVips(List.of(VipAssignment.move(VIP, N1), VipAssignment.move(OTHER, N2)), "why"));
        commit(move(VIP, N1));

        for (String name : List.of("all", "vips")) {
            WebhookQueue queue = state.webhooks().find(name).orElseThrow();
            assertEquals(2, queue.size());
            assertEquals(
                    List.of("10.20.0.50  -> n1: why", "10.20.0.51 n1 -> n2: why"),
                    queue.head().orElseThrow().events().stream()
                            .map(event -> "%s %s -> %s: %s"
                                    .formatted(event.name(), event.previousOwner(), event.owner(), event.reason()))
                            .toList());
        }
        assertEquals(0, state.webhooks().find("nodes").orElseThrow().size());
        assertEquals(state, SnapshotCodec.fromWire(SnapshotCodec.toWire(state)));
    }

    @Test
    void operatorsMoveToTheOwnerChangesNothingButTheLeadersRenewsTheRevision() {
        commit(move(VIP, N1));
        commit(move(VIP, N1));
        assertEquals(new VipOwner(N1, 1, Optional.empty()), owner(VIP));

        commit(new Command.AssignVips(List.of(new VipAssignment(VIP, N1, OptionalLong.of(1))), "renewal"));

        assertEquals(new VipOwner(N1, 2, Optional.empty()), owner(VIP));
    }

    @Test
    void failoverSkipsVipsThatWereMovedOrDeletedAfterThePlan() {
        IpAddress deleted = IpAddress.parse("10.20.0.52");
        commit(listener("deleted", deleted, Protocol.TCP));
        List<IpAddress> vips = List.of(VIP, OTHER, deleted);
        commit(new Command.AssignVips(
                vips.stream().map(vip -> VipAssignment.move(vip, N1)).toList(), "test"));
        var failover = new Command.AssignVips(
                vips.stream()
                        .map(vip -> new VipAssignment(vip, N2, OptionalLong.of(1)))
                        .toList(),
                new TreeSet<>(List.of(N1)),
                "n1 is dead",
                0);
        commit(move(OTHER, N3));
        commit(new Command.DeleteListener("deleted"));

        commit(failover);

        assertEquals(
                Map.of(VIP, new VipOwner(N2, 3, Optional.empty()), OTHER, new VipOwner(N3, 2, Optional.empty())),
                state.vipOwners());
    }

    @Test
    void revisionRepeatsNeitherAfterADeletionNorAfterARestore() {
        commit(move(VIP, N1).proposedAt(1_800_000_000_000L));
        ClusterState backup = SnapshotCodec.fromWire(SnapshotCodec.toWire(state));
        assertEquals(state, backup);
        commit(new Command.DeleteListener("tcp"));
        assertEquals(Map.of(), state.vipOwners());
        commit(listener("tcp", VIP, Protocol.TCP));
        commit(move(VIP, N2));
        assertEquals(new VipOwner(N2, 1_800_000_001L, Optional.empty()), owner(VIP));

        state = backup;
        commit(move(VIP, N3).proposedAt(1_800_000_060_000L));

        assertEquals(1_800_000_060L, owner(VIP).revision());
    }

    @Test
    void clockFarInTheFutureLeavesRoomForMoreRevisions() {
        commit(move(VIP, N1).proposedAt(Long.MAX_VALUE));
        commit(move(VIP, N2).proposedAt(Long.MAX_VALUE));

        assertEquals(0xf000_0001L, owner(VIP).revision());
    }

    @Test
    void removedNodeIsForgottenAndCannotReturnThroughALateEntry() {
        commit(move(VIP, N1));
        commit(move(VIP, N2));
        var late = new Command.SetNodeLinks(state.nodeLinks());

        commit(new Command.RemoveNode(N1));
        commit(late);

        assertEquals(Optional.empty(), owner(VIP).previousOwner());
        assertFalse(state.nodeLinks().containsKey(N1));
        assertEquals(
                "node n1 cannot own VIP 10.20.0.50 because it is not in the cluster: choose another node",
                rejection(move(VIP, N1)));
    }

    @Test
    void moveIsRejectedWithItsReason() {
        commit(new Command.SetMaintenance(N1, Command.Service.OUT, "", "", new TreeSet<>(), 0));
        commit(new Command.SetNodeLinks(new TreeMap<>(Map.of(N2, new TreeMap<String, NodeLink>()))));

        assertTrue(rejection(move(VIP, N1)).contains("is in maintenance"));
        assertTrue(rejection(move(VIP, N2)).contains("has no link to segment lan"));
        assertTrue(rejection(move(IpAddress.parse("10.20.0.99"), N3)).contains("is not an owned VIP"));
    }

    private String rejection(Command command) {
        ApplyResult applied = StateMachine.apply(state, command);
        assertEquals(state, applied.state());
        return assertInstanceOf(Outcome.Rejected.class, applied.outcome()).message();
    }

    @Test
    void watchersAndTheDigestSeeEveryChange() {
        ClusterState before = state;
        commit(move(VIP, N1));
        assertEquals(
                List.of(new ClusterChange.VipChanged(VIP, Optional.of(owner(VIP)))),
                ClusterChanges.between(before, state));
        assertNotEquals(StateDigest.of(before), StateDigest.of(state));

        before = state;
        commit(new Command.DeleteListener("tcp"));

        assertTrue(ClusterChanges.between(before, state).contains(new ClusterChange.VipChanged(VIP, Optional.empty())));
    }

    @Test
    void entriesNeedFeatureLevelTwo() {
        assertEquals(OptionalInt.of(2), FeatureLevels.unmetLevel(new Command.AssignVips(List.of(), ""), 1));
        assertEquals(OptionalInt.of(2), FeatureLevels.unmetLevel(new Command.SetNodeLinks(new TreeMap<>()), 1));
    }
}
