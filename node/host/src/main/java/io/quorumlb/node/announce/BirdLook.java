package io.quorumlb.node.announce;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Checks that BIRD responds. */
public final class BirdLook {
    private BirdLook() {}

    /**
     * Returns the reason why BIRD is unreachable; empty if it responds.
     *
     * @param socket BIRD's control socket
     * @param limit the time allowed for the response
     */
    public static Optional<String> trouble(Path socket, Duration limit) {
        try (BirdSession bird = BirdSession.open(socket, limit)) {
            var _ = bird.require("show status");
            return Optional.empty();
        } catch (BirdException e) {
            return Optional.of(e.getMessage());
        }
    }
}
