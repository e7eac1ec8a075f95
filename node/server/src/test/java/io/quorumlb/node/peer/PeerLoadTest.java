package io.quorumlb.node.peer;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.proto.v1.ProposeResponse;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PeerLoadTest {
    private final AtomicLong now = new AtomicLong();
    private final PeerLoad follower = new PeerLoad(() -> false, now::get);

    @Test
    void reportLastsUntilTheNextResponseOrForASecond() {
        respond(true);
        assertTrue(follower.isLeaderStarved());
        respond(false);
        assertFalse(follower.isLeaderStarved());

        respond(true);
        now.addAndGet(Duration.ofSeconds(1).toNanos());
        assertFalse(follower.isLeaderStarved());
    }

    private void respond(boolean starved) {
        follower.record(new PeerLoad(() -> starved, now::get).addTo(ProposeResponse.getDefaultInstance()));
    }
}
