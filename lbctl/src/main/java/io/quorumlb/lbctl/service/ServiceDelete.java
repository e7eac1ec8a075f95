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
import io.quorumlb.proto.v1.DryRunRequest;
import io.quorumlb.proto.v1.ExportRequest;
import io.quorumlb.proto.v1.ExportResponse;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.ObjectChange;
import io.quorumlb.proto.v1.ObjectKind;
import io.quorumlb.proto.v1.WriteOptions;
import io.quorumlb.service.ServiceObjects;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Deletes a service's listeners, and its pool with the members unless another object uses that pool. */
@Command(
        description = "Delete a service. Deletes its listeners, pool and members as one revision that 'lbctl undo'"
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
                .forEach(change -> ApplyView.show(
                        page.width() == Page.Width.WIDE
                                ? change
                                : change.toBuilder().clearFields().build(),
                        page));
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
        List<Listener> own = ServiceFilter.listeners(current.getSite(), name);
        String pool = own.getFirst().getPool();
        List<String> users = ServiceObjects.otherUsers(current.getSite(), own);
        if (users.isEmpty()) {
            var request = DeleteCascadeRequest.newBuilder()
                    .setKind(ObjectKind.OBJECT_KIND_POOL)
                    .setName(pool)
                    .setDryRun(dryRun)
                    .setOptions(unchanged)
                    .build();
            return ApplyView.convert(session.writeSilently(stub -> stub.deleteCascade(request)));
        }
        var response = ApplyResponse.newBuilder().setRevision(current.getRevision());
        // The named listener goes last, so that a repeated command still finds the service.
        for (Listener listener : own.reversed()) {
            var request = DeleteListenerRequest.newBuilder()
                    .setName(listener.getName())
                    .setOptions(unchanged.setExpectedRevision(response.getRevision()))
                    .build();
            if (!dryRun) {
                response.setRevision(session.writeSilently(stub -> stub.deleteListener(request))
                        .getRevision());
            } else {
                var check =
                        DryRunRequest.newBuilder().setDeleteListener(request).build();
                var _ = session.query(stub -> stub.dryRun(check));
            }
            response.addChanges(ObjectChange.newBuilder()
                    .setKind(ObjectKind.OBJECT_KIND_LISTENER)
                    .setName(listener.getName())
                    .setVerb(ChangeVerb.CHANGE_VERB_DELETE));
        }
        session.report("pool %s and its members stay, in use by %s".formatted(pool, NameList.of(users)));
        return response.build();
    }
}
