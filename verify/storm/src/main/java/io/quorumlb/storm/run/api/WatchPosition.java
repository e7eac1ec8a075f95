package io.quorumlb.storm.run.api;

import io.quorumlb.storm.run.plan.Layout;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;

/** How far one watcher has read. Its own thread updates it, and others may read the revision. */
final class WatchPosition {
    private OptionalLong index = OptionalLong.empty();
    private int expirations;
    private final AtomicLong revision = new AtomicLong(-1);

    /** Returns the index after which the watcher resumes; empty if it starts at a node's current index. */
    OptionalLong index() {
        return index;
    }

    /** Returns the newest configuration revision that the watcher has received; -1 before its first response. */
    long revision() {
        return revision.get();
    }

    void received(long receivedIndex, long receivedRevision) {
        index = OptionalLong.of(Math.max(receivedIndex, index.orElse(0)));
        revision.accumulateAndGet(receivedRevision, Math::max);
        expirations = 0;
    }

    /** Notes a failed call. The watcher starts again only if no node retains its next change. */
    void failed(String code) {
        expirations = code.equals("OUT_OF_RANGE") ? expirations + 1 : 0;
        if (expirations == Layout.NODES.size()) {
            index = OptionalLong.empty();
            expirations = 0;
        }
    }
}
