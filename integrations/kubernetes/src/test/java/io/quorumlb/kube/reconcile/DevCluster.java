package io.quorumlb.kube.reconcile;

import io.quorumlb.client.QuorumlbClient;
import io.quorumlb.client.TestCluster;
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
