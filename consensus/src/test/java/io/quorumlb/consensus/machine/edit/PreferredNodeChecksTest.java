package io.quorumlb.consensus.machine.edit;

import static io.quorumlb.consensus.machine.edit.FlatNetwork.ip;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.AuditInfo;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.model.Caller;
import io.quorumlb.consensus.model.LabelSelector;
import io.quorumlb.consensus.model.Labels;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.ObjectMeta;
import io.quorumlb.consensus.model.RequestId;
import io.quorumlb.consensus.model.Role;
import io.quorumlb.consensus.model.VipGroup;
import io.quorumlb.consensus.wire.FeatureLevels;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.InvalidFieldException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PreferredNodeChecksTest {
    private static final String VIP = "192.0.2.50";
    private static final String FIELD = "listener.preferred_nodes";
    private static final ObjectMeta TEAM = ObjectMeta.NONE.withLabels(new Labels(new TreeMap<>(Map.of("team", "a"))));

    private final FlatNetwork net = new FlatNetwork();

    @BeforeEach
    void addNodesAndPool() {
        net.commit(
                new Command.SetNode(Optional.empty(), FlatNetwork.node("n2", "192.0.2.12")),
                new Command.SetNode(
                        Optional.empty(), FlatNetwork.node("w", "192.0.2.13").withWitness(true)),
                new Command.CreatePool(
                        FlatNetwork.pool("web", Forwarding.SOURCE_NAT).withMeta(TEAM)));
    }

    private static List<NodeId> ids(String... nodes) {
        return Stream.of(nodes).map(NodeId::new).toList();
    }

    private static Listener listener(String vip, int port, String... nodes) {
        return FlatNetwork.listener("l" + port, "web", vip, port)
                .listener()
                .withPreferredNodes(ids(nodes))
                .withMeta(TEAM);
    }

    private static Command create(String vip, int port, String... nodes) {
        return new Command.CreateListener("web", listener(vip, port, nodes));
    }

    private static Command.Edit set(int port, String... nodes) {
        return new Command.SetListener("web", listener(VIP, port, nodes));
    }

    @Test
    void onlyListsInTheSameOrderFormAGroup() {
        net.commit(
                create(VIP, 80, "n2", "n1"),
                create("192.0.2.51", 81, "n1", "n2"),
                create("192.0.2.52", 82, "n2", "n1"),
                create("192.0.2.53", 83));

        assertEquals(
                List.of(
                        new VipGroup(ids("n1", "n2"), List.of(ip("192.0.2.51"))),
                        new VipGroup(ids("n2", "n1"), List.of(ip(VIP), ip("192.0.2.52")))),
                net.model().vipGroups());
        assertEquals(net.state, SnapshotCodec.fromWire(SnapshotCodec.toWire(net.state)));
    }

    @Test
    void mistakesAreRejected() {
        net.assertRejected(create(VIP, 80, "n1", "n7"), FIELD, "n7 does not exist", "[n1, n2]");
        net.assertRejected(create(VIP, 80, "w"), FIELD, "w is a witness");
        net.assertRejected(create("203.0.113.10", 80, "n1"), FIELD, "BGP");
        assertThrows(InvalidFieldException.class, () -> create(VIP, 80, "n1", "n2", "n1"));
    }

    @Test
    void listenersOfOneVipHaveTheSameListOrNone() {
        net.commit(create(VIP, 79), create(VIP, 80, "n1"), create(VIP, 81, "n1"));
        net.assertRejected(set(81, "n2"), FIELD, "'l80' on the same VIP prefers [n1]");

        net.commit(FlatNetwork.batch(set(80, "n2"), set(81, "n2")));
        assertEquals(ids("n2"), net.model().preferredNodes(ip(VIP)));
    }

    @Test
    void listStaysValidAfterItsNodeIsRemoved() {
        net.commit(create(VIP, 80, "n2"), new Command.RemoveNode(new NodeId("n2")), set(80, "n2", "n1"));
        net.assertRejected(create("192.0.2.51", 81, "n2"), FIELD, "does not exist");
    }

    @Test
    void onlyAListNeedsTheNewFeatureLevel() {
        assertEquals(OptionalInt.of(5), FeatureLevels.unmetLevel(create(VIP, 80, "n1"), 4));
        assertEquals(OptionalInt.empty(), FeatureLevels.unmetLevel(create(VIP, 80), 4));
    }

    @Test
    void tenantKeepsTheListButCannotChangeIt() {
        net.commit(create(VIP, 80, "n1"));
        for (Command change : List.of(set(80, "n2"), set(80), create("192.0.2.51", 81, "n1"))) {
            String outcome =
                    StateMachine.apply(net.state, asTenant(change)).outcome().toString();
            assertTrue(outcome.contains("cannot change the preferred nodes"), outcome);
        }
        net.commit(
                asTenant(new Command.SetListener("web", listener(VIP, 80, "n1").withConnectionRate(5))));
    }

    private static Command asTenant(Command command) {
        var author = new AuditInfo(
                new Caller("tina", Role.TENANT, "", LabelSelector.parse("team=a")), "Apply", "", FlatNetwork.N1);
        return new Command.Requested(
                new Origin(
                        new RequestId("tenant"),
                        "content",
                        0,
                        OptionalLong.empty(),
                        OptionalLong.empty(),
                        Optional.of(author)),
                command);
    }
}
