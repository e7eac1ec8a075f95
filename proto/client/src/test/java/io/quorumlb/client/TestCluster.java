package io.quorumlb.client;

import io.quorumlb.node.cli.DevMode;
import io.quorumlb.node.dev.DevProgram;
import io.quorumlb.proto.v1.DevServiceGrpc;
import io.quorumlb.proto.v1.FailRequest;
import io.quorumlb.proto.v1.Fault;
import io.quorumlb.proto.v1.FaultKind;
import io.quorumlb.proto.v1.HealRequest;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/** An empty three-node cluster of {@code lbnode dev} in this process. */
public final class TestCluster {
    /** Suffices on an overloaded host. */
    public static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final String ENDPOINTS_LINE = "export LBCTL_ENDPOINTS=";

    private final Thread program;
    private final List<Endpoint> endpoints;

    /** Starts the cluster on 25 ports from the given one, and returns once it serves. */
    public TestCluster(int port) throws IOException {
        var printed = new PipedInputStream(1 << 16);
        var out = new PrintStream(new PipedOutputStream(printed), true, StandardCharsets.UTF_8);
        program = Thread.ofPlatform().start(() -> {
            try {
                new DevProgram().run(new DevMode.Options(port, false), out);
            } catch (IOException e) {
                out.println(e.getMessage());
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } finally {
                out.close();
            }
        });
        endpoints = awaitEndpoints(new BufferedReader(new InputStreamReader(printed, StandardCharsets.UTF_8)));
    }

    private static List<Endpoint> awaitEndpoints(BufferedReader lines) throws IOException {
        var log = new StringBuilder();
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            log.append(line).append('\n');
            if (line.contains(ENDPOINTS_LINE)) {
                return Endpoint.parseAll(line.substring(line.indexOf('=') + 1));
            }
        }
        throw new IOException("lbnode dev ended: " + log.toString().replace('\n', ' '));
    }

    /** Returns the endpoint of node n1, n2 or n3. */
    public Endpoint endpoint(int node) {
        return endpoints.get(node - 1);
    }

    /** Returns a builder for all nodes, starting with n1. */
    public ClientBuilder all() {
        return QuorumlbClient.builder().endpoints(endpoints).timeout(TIMEOUT);
    }

    /** Returns a builder for one node, which reads its own writes. */
    public ClientBuilder only(int node) {
        return all().endpoints(List.of(endpoint(node)));
    }

    /** Injects a fault into n1. */
    void failFirstNode(FaultKind kind) {
        try (QuorumlbClient client = only(3).build()) {
            var fault = Fault.newBuilder().setKind(kind).setName("n1");
            var _ = DevServiceGrpc.newBlockingStub(client.control().getChannel())
                    .fail(FailRequest.newBuilder().setFault(fault).build());
        }
    }

    void heal() {
        try (QuorumlbClient client = only(3).build()) {
            var _ = DevServiceGrpc.newBlockingStub(client.control().getChannel())
                    .heal(HealRequest.getDefaultInstance());
        }
    }

    /** Stops all nodes. */
    public void stop() throws InterruptedException {
        program.interrupt();
        program.join();
    }
}
