package io.quorumlb.kube.balancer;

import io.quorumlb.client.ChangeWatch;
import io.quorumlb.client.QuorumlbException;
import io.quorumlb.kube.reconcile.Inventory;
import io.quorumlb.kube.reconcile.Snapshot;
import io.quorumlb.proto.v1.WatchResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an inventory's copy of quorumlb current: a snapshot, then the committed changes, and a new snapshot after any error.
 * A node without a quorum reports that nothing has changed, so a quiet watch is compared with a linearizable read.
 */
public final class BalancerFeed implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(BalancerFeed.class);
    private static final Duration QUIET_MAX = Duration.ofSeconds(30);
    private static final int POLLS_PER_CHECK = 6;
    private static final Duration RETRY = Duration.ofSeconds(2);
    private static final Duration RESYNC = Duration.ofMinutes(10);

    private final BalancerApi api;
    private final Consumer<Consumer<Inventory>> updates;
    private final Duration poll;
    private volatile Optional<String> problem = Optional.of("quorumlb has not responded yet");
    private volatile boolean resyncRequested;

    /** Passes each update to the inventory's thread. */
    public BalancerFeed(BalancerApi api, Consumer<Consumer<Inventory>> updates) {
        this(api, updates, QUIET_MAX);
    }

    /** Verifies the watch whenever it has been quiet for this time. */
    public BalancerFeed(BalancerApi api, Consumer<Consumer<Inventory>> updates, Duration quietMax) {
        this.api = api;
        this.poll = quietMax.dividedBy(POLLS_PER_CHECK);
        this.updates = updates;
    }

    /** Returns the reason why the copy may be stale. */
    public Optional<String> problem() {
        return problem;
    }

    /** Requests a new snapshot after the current poll. */
    public void resync() {
        resyncRequested = true;
    }

    /** Runs until the thread is interrupted. */
    @Override
    public void run() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                try {
                    follow();
                } catch (QuorumlbException e) {
                    Optional<String> next = Optional.of("cannot read quorumlb: " + e.getMessage());
                    if (!next.equals(problem) && !Thread.currentThread().isInterrupted()) {
                        LOG.warn("event=quorumlb-unavailable {}", e.getMessage());
                    }
                    problem = next;
                    Thread.sleep(RETRY);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void follow() {
        resyncRequested = false;
        ChangeWatch watch = api.watch();
        Snapshot snapshot = api.snapshot();
        updates.accept(inventory -> inventory.load(snapshot));
        if (problem.isPresent()) {
            LOG.info("event=quorumlb-connected revision={}", snapshot.revision());
        }
        problem = Optional.empty();
        long start = System.nanoTime();
        long revision = snapshot.revision();
        int quietPolls = 0;
        while (!resyncRequested && System.nanoTime() - start < RESYNC.toNanos()) {
            List<WatchResponse> changes = api.poll(watch, poll);
            for (WatchResponse change : changes) {
                updates.accept(inventory -> inventory.apply(change));
                revision = Math.max(revision, change.getRevision());
            }
            quietPolls = changes.isEmpty() ? quietPolls + 1 : 0;
            if (quietPolls == POLLS_PER_CHECK) {
                quietPolls = 0;
                if (api.revision() != revision) {
                    return;
                }
            }
        }
    }
}
