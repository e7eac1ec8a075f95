package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static io.quorumlb.node.core.OwnedVipCluster.MEMBER;
import static io.quorumlb.node.core.OwnedVipCluster.OF_N1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.ownership.VipAssignment;
import io.quorumlb.feature.Feature;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.api.cluster.MoveGate;
import io.quorumlb.node.api.cluster.VipMoveHandler;
import io.quorumlb.node.core.departure.PlannedStop;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.ovs.packet.PathCheck;
import io.quorumlb.ovs.packet.PathCheck.Outcome;
import io.quorumlb.proto.v1.MoveVipRequest;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Planned moves that begin just after a ban, which no routine check has found yet. */
@Tag("slow")
class PlannedMoveChecksTest {
    private static final SimCluster SETTLED = settle();

    private final OwnedVipCluster cluster = new OwnedVipCluster(SETTLED.copy());
    private final SimCluster sim = cluster.sim;

    /** Its clock ends every wait at once. */
    private final StateWatch watch = new StateWatch(
            sim.node(N1).state(),
            LongStream.iterate(0, time -> time + Duration.ofMinutes(1).toNanos())
                    .iterator()::nextLong);

    private final MoveGate gate = new MoveGate(watch, this::deliver, sim::now);
    private final VipMoveHandler moves = new VipMoveHandler(watch, gate, sim::now);

    /** The time for which the cluster runs during a call. */
    private Duration patience = Duration.ofSeconds(7);

    private static SimCluster settle() {
        SimCluster sim = new OwnedVipCluster().sim;
        sim.log.operator(new Command.UpdatePool("app", PoolFields.FORWARDING.to(Forwarding.SOURCE_NAT)));
        sim.run(Duration.ofSeconds(5));
        sim.forget();
        return sim;
    }

    private void deliver(NodeEvent event) {
        sim.node(N1).deliver(event);
        run(patience);
    }

    private void run(Duration time) {
        sim.run(time);
        watch.publish(sim.node(N1).state());
    }

    private void ban(Outcome outcome, NodeId... nodes) {
        for (NodeId node : nodes) {
            sim.node(node).paths = check -> check.memberId() == MEMBER
                    ? check.ended(outcome)
                    : new PathCheck.Result(check, Outcome.ACCEPTED, 1500);
        }
    }

    private static void assertRejected(String message, Executable call) {
        var error = assertThrows(StatusRuntimeException.class, call);
        assertTrue(error.toString().contains(message), error::toString);
    }

    private Command move(String node) throws InterruptedException {
        return moves.move(MoveVipRequest.newBuilder()
                        .setAddress(OF_N1.toString())
                        .setNode(node)
                        .build())
                .command();
    }

    private void prefer(NodeId node) {
        var listener = sim.log.state().model().listenersOn(OF_N1).getFirst();
        sim.log.operator(new Command.SetListener("app", listener.withPreferredNodes(List.of(node))));
    }

    @Test
    void healthyNodeLeavesAfterOneCheckPerNode() throws InterruptedException {
        patience = Duration.ofSeconds(1);
        gate.requireSuccessors("node", N1);
        run(Duration.ofSeconds(2));

        assertEquals(1, sim.node(N2).wanted(NodeEffect.CheckPaths.class).size());
    }

    @Test
    void healthyNodeWithManyPathsAndSourceAddressesMayLeave() throws InterruptedException {
        Segment segment = sim.log.state().model().segment("p2").orElseThrow();
        SortedMap<NodeId, SortedSet<IpAddress>> sources = new TreeMap<>();
        int host = 100;
        for (NodeId node : List.of(N1, N2, N3)) {
            for (int count = 0; count < 4; count++) {
                sources.computeIfAbsent(node, _ -> new TreeSet<>()).add(IpAddress.parse("10.20.0." + host++));
            }
        }
        sim.log.operator(new Command.SetSegmentGateways(
                segment.withNetworks(List.of(segment.networks().getFirst().withSourceAddresses(sources)))));
        for (int more = 1; more < 40; more++) {
            var key = MemberKey.parse("10.20.0.2:" + (9090 + more));
            sim.log.operator(
                    new Command.CreateMember("app", "p2", new Member(0, 0, 0, "m" + more, key, 1, AdminState.ENABLED)));
            sim.answers(MEMBER + more, true);
        }
        run(Duration.ofSeconds(30));

        gate.requireSuccessors("node", N1);

        assertEquals(
                1, sim.node(N2).report().gateways().paths().fresh().completed().size());
    }

    @ParameterizedTest
    @EnumSource(names = {"REJECTED", "TIMED_OUT"})
    void ownerCannotLeaveIfBothStandbysAreBanned(Outcome outcome) {
        ban(outcome, N2, N3);
        assertRejected("node n2 fails a path check: member app/app1", () -> gate.requireSuccessors("node", N1));
    }

    @Test
    void banOfAllNodesKeepsNoneFromLeaving() throws InterruptedException {
        ban(Outcome.REJECTED, N1, N2, N3);
        gate.requireSuccessors("node", N1);

        assertTrue(sim.node(N2).report().gateways().paths().hasBlocked());
    }

    @Test
    void checkWithoutAResultFailsTheCommandAndARetryResumesIt() throws InterruptedException {
        patience = Duration.ofSeconds(1);
        ban(Outcome.UNKNOWN, N2);
        assertRejected("node n2 has not passed its path checks yet", () -> gate.requireSuccessors("node", N1));

        ban(Outcome.ACCEPTED, N2);
        run(patience);
        gate.requireSuccessors("node", N1);
        assertEquals(1, sim.node(N3).wanted(NodeEffect.CheckPaths.class).size());
    }

    @Test
    void nodeOfThePreviousReleaseIsNotWaitedFor() throws InterruptedException {
        sim.featureLevels.put(N2, Feature.FRESH_PATH_CHECKS.level() - 1);
        sim.restartControllers(N2);
        sim.answers(MEMBER, true);
        ban(Outcome.UNKNOWN, N2);
        run(Duration.ofSeconds(4));

        patience = Duration.ofSeconds(1);
        assertEquals(
                new Command.AssignVips(List.of(VipAssignment.move(OF_N1, N2)), "moved by an operator"), move("n2"));
    }

    @Test
    void vipMovesOnlyToANodeThatPasses() throws InterruptedException {
        ban(Outcome.REJECTED, N2);
        assertRejected("n2 fails a path check", () -> move("n2"));
        assertEquals(new Command.AssignVips(List.of(VipAssignment.move(OF_N1, N3)), "moved by an operator"), move(""));
    }

    @Test
    void rebalanceGivesABannedNodeNothing() throws InterruptedException {
        sim.log.operator(new Command.AssignVips(List.of(VipAssignment.move(OwnedVipCluster.OF_N2, N1)), "test"));
        run(Duration.ofSeconds(2));
        ban(Outcome.REJECTED, N2);

        assertTrue(!(moves.rebalance().command() instanceof Command.AssignVips assign)
                || assign.assignments().isEmpty());
    }

    @Test
    void stopHandsTheVipToTheStandbyThatPasses() {
        ban(Outcome.TIMED_OUT, N2);
        sim.node(N1).deliver(new NodeEvent.StopRequested());
        cluster.awaitMovedFrom(OF_N1, N1, PlannedStop.LIMIT);

        assertEquals(N3, cluster.owner(OF_N1).node());
    }

    @Test
    void stopLeavesTheVipOnItsSwitchIfBothStandbysAreBanned() {
        ban(Outcome.REJECTED, N2, N3);
        sim.node(N1).deliver(new NodeEvent.StopRequested());
        sim.until(() -> PlannedStop.isFinished(sim.node(N1).state()), PlannedStop.LIMIT.plusSeconds(1));

        assertEquals(N1, cluster.owner(OF_N1).node());
    }

    @Test
    void everyFailbackWaitsForItsOwnCheck() {
        prefer(N2);
        cluster.awaitMovedFrom(OF_N1, N1, Duration.ofSeconds(2));
        run(Duration.ofSeconds(1));

        ban(Outcome.REJECTED, N3);
        prefer(N3);
        run(Duration.ofSeconds(8));
        assertEquals(N2, cluster.owner(OF_N1).node());
    }
}
