package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node returns while its peers hold connections to its port that stay open and deliver nothing. */
@Tag("slow")
class StalledConnectionsTest {
    private static final int ACCEPT_MILLIS = 1000;

    private final List<Socket> stalled = new ArrayList<>();

    @TempDir
    Path directory;

    @AfterEach
    void closeStalledConnections() throws IOException {
        for (Socket socket : stalled) {
            socket.close();
        }
    }

    @Test
    void leaderReplicatesToTheReturningNodeOnANewConnection() throws Exception {
        try (var cluster = new TestCluster(directory, RaftTuning.DEFAULT)) {
            TestNode returning = cluster.nodes().getLast();
            try (var port = new ServerSocket(returning.settings().port(), 0, InetAddress.getLoopbackAddress())) {
                for (TestNode node : cluster.nodes().subList(0, 2)) {
                    node.open();
                }
                cluster.commit(TestCluster.segment(1));
                acceptAll(port);
            }
            var committed = cluster.leader().state();

            returning.open();

            returning.awaitState(committed);
            assertEquals(1, returning.state().model().segments().size());
        }
    }

    private void acceptAll(ServerSocket port) throws IOException {
        stalled.add(port.accept());
        port.setSoTimeout(ACCEPT_MILLIS);
        try {
            while (!port.isClosed()) {
                stalled.add(port.accept());
            }
        } catch (SocketTimeoutException _) {
            // Every channel has connected.
        }
    }
}
