package io.quorumlb.lbctl.session;

import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import java.time.Duration;
import java.util.function.Function;

/** A client whose requests each have a short timeout per node, however long the command runs. */
public final class LongLivedClient implements ClusterReader, AutoCloseable {
    private static final Duration NODE_TIMEOUT = Duration.ofSeconds(5);

    private final ClusterClient client;

    LongLivedClient(ClusterClient client) {
        this.client = client;
    }

    @Override
    public <R> R read(Function<ControlServiceBlockingStub, R> call) {
        return client.readEach(NODE_TIMEOUT, call);
    }

    /** Sends a write request and returns its response. */
    public <R> R write(Function<ControlServiceBlockingStub, R> call) {
        return client.writeEach(NODE_TIMEOUT, call);
    }

    @Override
    public void close() {
        client.close();
    }
}
