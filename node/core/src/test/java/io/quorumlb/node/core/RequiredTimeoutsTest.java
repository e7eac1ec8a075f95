package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.edit.FlatNetwork;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.core.query.RequiredTimeouts;
import io.quorumlb.ovs.flow.ConntrackTimeouts;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A pool's idle timeout counts once a listener sends it that protocol. */
class RequiredTimeoutsTest {
    @Test
    void longestTimeoutOfEachProtocolInUseCounts() {
        ClusterState state = FlatNetwork.withService("web", "192.0.2.50");
        Duration timeWait = Duration.ofSeconds(65);
        assertEquals(new ConntrackTimeouts(Duration.ofHours(2), Duration.ZERO, timeWait), RequiredTimeouts.of(state));

        var dns = state.model()
                .pool("web")
                .orElseThrow()
                .with()
                .name("dns")
                .tcpIdleTimeout(Duration.ofDays(1))
                .udpIdleTimeout(Duration.ofMinutes(5))
                .build();
        state = StateMachine.apply(state, new Command.CreatePool(dns)).state();
        var listener = TestObjects.listener(0, "dns", IpAddress.parse("192.0.2.53"), Protocol.UDP, 53, 0);
        state = StateMachine.apply(state, new Command.CreateListener("dns", listener))
                .state();
        assertEquals(
                new ConntrackTimeouts(Duration.ofHours(2), Duration.ofSeconds(330), timeWait),
                RequiredTimeouts.of(state));
    }

    @Test
    void sharedMemberPortKeepsClosedConnectionsDuringTimeWait() {
        ClusterState state = SimCluster.converged().log.state();
        assertEquals(Duration.ZERO, RequiredTimeouts.of(state).closedTcp());

        var second = TestObjects.listener(0, "second", IpAddress.parse("10.99.0.11"), Protocol.TCP, 80, 0);
        state = StateMachine.apply(state, new Command.CreateListener("web", second))
                .state();
        assertEquals(65, RequiredTimeouts.of(state).userspacePolicy().get("tcp_close"));
    }
}
