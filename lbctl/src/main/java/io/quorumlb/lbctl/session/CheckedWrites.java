package io.quorumlb.lbctl.session;

import com.google.protobuf.Message;
import io.quorumlb.lbctl.option.MemberPath;
import io.quorumlb.lbctl.option.WaitLevel;
import io.quorumlb.lbctl.output.View;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.run.TimeBudget;
import io.quorumlb.proto.v1.AuditOutcome;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.ListAuditRecordsRequest;
import io.quorumlb.proto.v1.ObjectChange;
import io.quorumlb.proto.v1.ObjectKind;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;

/** Writes that go on to check their effect: they report blocking guards, and can wait for the nodes' verification. */
public final class CheckedWrites {
    private final GlobalOptions options;
    private final Console console;
    private final ClientFactory clients;
    private final GuardReport guards;
    private final Waits waits;

    CheckedWrites(GlobalOptions options, Console console, ClientFactory clients, GuardReport guards, Waits waits) {
        this.options = options;
        this.console = console;
        this.clients = clients;
        this.guards = guards;
        this.waits = waits;
    }

    /**
     * Sends a write request, prints the response and reports the guards that block changes in the affected pools.
     *
     * @param pools returns the names of the affected pools
     * @return failure if a guard prevents the configuration of one of those pools from taking effect
     */
    public <R extends Message> ExitCode writeAndCheckGuards(
            Function<ControlServiceBlockingStub, R> call,
            Function<R, ? extends Collection<String>> pools,
            Function<R, Long> revision,
            View<? super R> view) {
        try (ClusterClient client = clients.connect()) {
            guards.expectCheck();
            R response = client.write(call);
            return guards.report(
                    client,
                    pools.apply(response),
                    revision.apply(response),
                    holds -> options.printer(console).print(response, view, holds));
        }
    }

    /**
     * Writes like {@link #writeAndWait(WaitLevel, Function, String, Function, String, View)} and prints a summary
     * line.
     */
    public <R extends Message> ExitCode writeAndWait(
            WaitLevel level,
            Function<ControlServiceBlockingStub, R> call,
            String pool,
            Function<R, Long> revision,
            String done) {
        return writeAndWait(
                level,
                call,
                pool,
                revision,
                done,
                (response, page) -> page.line(summary(done, revision.apply(response))));
    }

    /** Sends a write request and waits for the given level. Prints the response if the level needs no verification. */
    public <R extends Message> ExitCode writeAndWait(
            WaitLevel level,
            Function<ControlServiceBlockingStub, R> call,
            String pool,
            Function<R, Long> revision,
            String done,
            View<? super R> view) {
        return switch (level) {
            case INSTALLED, SERVING, GONE -> writeAndVerify(call, pool, revision, done);
            case NONE, COMMITTED -> writeAndCheckGuards(call, _ -> List.of(pool), revision, view);
        };
    }

    /**
     * Sends a write request, waits until the nodes have verified it and prints the state of each node.
     *
     * @param pool the pool whose generation must reflect the write
     * @param revision returns the revision of the write
     * @param done a summary of the write, for the user
     */
    private <R extends Message> ExitCode writeAndVerify(
            Function<ControlServiceBlockingStub, R> call, String pool, Function<R, Long> revision, String done) {
        // The write keeps the short timeout, so that an unresponsive node is skipped quickly.
        try (ClusterClient client = clients.connect()) {
            guards.expectCheck();
            long written = revision.apply(client.write(call));
            console.printMessage(
                    createdNoRevision(written)
                            ? withoutRevision(done)
                            : "%s, committed as revision %d".formatted(done, written));
            return waits.awaitInstalled(client, waits.budget(), InstallTarget.ofRevision(pool, written));
        }
    }

    /**
     * Sends a write request, prints the response, waits until the nodes have verified each affected pool and prints the
     * state of each node.
     *
     * @param pools returns the pools whose generations must reflect the write
     * @param changes returns the changed objects; unless all are members, the whole revision is awaited too
     * @param members returns the members that must also be serving
     * @param revision returns the revision of the write
     */
    public <R extends Message> ExitCode writeAndVerifyAll(
            Function<ControlServiceBlockingStub, R> call,
            Function<R, SortedSet<String>> pools,
            Function<R, List<ObjectChange>> changes,
            Function<R, List<MemberPath>> members,
            Function<R, Long> revision,
            View<? super R> view) {
        return writeAndVerifyAll(call, pools, changes, members, revision, view, _ -> WaitScope.NONE);
    }

    /** Like the method above, and also waits for the scope. */
    public <R extends Message> ExitCode writeAndVerifyAll(
            Function<ControlServiceBlockingStub, R> call,
            Function<R, SortedSet<String>> pools,
            Function<R, List<ObjectChange>> changes,
            Function<R, List<MemberPath>> members,
            Function<R, Long> revision,
            View<? super R> view,
            Function<R, WaitScope> scopes) {
        try (ClusterClient client = clients.connect()) {
            guards.expectCheck();
            R response = client.write(call);
            WaitScope scope = scopes.apply(response);
            SortedSet<String> awaited = new TreeSet<>(pools.apply(response));
            awaited.addAll(scope.pools());
            // The waits decide the exit code.
            var _ = guards.report(
                    client,
                    awaited,
                    revision.apply(response),
                    holds -> options.printer(console).print(response, view, holds));
            List<String> replacing = scope.replacing();
            if (!replacing.isEmpty() && waits.awaitReplaced(replacing, revision.apply(response)) != ExitCode.SUCCESS) {
                var _ = guards.check(client, replacing, revision.apply(response));
                return ExitCode.FAILURE;
            }
            TimeBudget budget = waits.budget();
            SortedSet<String> changed = pools.apply(response);
            ExitCode worst = waits.awaitInstalled(client, budget, changed, revision.apply(response));
            boolean covered = !changed.isEmpty()
                    && changes.apply(response).stream()
                            .allMatch(change -> change.getKind() == ObjectKind.OBJECT_KIND_MEMBER);
            if (worst == ExitCode.SUCCESS && !covered && revision.apply(response) > 0) {
                worst = waits.awaitRevision(client, budget, revision.apply(response));
            }
            for (String pool : scope.pools()) {
                if (worst == ExitCode.SUCCESS && !changed.contains(pool)) {
                    worst = waits.confirmInstalled(
                            client, budget, InstallTarget.ofRevision(pool, revision.apply(response)));
                }
            }
            return worst == ExitCode.SUCCESS
                    ? waits.servingWait(client, budget).await(members.apply(response), scope.members())
                    : worst;
        }
    }

    /** Reports the holds that would fail a write which leaves a pool's members as they are, and returns its exit code. */
    public ExitCode predictHolds(String pool) {
        try (ClusterClient client = clients.connect()) {
            return guards.report(client, List.of(pool), 0, _ -> {});
        }
    }

    /**
     * Returns the summary of the latest write, with its revision if it created one. Otherwise the response carries the
     * revision of another change, which the user must not be led to undo.
     */
    public String summary(String done, long revision) {
        return createdNoRevision(revision) ? withoutRevision(done) : "%s, revision %d".formatted(done, revision);
    }

    private static String withoutRevision(String done) {
        return done.replaceFirst(" (drained|enabled|released|updated)$", " already $1") + "; no new revision";
    }

    /** Looks the latest write up in the audit log, which also covers retries and concurrent changes. */
    private boolean createdNoRevision(long revision) {
        var request = ListAuditRecordsRequest.newBuilder()
                .setOutcome(AuditOutcome.AUDIT_OUTCOME_DONE)
                .setRevision(revision)
                .build();
        try (ClusterClient client = clients.connectSilently()) {
            return client.read(stub -> stub.listAuditRecords(request)).getRecordsList().stream()
                    .anyMatch(write ->
                            write.getRequestId().equals(clients.lastRequestId()) && write.getConfigurationUnchanged());
        } catch (CommandFailure _) {
            // The write is committed, so a failed lookup must not change the command's result.
            return false;
        }
    }
}
