package io.quorumlb.kube.reconcile;

import io.quorumlb.client.ClientBuilder;
import io.quorumlb.client.QuorumlbClient;
import io.quorumlb.client.TestCluster;
import io.quorumlb.proto.v1.DevServiceGrpc;
import io.quorumlb.proto.v1.FailRequest;
import io.quorumlb.proto.v1.Fault;
import io.quorumlb.proto.v1.FaultKind;
import io.quorumlb.proto.v1.HealRequest;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A dev cluster for the duration of a test class, which must hold {@link #LOCK}. */
final class DevCluster implements BeforeAllCallback, AfterAllCallback {
    static final String LOCK = "dev cluster";

    private static final int PORT = 25_600;

    private Optional<TestCluster> cluster = Optional.empty();
    private Optional<QuorumlbClient> client = Optional.empty();

    Scenario scenario() {
        return new Scenario(client.orElseThrow(), Scenario.SETTINGS);
    }

    /** Returns a builder for the node that the scenarios use. */
    ClientBuilder firstNode() {
        return cluster.orElseThrow().only(1);
    }

    void fail(FaultKind kind, String name) {
        var fault = Fault.newBuilder().setKind(kind).setName(name);
        var _ = faults().fail(FailRequest.newBuilder().setFault(fault).build());
    }

    void heal() {
        var _ = faults().heal(HealRequest.getDefaultInstance());
    }

    private DevServiceGrpc.DevServiceBlockingStub faults() {
        return DevServiceGrpc.newBlockingStub(client.orElseThrow().control().getChannel());
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        cluster = Optional.of(new TestCluster(PORT));
        client = cluster.map(started -> started.only(1).build());
    }

    @Override
    public void afterAll(ExtensionContext context) throws InterruptedException {
        client.ifPresent(QuorumlbClient::close);
        if (cluster.isPresent()) {
            cluster.get().stop();
        }
    }
}
