package io.quorumlb.lbctl.service;

import io.quorumlb.lbctl.listener.ServiceFilter;
import io.quorumlb.lbctl.output.ApplyView;
import io.quorumlb.lbctl.output.NameList;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.ConflictRetry;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.ChangeVerb;
import io.quorumlb.proto.v1.DeleteCascadeRequest;
import io.quorumlb.proto.v1.DeleteListenerRequest;
import io.quorumlb.proto.v1.ExportRequest;
import io.quorumlb.proto.v1.ExportResponse;
import io.quorumlb.proto.v1.ObjectChange;
import io.quorumlb.proto.v1.ObjectKind;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.WriteOptions;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Deletes a listener, and its pool with the members unless another object uses that pool. */
@Command(
        description = "Delete a service. Deletes its listener, pool and members as one revision that 'lbctl undo'"
                + " reverts. Keeps the pool and its members if another listener or a linked pool uses them.",
        footer = {"lbctl service delete web", "# Preview the deletion", "lbctl service delete web --dry-run"})
public final class ServiceDelete implements SessionCommand {
    @Parameters(paramLabel = "SERVICE", description = "Service name, which is the name of its listener.")
    private String name = "";

    @Option(names = "--dry-run", description = "Show the objects, but delete nothing.")
    private boolean dryRun;

    @Override
    public ExitCode run(Session session) {
        ApplyResponse response = ConflictRetry.run(() -> delete(session));
        session.print(response, this::show);
        return ExitCode.SUCCESS;
    }

    /** Only the wide form lists the fields of the deleted objects. */
    private void show(ApplyResponse response, Page page) {
        response.getChangesList()
                .forEach(change -> page.line(ApplyView.describe(
                        page.width() == Page.Width.WIDE
                                ? change
                                : change.toBuilder().clearFields().build())));
        page.line(
                dryRun
                        ? "service %s would be deleted".formatted(name)
                        : "service %s deleted, revision %d".formatted(name, response.getRevision()));
    }

    private ApplyResponse delete(Session session) {
        // One read at one revision, which the write then requires: the cascade must not delete a newer user of the
        // pool.
        ExportResponse current = session.query(stub -> stub.export(ExportRequest.getDefaultInstance()));
        var unchanged = WriteOptions.newBuilder().setExpectedRevision(current.getRevision());
        String pool = current.getSite().getListenersList().stream()
                .filter(listener -> listener.getName().equals(name))
                .findFirst()
                .orElseThrow(() -> ServiceFilter.notFound(name))
                .getPool();
        List<String> users = otherUsers(current.getSite(), pool);
        if (users.isEmpty()) {
            var request = DeleteCascadeRequest.newBuilder()
                    .setKind(ObjectKind.OBJECT_KIND_POOL)
                    .setName(pool)
                    .setDryRun(dryRun)
                    .setOptions(unchanged)
                    .build();
            return ApplyView.convert(session.writeSilently(stub -> stub.deleteCascade(request)));
        }
        var request = DeleteListenerRequest.newBuilder()
                .setName(name)
                .setOptions(unchanged)
                .build();
        long revision = dryRun
                ? current.getRevision()
                : session.writeSilently(stub -> stub.deleteListener(request)).getRevision();
        session.report("pool %s and its members stay, in use by %s".formatted(pool, NameList.of(users)));
        return ApplyResponse.newBuilder()
                .setRevision(revision)
                .addChanges(ObjectChange.newBuilder()
                        .setKind(ObjectKind.OBJECT_KIND_LISTENER)
                        .setName(name)
                        .setVerb(ChangeVerb.CHANGE_VERB_DELETE))
                .build();
    }

    private List<String> otherUsers(Site site, String pool) {
        return Stream.concat(
                        site.getListenersList().stream()
                                .filter(listener -> !listener.getName().equals(name))
                                .filter(listener -> listener.getPool().equals(pool)
                                        || listener.getFallbackPool().equals(pool))
                                .map(listener -> "listener " + listener.getName()),
                        site.getPoolsList().stream()
                                .filter(linked -> linked.getFollow().equals(pool))
                                .map(linked -> "linked pool " + linked.getName()))
                .toList();
    }
}
