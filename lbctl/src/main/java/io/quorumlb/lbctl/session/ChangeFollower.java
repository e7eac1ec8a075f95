package io.quorumlb.lbctl.session;

import io.quorumlb.client.ChangeWatch;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.run.TimeBudget;
import io.quorumlb.proto.v1.CommittedChange;
import io.quorumlb.proto.v1.ListChangesRequest;
import io.quorumlb.proto.v1.ListChangesResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Reads committed changes page by page; any node can serve each page. */
public final class ChangeFollower {
    /** The time for which a node holds a request open while there is no change. */
    private static final Duration LONG_POLL = Duration.ofSeconds(10);

    private static final Duration RETRY_DELAY = Duration.ofMillis(500);

    private final ClusterClient client;
    private final Console console;
    private final Duration timeout;
    private final Consumer<CommittedChange> entries;

    /**
     * Creates a follower.
     *
     * @param timeout the time for which the cluster may be unreachable
     * @param entries receives the changes of each Raft log entry
     */
    ChangeFollower(ClusterClient client, Console console, Duration timeout, Consumer<CommittedChange> entries) {
        this.client = client;
        this.console = console;
        this.timeout = timeout;
        this.entries = entries;
    }

    /**
     * Prints all changes that the node still retains.
     *
     * @param revision prints only the changes at this configuration revision; empty prints all
     */
    public ExitCode history(Optional<Long> revision) {
        ListChangesResponse retained = client.read(stub -> stub.listChanges(ListChangesRequest.getDefaultInstance()));
        long after = retained.getSince();
        while (after < retained.getIndex()) {
            var request = ListChangesRequest.newBuilder().setAfterIndex(after).build();
            ListChangesResponse next = client.read(stub -> stub.listChanges(request));
            if (!show(filterByRevision(revision, next)) || next.getIndex() <= after) {
                return ExitCode.SUCCESS;
            }
            after = next.getIndex();
        }
        return ExitCode.SUCCESS;
    }

    /**
     * Prints changes as they are committed. Returns when the output is closed.
     *
     * @param since the Raft log index to start after; empty starts at the current index
     * @throws CommandFailure if a node rejects the request, or no node responds within the timeout
     */
    public ExitCode live(OptionalLong since) {
        long after = since.isPresent()
                ? since.getAsLong()
                : client.read(stub -> stub.listChanges(ListChangesRequest.getDefaultInstance()))
                        .getIndex();
        ChangeWatch watch = client.watch(after);
        while (show(next(watch))) {
            // Continue until the output is closed.
        }
        return ExitCode.SUCCESS;
    }

    /** Retries until a node responds. */
    private List<CommittedChange> next(ChangeWatch watch) {
        var budget = new TimeBudget(timeout);
        while (true) {
            try {
                return client.poll(watch, LONG_POLL);
            } catch (CommandFailure failure) {
                if (failure.code() != ExitCode.UNKNOWN || !budget.remaining().isPositive()) {
                    throw failure;
                }
                console.printMessage("no node is responding; retrying from index %d".formatted(watch.index()));
                LockSupport.parkNanos(RETRY_DELAY.toNanos());
            }
        }
    }

    private static List<CommittedChange> filterByRevision(Optional<Long> revision, ListChangesResponse page) {
        return page.getChangesList().stream()
                .filter(change -> revision.isEmpty() || change.getChange().getRevision() == revision.get())
                .toList();
    }

    /** Prints the changes. Returns false if the output is closed. */
    private boolean show(List<CommittedChange> changes) {
        changes.forEach(entries);
        return console.flush();
    }
}
