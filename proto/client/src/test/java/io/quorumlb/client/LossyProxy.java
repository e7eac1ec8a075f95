package io.quorumlb.client;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;

/** A TCP proxy that forwards each request to a node and loses the node's successful response. */
final class LossyProxy implements AutoCloseable {
    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final CountDownLatch accepted = new CountDownLatch(1);

    LossyProxy(Endpoint node) throws IOException {
        Thread.startVirtualThread(() -> {
            try {
                while (true) {
                    Socket client = server.accept();
                    Thread.startVirtualThread(() -> relay(client, node));
                }
            } catch (IOException _) {
                // The proxy was closed.
            }
        });
    }

    private void relay(Socket client, Endpoint node) {
        try (client;
                var upstream = new Socket(node.host(), node.port())) {
            Thread.startVirtualThread(() -> {
                try {
                    client.getInputStream().transferTo(upstream.getOutputStream());
                } catch (IOException _) {
                    // The relay has ended.
                }
            });
            InputStream responses = upstream.getInputStream();
            byte[] buffer = new byte[4096];
            for (int length = responses.read(buffer); length > 0; length = responses.read(buffer)) {
                if (new String(buffer, 0, length, StandardCharsets.ISO_8859_1).startsWith("HTTP/1.1 200")) {
                    return;
                }
                client.getOutputStream().write(buffer, 0, length);
                accepted.countDown();
            }
        } catch (IOException _) {
            // The client has disconnected.
        }
    }

    /** Waits until the node has accepted the headers of a request. */
    void awaitRequest() throws InterruptedException {
        accepted.await();
    }

    Endpoint endpoint() {
        return new Endpoint("127.0.0.1", server.getLocalPort(), Endpoint.Scheme.HTTP);
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
