package io.quorumlb.kube.reconcile;

import io.quorumlb.client.QuorumlbClient;
import io.quorumlb.client.TestCluster;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A dev cluster for the duration of a test class. */
final class DevCluster implements BeforeAllCallback, AfterAllCallback {
    private final int port;
    private Optional<TestCluster> cluster = Optional.empty();
    private Optional<QuorumlbClient> client = Optional.empty();

    DevCluster(int port) {
        this.port = port;
    }

    Scenario scenario() {
        return new Scenario(client.orElseThrow(), Scenario.SETTINGS);
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        cluster = Optional.of(new TestCluster(port));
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
