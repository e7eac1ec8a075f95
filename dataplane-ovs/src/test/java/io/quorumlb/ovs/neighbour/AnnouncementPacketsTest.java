package io.quorumlb.ovs.neighbour;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.linux.network.NetworkInterfaces;
import io.quorumlb.linux.socket.PacketSocket;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.packet.AddressFrame;
import io.quorumlb.ovs.packet.NeighbourUpdate;
import io.quorumlb.ovs.pipeline.PoolChanges;
import io.quorumlb.ovs.testbed.Conditions;
import io.quorumlb.ovs.testbed.DualStackFixture;
import io.quorumlb.ovs.testbed.DualStackLab;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends the announcements of clients through the switch of a dedicated link to the node's sockets. */
@Tag("slow")
@Timeout(600)
public class AnnouncementPacketsTest {
    private static final int NETWORK = 20;
    private static final MacAddress OLD = MacAddress.parse("02:00:00:00:77:01");
    private static final MacAddress NEW = MacAddress.parse("02:00:00:00:77:02");

    private final List<NeighbourMove> moves = new ArrayList<>();
    private final List<NeighbourUpdate> frames = new ArrayList<>();
    private final InterfaceSockets sockets = new InterfaceSockets("own" + NETWORK, moves::add);

    @Test
    void movesAreReportedOnceAndAFloodIsNotRead(@TempDir Path directory) throws Exception {
        try (var lab = new DualStackLab(directory);
                var node = lab.datapath()) {
            PoolChanges.install(node, DualStackFixture.intent());
            // The kernel would now learn from every announcement that it accepts.
            lab.node().run("sysctl", "-qw", "net.ipv4.conf.all.arp_accept=1");
            var _ = lab.node().call(() -> {
                assertEquals(Optional.empty(), sockets.open());
                try {
                    for (IpFamily family : IpFamily.values()) {
                        check(lab, family);
                    }
                } finally {
                    sockets.close();
                }
                return true;
            });
        }
    }

    private void check(DualStackLab lab, IpFamily family) throws Exception {
        IpAddress client = DualStackFixture.address(family, NETWORK, 77);
        IpAddress flooding = DualStackFixture.address(family, NETWORK, 78);
        moves.clear();
        announce(lab, OLD, client, 3);
        announce(lab, NEW, client, 3);
        awaitMoves(2);
        assertEquals(
                List.of(
                        new NeighbourMove(client, OLD, Optional.empty()),
                        new NeighbourMove(client, NEW, Optional.of(OLD))),
                moves);
        assertFalse(Neighbours.has(client));
        assertEquals(
                List.of(NeighbourUpdate.Origin.UNSOLICITED),
                frames.stream()
                        .filter(frame -> frame.address().equals(client))
                        .map(NeighbourUpdate::origin)
                        .distinct()
                        .toList());

        int flood = 3 * FloodFilter.FRAMES_PER_SECOND_MAX;
        Conditions.await(() -> {
            frames.clear();
            announce(lab, OLD, flooding, flood);
            // The other host's move passes, and shows that the flood has passed the switch.
            MacAddress next = moves.getLast().mac().equals(NEW) ? OLD : NEW;
            announce(lab, next, client, 1);
            Conditions.await(() -> {
                sockets.read(frames::add);
                return moves.getLast().address().equals(client)
                        && moves.getLast().mac().equals(next);
            });
            return frames.stream().noneMatch(frame -> frame.address().equals(flooding));
        });
        assertEquals(
                1,
                moves.stream().filter(move -> move.address().equals(flooding)).count());

        int before = moves.size();
        announce(lab, NEW, flooding, 1);
        awaitMoves(before + 1);
        assertTrue(moves.contains(new NeighbourMove(flooding, NEW, Optional.of(OLD))), moves::toString);
    }

    private void awaitMoves(int count) {
        Conditions.await(
                () -> {
                    sockets.read(frames::add);
                    return moves.size() >= count;
                },
                moves::toString);
    }

    private static void announce(DualStackLab lab, MacAddress mac, IpAddress address, int times) {
        byte[] frame = AddressFrame.announcements(mac, address).getFirst().bytes();
        var _ = lab.host(NETWORK).call(() -> {
            try (var socket =
                    PacketSocket.open(NetworkInterfaces.index("eth" + NETWORK), PacketSocket.Kind.ARP_TO_HOST)) {
                for (int i = 0; i < times; i++) {
                    socket.send(frame);
                }
            }
            return true;
        });
    }
}
