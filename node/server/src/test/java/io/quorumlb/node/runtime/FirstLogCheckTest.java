package io.quorumlb.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.VotingRole;
import io.quorumlb.node.config.ConfigurationFile;
import io.quorumlb.node.config.ConfigurationFileTest;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.node.peer.MembershipQuery;
import io.quorumlb.node.state.ReportedRevision;
import io.quorumlb.node.traffic.LocalTraffic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FirstLogCheckTest {
    private static final MembershipQuery.Result NO_MEMBERSHIP = new MembershipQuery.Result("", new TreeMap<>(), false);

    private final Map<String, MembershipQuery.Result> responses = new HashMap<>();
    private final List<String> stops = new ArrayList<>();
    private NodeConfiguration node;
    private FirstLogCheck check;

    @BeforeEach
    void createCheck() throws Exception {
        node = ConfigurationFile.parse("node.yaml", ConfigurationFileTest.GOOD);
        check = new FirstLogCheck(
                node.settings(1).withDisk("new"), peer -> Optional.ofNullable(responses.remove(peer)), stops::add);
    }

    private MembershipQuery.Result membership(String identity, String disk) {
        var self = new ClusterNode(node.self(), node.address(), VotingRole.VOTER, disk);
        return new MembershipQuery.Result(identity, new TreeMap<>(Map.of(node.self(), self)), false);
    }

    @Test
    void restartedPeerReportsItsMembershipBeforeItsFirstStep() {
        var peer = new Controller(
                node.settings(1), System::nanoTime, _ -> {}, LocalTraffic.Origin.NETWORK, ReportedRevision.inMemory());
        ClusterState stored = StateMachine.apply(ClusterState.empty(), new Command.SetFeatureLevel(2))
                .state();
        stored = StateMachine.apply(
                        stored,
                        new Command.BootstrapCluster(
                                List.copyOf(membership("", "old").nodes().values())))
                .state();
        peer.onLogEvent(new LogEvent.Advanced(2, stored), failed -> stops.add(failed.reason()));

        assertEquals("old", peer.membership().getNodes(0).getDisk());
    }

    @Test
    void eachSenderMustRespondOnce() {
        assertFalse(check.test("n2"));
        responses.put("n2", NO_MEMBERSHIP);
        assertTrue(check.test("n2"));
        assertTrue(check.test("n2"));
        assertFalse(check.test("n3"));
        assertEquals(List.of(), stops);
    }

    @Test
    void theLeaderMayHaveCommittedThisDirectoryAlready() {
        responses.put("n2", membership("", "new"));
        assertTrue(check.test("n2"));
    }

    @Test
    void anotherCommittedDirectoryStopsTheNodeOnceAndClosesThePort() {
        responses.put("n2", NO_MEMBERSHIP);
        assertTrue(check.test("n2"));
        responses.put("n3", membership("", "lost"));
        assertFalse(check.test("n3"));

        responses.put("n2", NO_MEMBERSHIP);
        responses.put("n3", membership("", "lost"));
        assertFalse(check.test("n2"));
        assertFalse(check.test("n3"));
        assertEquals(1, stops.size());
    }

    @Test
    void aNodeOfAnotherClusterDecidesNothing() {
        responses.put("n2", membership("restored", "lost"));
        assertFalse(check.test("n2"));
        assertEquals(List.of(), stops);
    }
}
