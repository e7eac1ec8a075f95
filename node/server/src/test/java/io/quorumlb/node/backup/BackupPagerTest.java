package io.quorumlb.node.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.quorumlb.consensus.machine.RandomCommands;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Role;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.consensus.wire.StateDigest;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.core.NodeCore;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.proto.v1.BackupResponse;
import io.quorumlb.proto.v1.BackupSecrets;
import io.quorumlb.proto.v1.ClusterSnapshot;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;

class BackupPagerTest {
    private static final ClusterState STATE = RandomCommands.state(3, 300);
    private static final int PART = 700;

    private long now;
    private final BackupPager parts = new BackupPager(() -> now, PART);

    private static NodeState node(ClusterState cluster) {
        var n1 = new NodeId("n1");
        var settings = new NodeSettings(
                "site",
                n1,
                new TreeSet<>(List.of(n1)),
                1,
                new Attachment("x-uplink", "uplink"),
                new TreeMap<>(Map.of(IpFamily.IPV4, Ipv4Address.parse("10.10.0.1"))),
                new TreeMap<>());
        var start = new MonotonicTime(0);
        return NodeCore.step(NodeState.initial(settings, start), List.of(new NodeEvent.LogAdvanced(42, cluster)), start)
                .state();
    }

    @Test
    void pagesFormTheSnapshotTakenAtTheFirstRequest() throws IOException {
        BackupResponse part = parts.first(node(STATE), BackupSecrets.BACKUP_SECRETS_INCLUDE, Role.ADMIN, "");
        ByteString all = part.getPart();
        int count = 1;
        while (!part.getNextPageToken().isEmpty()) {
            // Others ask meanwhile, of a state that has gone on.
            BackupResponse _ =
                    parts.first(node(TestStates.latest()), BackupSecrets.BACKUP_SECRETS_INCLUDE, Role.ADMIN, "");
            part = parts.next(part.getNextPageToken(), Role.ADMIN).orElseThrow();
            assertTrue(part.getPart().size() <= PART);
            all = all.concat(part.getPart());
            count++;
        }
        assertTrue(count > 2, "several parts");
        byte[] state = new GZIPInputStream(all.newInput()).readAllBytes();
        assertEquals(STATE, SnapshotCodec.fromWire(ClusterSnapshot.parseFrom(state)));
        assertEquals(StateDigest.of(STATE).hex(), part.getDigest());
        assertEquals(42, part.getIndex());
    }

    @Test
    void backupExpiresAfterAnIdleMinute() {
        String next = parts.first(node(STATE), BackupSecrets.BACKUP_SECRETS_INCLUDE, Role.ADMIN, "")
                .getNextPageToken();
        now += Duration.ofSeconds(61).toNanos();
        assertEquals(Optional.empty(), parts.next(next, Role.ADMIN));
        assertEquals(Optional.empty(), parts.next("7-700", Role.ADMIN));
        assertEquals(Optional.empty(), parts.next("x", Role.ADMIN));
        assertEquals(Optional.empty(), parts.next("1-999999999", Role.ADMIN));
    }

    @Test
    void deployerCannotReadThePagesOfAnAdmin() {
        String token = parts.first(node(STATE), BackupSecrets.BACKUP_SECRETS_INCLUDE, Role.ADMIN, "")
                .getNextPageToken();

        assertEquals(Optional.empty(), parts.next(token, Role.DEPLOYER));
        assertTrue(parts.next(token, Role.ADMIN).isPresent());
    }
}
