package io.quorumlb.node.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.quorumlb.quota.ConnectionLimits;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests real connections to a port with a limit of six, four per address. */
class OpenConnectionsTest {
    private static final InetAddress HERE = InetAddress.ofLiteral("127.0.0.1");

    private final EventLoops loops = new EventLoops("test-io-", 1);
    private final List<Socket> sockets = new ArrayList<>();
    private Server server;

    @BeforeEach
    void start() throws IOException {
        start(Optional.empty());
    }

    private void start(Optional<Supplier<Duration>> handshakeInterval) throws IOException {
        server = loops.bootstrap(
                        NettyServerBuilder.forAddress(
                                new InetSocketAddress(HERE, 0), InsecureServerCredentials.create()),
                        new ConnectionLimits(6, 4),
                        1 << 20,
                        handshakeInterval)
                .build()
                .start();
    }

    @AfterEach
    void stop() throws IOException, InterruptedException {
        for (Socket socket : sockets) {
            socket.close();
        }
        server.shutdownNow().awaitTermination();
        loops.close();
    }

    private Socket connect(int from) throws IOException {
        var socket = new Socket(HERE, server.getPort(), InetAddress.ofLiteral("127.0.0." + from), 0);
        sockets.add(socket);
        return socket;
    }

    /** The server speaks first: whoever may stay gets its settings. */
    private static boolean served(Socket socket) throws IOException {
        socket.setSoTimeout((int) Await.HANG.toMillis());
        try {
            return socket.getInputStream().read() >= 0;
        } catch (SocketException _) {
            return false;
        }
    }

    private static void assertEnded(Socket socket) throws IOException {
        socket.setSoTimeout((int) Await.HANG.toMillis());
        try {
            while (socket.getInputStream().read() >= 0) {
                // What came before the end.
            }
        } catch (SocketTimeoutException e) {
            throw new AssertionError("still open", e);
        } catch (SocketException _) {
            // Ended by a reset.
        }
    }

    @Test
    void pacedPortServesEveryConnectionOfABurst() throws IOException {
        server.shutdownNow();
        start(Optional.of(() -> Duration.ofMillis(20)));
        for (int i = 0; i < 4; i++) {
            var _ = connect(2);
        }
        for (Socket socket : sockets) {
            assertEquals(true, served(socket));
        }
    }

    @Test
    void pacedPortHoldsConnectionsBackUntilItCloses() throws IOException {
        server.shutdownNow();
        start(Optional.of(() -> Duration.ofDays(1)));
        assertEquals(true, served(connect(2)));
        for (int i = 0; i < 4; i++) {
            var _ = connect(3);
        }
        assertEquals(false, served(connect(3)));

        server.shutdownNow();
        for (Socket waiting : sockets.subList(1, 5)) {
            assertEquals(false, served(waiting));
        }
    }

    @Test
    void addressIsLimitedToItsQuotaAndCanReuseIt() throws IOException {
        for (int i = 0; i < 4; i++) {
            assertEquals(true, served(connect(2)));
        }
        assertEquals(false, served(connect(2)));
        sockets.getFirst().close();
        boolean again = false;
        for (int i = 0; i < 1_000 && !again; i++) {
            again = served(connect(2));
        }
        assertEquals(true, again);
    }

    @Test
    void addressWithFewConnectionsIsAdmittedToAFullPort() throws IOException {
        for (int i = 0; i < 6; i++) {
            assertEquals(true, served(connect(i < 4 ? 2 : 3)));
        }
        assertEquals(true, served(connect(4)));
        assertEnded(sockets.getFirst());
        assertEquals(false, served(connect(3)), "an address that has as many as any displaces nobody");
        sockets.get(1).setSoTimeout(200);
        assertThrows(SocketTimeoutException.class, () -> {
            while (sockets.get(1).getInputStream().read() >= 0) {
                // Settings.
            }
        });
    }
}
