package io.quorumlb.lbctl.object;

import io.quorumlb.lbctl.option.CommitWait;
import io.quorumlb.lbctl.output.ApplyView;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.proto.v1.DeleteCascadeRequest;
import io.quorumlb.proto.v1.DeleteCascadeResponse;
import io.quorumlb.proto.v1.ObjectKind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code delete} for objects that others can depend on. */
public final class DeleteOptions {
    @Option(
            names = "--cascade",
            description = "Also delete the objects that depend on it, as one revision that 'lbctl undo' reverts."
                    + " Warns about each service that goes down.")
    private boolean cascade;

    @Mixin
    private final CommitWait wait = new CommitWait();

    /**
     * Deletes an object.
     *
     * @param alone deletes only the object itself, if {@code --cascade} is not given
     */
    public ExitCode delete(Session session, ObjectKind kind, String name, Supplier<ExitCode> alone) {
        wait.check();
        if (!cascade) {
            return withCascadeHint(alone);
        }
        var request =
                DeleteCascadeRequest.newBuilder().setKind(kind).setName(name).build();
        return session.checked()
                .writeAndCheckGuards(
                        stub -> stub.deleteCascade(request),
                        response -> ApplyView.affectedPools(response.getChangesList()),
                        DeleteCascadeResponse::getRevision,
                        ApplyView.DONE.converting());
    }

    private static ExitCode withCascadeHint(Supplier<ExitCode> alone) {
        try {
            return alone.get();
        } catch (CommandFailure e) {
            if (e.rejection()
                    .filter(rejection -> rejection.reason().equals("IN_USE"))
                    .isEmpty()) {
                throw e;
            }
            List<String> lines = new ArrayList<>(e.lines());
            lines.add("to delete its dependants as well, add --cascade; preview that with --cascade --dry-run");
            throw new CommandFailure(e.code(), lines)
                    .withRejection(e.rejection().orElseThrow());
        }
    }
}
