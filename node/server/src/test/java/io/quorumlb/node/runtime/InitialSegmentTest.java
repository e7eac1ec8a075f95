package io.quorumlb.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.util.JsonFormat;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.model.VotingRole;
import io.quorumlb.net.IpAddress;
import io.quorumlb.testing.BitFlips;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InitialSegmentTest {
    private static final Segment LAN = new Segment(
            0,
            "lan",
            IpPrefix.parse("192.0.2.0/24"),
            new TreeMap<>(Map.of(new NodeId("n1"), IpAddress.parse("192.0.2.14"))));

    @TempDir
    private Path data;

    private ClusterState cluster = TestStates.latest();

    @BeforeEach
    void commitMembership() {
        var _ = commit(new Command.BootstrapCluster(
                List.of(new ClusterNode(new NodeId("n1"), IpAddress.parse("192.0.2.11"), VotingRole.VOTER, "disk"))));
    }

    private Future<ProposeOutcome> commit(Command command) {
        var result = StateMachine.apply(cluster, command);
        cluster = result.state();
        return CompletableFuture.completedFuture(new ProposeOutcome.Committed(result.outcome()));
    }

    private boolean step(ClusterState seen, boolean leads) throws Exception {
        return InitialSegment.step(data, LAN, seen, leads, this::commit);
    }

    @Test
    void leaderCreatesTheSegmentOnceAllNodesHaveStarted() throws Exception {
        InitialSegment.write(data, LAN);
        assertFalse(step(TestStates.latest(), true), "a majority raises the level on its own");
        assertFalse(step(cluster, false));
        assertEquals(0, cluster.revision());

        ClusterState before = cluster;
        assertFalse(step(before, true));
        assertFalse(step(before, true), "a repeated proposal is no error");
        assertEquals(1, cluster.revision());
        assertEquals(Optional.of(LAN), InitialSegment.pending(data));
        assertTrue(step(cluster, false));
        assertEquals(Optional.empty(), InitialSegment.pending(data));
    }

    @Test
    void nodeThatMissedTheSegmentDoesNotRecreateIt() throws Exception {
        InitialSegment.write(data, LAN);
        var _ = commit(new Command.CreateSegment(LAN));
        var _ = commit(new Command.DeleteSegment("lan"));
        assertTrue(step(cluster, true));
        assertTrue(cluster.model().segments().values().isEmpty());
    }

    @Test
    void rejectedSegmentIsReported() {
        var loopback = new Segment(0, "lan", IpPrefix.parse("127.0.0.0/24"), new TreeMap<>());
        assertThrows(IOException.class, () -> InitialSegment.step(data, loopback, cluster, true, this::commit));
    }

    @Test
    void everyFlippedBitIsReportedOrHarmless() throws IOException {
        InitialSegment.write(data, LAN);
        Path file = data.resolve("initial-segment.json");
        // Earlier releases parse the whole file.
        JsonFormat.parser().merge(Files.readString(file), io.quorumlb.proto.v1.Segment.newBuilder());

        BitFlips.forEach(file, _ -> {
            try {
                assertEquals(Optional.of(LAN), InitialSegment.pending(data));
            } catch (IOException e) {
                assertTrue(String.valueOf(e.getMessage()).contains(file + " is damaged"), e::toString);
            }
        });
    }
}
