package io.quorumlb.node.announce;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Checks that BIRD responds. */
public final class BirdHealthCheck {
    private BirdHealthCheck() {}

    /**
     * Returns the reason why BIRD is unreachable; empty if it responds.
     *
     * @param socket BIRD's control socket
     * @param timeout the time allowed for the response
     */
    public static Optional<String> error(Path socket, Duration timeout) {
        try (BirdSession bird = BirdSession.open(socket, timeout)) {
            var _ = bird.require("show status");
            return Optional.empty();
        } catch (BirdException e) {
            return Optional.of(e.getMessage());
        }
    }
}
