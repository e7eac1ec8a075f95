package io.quorumlb.consensus.machine.edit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.model.VotingRole;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** A state machine with one node and the dual-stack segment {@code lan}, and the commands that tests apply to it. */
public final class FlatNetwork {
    static final NodeId N1 = new NodeId("n1");
    static final Segment.Network V4 = network("192.0.2.0/24", "192.0.2.251")
            .withRouter(Optional.of(ip("192.0.2.1")))
            .withSourceAddresses(new TreeMap<>(Map.of(N1, new TreeSet<>(List.of(ip("192.0.2.241"))))));
    static final Segment.Network V6 = network("fd00:2::/64", "fd00:2::251").withRouter(Optional.of(ip("fe80::1")));

    ClusterState state = TestStates.latest();

    FlatNetwork() {
        commit(
                new Command.BootstrapCluster(List.of(node("n1", "192.0.2.11"))),
                new Command.CreateSegment(segment("lan", V4, V6)));
    }

    /** Returns the state with a source NAT pool and a listener on port 80, both of the given name. */
    public static ClusterState withService(String name, String vip) {
        var network = new FlatNetwork();
        network.commit(createPool(name, Forwarding.SOURCE_NAT), listener(name, name, vip, 80));
        return network.state;
    }

    static IpAddress ip(String text) {
        return IpAddress.parse(text);
    }

    static ClusterNode node(String id, String address) {
        return new ClusterNode(new NodeId(id), ip(address), VotingRole.VOTER, "disk");
    }

    static Segment.Network network(String prefix, String gateway) {
        return new Segment.Network(IpPrefix.parse(prefix), new TreeMap<>(Map.of(N1, ip(gateway))));
    }

    static Segment segment(String name, Segment.Network... networks) {
        return new Segment(0, name, List.of(networks));
    }

    static Command.Edit setLan(Segment.Network... networks) {
        return new Command.SetSegmentGateways(segment("lan", networks));
    }

    static Pool pool(String name, Forwarding mode) {
        var monitor = TestObjects.monitor(new MonitorCheck.Tcp(), Duration.ofSeconds(1), Duration.ofSeconds(1), 1, 1);
        return TestObjects.pool(0, name, HashAlgoVersion.V2, 256, monitor).withForwarding(mode);
    }

    static Command.Edit createPool(String name, Forwarding mode) {
        return new Command.CreatePool(pool(name, mode));
    }

    static Command.Edit setMode(String pool, Forwarding mode) {
        return new Command.UpdatePool(pool, PoolFields.FORWARDING.to(mode));
    }

    static Command.CreateMember member(String pool, String name, String address, int port) {
        return new Command.CreateMember(
                pool, "lan", new Member(0, 0, 0, name, new MemberKey(ip(address), port), 100, AdminState.ENABLED));
    }

    static Command.CreateListener listener(String name, String pool, String vip, int port) {
        return listener(name, pool, vip, Traffic.port(Protocol.TCP, port));
    }

    static Command.CreateListener listener(String name, String pool, String vip, Traffic traffic) {
        return new Command.CreateListener(pool, TestObjects.listener(0, name, ip(vip), traffic, 0));
    }

    static Command batch(Command.Edit... edits) {
        return new Command.Batch(List.of(edits));
    }

    Model model() {
        return state.model();
    }

    void commit(Command... commands) {
        for (Command command : commands) {
            ApplyResult applied = StateMachine.apply(state, command);
            assertInstanceOf(Outcome.Done.class, applied.outcome(), applied.outcome()::toString);
            state = applied.state();
        }
    }

    /** Asserts that the command is rejected for the field, with a message that contains all parts. */
    void assertRejected(Command command, String field, String... parts) {
        ApplyResult applied = StateMachine.apply(state, command);
        var rejection = assertInstanceOf(Outcome.Rejected.class, applied.outcome());
        assertEquals(field, rejection.field(), rejection.message());
        for (String part : parts) {
            assertTrue(rejection.message().contains(part), rejection.message());
        }
        assertSame(state, applied.state());
    }
}
