package io.quorumlb.consensus.machine.edit;

import static io.quorumlb.consensus.machine.edit.FlatNetwork.batch;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.createPool;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.listener;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.member;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.node;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.pool;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.ClusterPorts;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.feature.Feature;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The pool {@code web} has the node n1 as a member, and the pool {@code far} an ordinary host. */
class ClusterPortRuleTest {
    private static final String NODE = "192.0.2.11";
    private static final String HOST = "192.0.2.21";
    private static final String VIP = "192.0.2.50";
    private static final Traffic ALL_TCP = new Traffic.AllPorts(Protocol.TCP);

    private final FlatNetwork net = new FlatNetwork();

    @BeforeEach
    void createPools() {
        net.commit(
                createPool("web", Forwarding.SOURCE_NAT),
                member("web", "a", NODE, 8080),
                createPool("far", Forwarding.SOURCE_NAT),
                member("far", "b", HOST, 8080));
    }

    private static Traffic toMemberPort(int port) {
        return new Traffic.Ports(Protocol.TCP, new PortRange(80, 80), OptionalInt.of(port));
    }

    private static Command.Edit checkPort(String pool, int port) {
        return new Command.UpdatePool(
                pool,
                PoolFields.MONITOR.to(
                        pool(pool, Forwarding.SOURCE_NAT).monitor().withPort(OptionalInt.of(port))));
    }

    @ParameterizedTest
    @ValueSource(ints = {7400, 7401, 7402, 7403, 7480})
    void noPortOfAPoolReachesAClusterPort(int port) {
        String reason = "port %d of node n1".formatted(port);
        net.assertRejected(member("far", "x", NODE, port), "member.address", reason, "use another port");
        net.assertRejected(listener("l", "web", VIP, toMemberPort(port)), "listener.member_port", reason);
        net.assertRejected(checkPort("web", port), "pool.monitor.port", reason);
        net.assertRejected(
                new Command.CreatePool(
                        pool("copy", Forwarding.SOURCE_NAT).withFollow(Optional.of(new FollowedPool("web", port)))),
                "member.address",
                reason);
    }

    @Test
    void rangesAndOtherTargetsAreAccepted() {
        net.commit(
                listener("all", "web", VIP, ALL_TCP),
                listener("range", "web", VIP, Traffic.range(Protocol.TCP, 7402, 7500)),
                listener("udp", "web", VIP, new Traffic.AllPorts(Protocol.UDP)),
                listener("front", "web", VIP, 7401));
    }

    @Test
    void orderOfTheWritesDoesNotMatter() {
        net.commit(listener("l", "far", VIP, toMemberPort(7400)));
        net.assertRejected(member("far", "x", NODE, 30_080), "member.address", "listener 'l' would reach port 7400");
        net.assertRejected(
                new Command.SetWhenEmpty("l", new EmptyPolicy.FallbackPool("web")), "listener.member_port", "'web/a'");
        net.assertRejected(
                batch(listener("m", "web", "192.0.2.51", toMemberPort(7401))), "listeners[m].member_port", "node n1");
    }

    @Test
    void exposedHostCannotBecomeANode() {
        var add = new Command.SetNode(Optional.empty(), node("n2", HOST));
        net.commit(listener("l", "far", VIP, toMemberPort(7402)));
        net.assertRejected(add, "node.address", "listener 'l' would reach port 7402 of node n2");
        net.commit(new Command.DeleteListener("l"), add);
    }

    @Test
    void configuredPortsReplaceTheDefaults() {
        net.commit(new Command.SetClusterPorts(new ClusterPorts(List.of(9001, 9000))));
        net.commit(new Command.SetNode(Optional.empty(), node("n2", "192.0.2.12")), member("web", "x", NODE, 7401));
        net.assertRejected(member("web", "y", NODE, 9001), "member.address", "[9000, 9001]");
        assertEquals(net.state, SnapshotCodec.fromWire(SnapshotCodec.toWire(net.state)));
    }

    @Test
    void storedExposureCanBeEditedButNotExtended() {
        net.state = TestStates.before(Feature.ADDRESS_CONFINEMENT, net.state);
        net.commit(member("web", "api", NODE, 7403), listener("l", "web", VIP, 443));
        net.commit(new Command.SetFeatureLevel(FeatureLevel.known()));

        net.commit(
                Command.setMemberWeight("web", "api", 5),
                member("web", "c", "192.0.2.22", 7403),
                checkPort("web", 8080),
                new Command.SetWhenEmpty("l", new EmptyPolicy.FallbackPool("far")),
                new Command.SetNode(
                        Optional.of(node("n1", NODE)), node("n1", NODE).withDisk("other")));
        net.assertRejected(listener("m", "web", "192.0.2.51", 443), "listener.member_port", "port 7403");
        net.assertRejected(member("web", "raft", NODE, 7401), "member.address", "port 7401");
    }
}
