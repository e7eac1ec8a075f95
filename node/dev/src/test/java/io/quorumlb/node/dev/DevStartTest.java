package io.quorumlb.node.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.quorumlb.node.cli.DevMode;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.ListServicesRequest;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the responses that clients receive during the start of {@code lbnode dev}. */
@Tag("slow")
class DevStartTest {
    private static final int EXAMPLE_SERVICES = 5;

    private final DevPorts ports =
            new DevPorts(new DevPorts(22_600).nextFreeRange().orElseThrow());

    @Test
    void everyNodeHasTheExampleServicesOnceOneIsReady() throws InterruptedException {
        Thread program = Thread.ofPlatform().start(this::run);
        try {
            Await.until("a ready node", () -> isReady(1) || isReady(2) || isReady(3));
            for (int node = 1; node <= DevPorts.NODES; node++) {
                assertEquals(EXAMPLE_SERVICES, services(node), "n" + node);
            }
        } finally {
            program.interrupt();
            program.join();
        }
    }

    private void run() {
        try {
            new DevProgram()
                    .run(
                            new DevMode.Options(ports.api(1), true),
                            new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isReady(int node) {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), ports.http(node))) {
            socket.getOutputStream().write("GET /readyz HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII)
                    .startsWith("HTTP/1.1 200");
        } catch (IOException _) {
            return false;
        }
    }

    private int services(int node) {
        ManagedChannel channel = Grpc.newChannelBuilderForAddress(
                        "127.0.0.1", ports.api(node), InsecureChannelCredentials.create())
                .build();
        try {
            return ControlServiceGrpc.newBlockingStub(channel)
                    .listServices(ListServicesRequest.getDefaultInstance())
                    .getServicesCount();
        } finally {
            channel.shutdownNow();
        }
    }
}
