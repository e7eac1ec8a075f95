package io.quorumlb.lbctl.session;

import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.run.TimeBudget;
import io.quorumlb.proto.v1.CommittedChange;
import io.quorumlb.proto.v1.ListChangesRequest;
import io.quorumlb.proto.v1.ListChangesResponse;
import java.time.Duration;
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
        ListChangesResponse next;
        do {
            next = next(after);
            after = Math.max(after, next.getIndex());
        } while (show(next));
        return ExitCode.SUCCESS;
    }

    /** Retries until a node responds. */
    private ListChangesResponse next(long after) {
        var request = ListChangesRequest.newBuilder()
                .setAfterIndex(after)
                .setWaitMillis((int) LONG_POLL.toMillis())
                .build();
        var budget = new TimeBudget(timeout);
        while (true) {
            try {
                return client.readEach(LONG_POLL.plus(timeout), stub -> stub.listChanges(request));
            } catch (CommandFailure failure) {
                if (failure.code() != ExitCode.UNKNOWN || !budget.remaining().isPositive()) {
                    throw failure;
                }
                console.printMessage("no node is responding; retrying from index %d".formatted(after));
                LockSupport.parkNanos(RETRY_DELAY.toNanos());
            }
        }
    }

    private static ListChangesResponse filterByRevision(Optional<Long> revision, ListChangesResponse page) {
        return revision.isEmpty()
                ? page
                : page.toBuilder()
                        .clearChanges()
                        .addAllChanges(page.getChangesList().stream()
                                .filter(change -> change.getChange().getRevision() == revision.get())
                                .toList())
                        .build();
    }

    /** Prints the changes. Returns false if the output is closed. */
    private boolean show(ListChangesResponse response) {
        response.getChangesList().forEach(entries);
        return console.flush();
    }
}
