package io.quorumlb.storm.run;

import io.quorumlb.client.manifest.ManifestReader;
import io.quorumlb.node.cli.DevMode;
import io.quorumlb.node.dev.DevProgram;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.storm.run.api.ApiClient;
import io.quorumlb.storm.run.api.Cluster;
import io.quorumlb.storm.run.plan.Layout;
import io.quorumlb.storm.run.record.Recorder;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.stream.IntStream;

/** The cluster of {@code lbnode dev} in this process, with a lab's segments and first service. It sends no packets to members. */
public final class DevLab implements AutoCloseable {
    private final Thread program;
    private final Cluster cluster;

    /** Starts the cluster on 25 loopback ports from the given one. */
    public DevLab(int port, Layout layout) throws IOException {
        program = Thread.ofPlatform().start(() -> {
            try {
                new DevProgram()
                        .run(new DevMode.Options(port, false), new PrintStream(OutputStream.nullOutputStream()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
        cluster = new Cluster(
                IntStream.range(0, Layout.NODES.size())
                        .mapToObj(node -> InetSocketAddress.createUnresolved("127.0.0.1", port + 10 * node))
                        .toList(),
                Optional.empty());
        String manifest = layout == Layout.BGP ? "docs/examples/compose.yaml" : "cluster-compose/flat-manifest.yaml";
        Site lab = ManifestReader.read(Repository.path(manifest));
        // The simulated switches are slow with the lab's large tables.
        Site.Builder site = Site.newBuilder()
                .addAllSegments(lab.getSegmentsList())
                .addPools(lab.getPools(0).toBuilder().setSlots(256))
                .addMembers(lab.getMembers(0))
                .addListeners(lab.getListeners(0));
        var _ = client().require(ApplyRequest.newBuilder().setSite(site).build(), ApplyResponse.class);
    }

    public Cluster cluster() {
        return cluster;
    }

    /** Returns a client whose calls are not recorded. */
    public ApiClient client() {
        return new ApiClient(cluster, Recorder.discarding(), 0, "test");
    }

    @Override
    public void close() {
        cluster.close();
        program.interrupt();
        try {
            program.join();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
