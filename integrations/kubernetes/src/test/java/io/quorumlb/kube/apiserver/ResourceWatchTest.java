package io.quorumlb.kube.apiserver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Node;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Watches an API server whose watches stay silent. */
class ResourceWatchTest {
    private final FakeApiServer server = new FakeApiServer();
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final ResourceWatch<Node> watch = new ResourceWatch<>(
            "Nodes",
            server.client.nodes(),
            node -> events.add("put " + node.getMetadata().getName()),
            node -> events.add("delete " + node.getMetadata().getName()));

    ResourceWatchTest() throws IOException, InterruptedException {
        List.of("changed", "deleted", "same").forEach(server::putNode);
        watch.start();
        Await.until("the first list", () -> watch.problem().isEmpty());
        events.clear();
        watch.check(Duration.ZERO);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void missedChangesAreDeliveredAfterACheck() throws InterruptedException {
        server.putNode("changed");
        server.deleteNode("deleted");
        server.putNode("new");

        watch.check(Duration.ZERO);

        Await.until("the second list", () -> watch.problem().isEmpty());
        assertEquals(
                List.of("delete deleted", "put changed", "put new"),
                events.stream().sorted().toList());
        assertEquals(Optional.empty(), watch.get("deleted"));
    }

    @Test
    void onlyAQuietWatchCostsAListAndACurrentOneIsKept() throws InterruptedException {
        assertEquals(1, server.lists());

        watch.check(Duration.ofDays(1));

        assertEquals(2, server.lists());
        assertEquals(Optional.empty(), watch.problem());
    }

    @Test
    void quietWatchIsAProblemWhileItCannotBeVerified() throws InterruptedException {
        server.failing = true;
        watch.check(Duration.ZERO);
        assertTrue(watch.problem().orElseThrow().startsWith("cannot list the API server's Nodes"));

        server.failing = false;
        watch.check(Duration.ZERO);
        assertEquals(Optional.empty(), watch.problem());
    }
}
