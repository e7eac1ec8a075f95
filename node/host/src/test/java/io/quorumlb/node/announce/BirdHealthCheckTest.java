package io.quorumlb.node.announce;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.testing.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
class BirdHealthCheckTest {
    private static final Duration LIMIT = Await.HANG;

    @TempDir
    Path directory = Path.of("");

    @Test
    void reportsErrorOnlyWhenBirdIsDown() throws IOException {
        Path socket;
        try (var bird = RealBird.start(directory)) {
            socket = bird.socket;
            assertEquals(Optional.empty(), BirdHealthCheck.error(socket, LIMIT));
        }
        String problem = BirdHealthCheck.error(socket, LIMIT).orElse("");
        assertTrue(problem.startsWith("cannot reach BIRD at " + socket), problem);
    }
}
