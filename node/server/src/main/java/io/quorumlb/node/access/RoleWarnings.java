package io.quorumlb.node.access;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.machine.command.AuditInfo;
import io.quorumlb.consensus.model.Role;
import java.util.Optional;

/** A dry run needs only the viewer role, so it warns if its caller lacks the role for the write. */
public final class RoleWarnings {
    private RoleWarnings() {}

    /** Returns the warning if the caller may not make the write that a request with {@code dry_run} previews. */
    public static Optional<String> find(MethodDescriptor<?, ?> called, Message dryRun) {
        var method = RequiredRole.method(called);
        Message write = dryRun.toBuilder()
                .clearField(dryRun.getDescriptorForType().findFieldByName("dry_run"))
                .build();
        Role required = RequiredRole.of(method, write);
        return CallContext.author()
                .map(AuditInfo::caller)
                .filter(caller -> !RequiredRole.admits(caller, method, write, required))
                .map(caller -> of(AccessErrors.denied(caller, method.getName(), required)));
    }

    /** Returns the warning for a denial. A viewer previews the writes of others, so its warning predicts no failure. */
    public static String of(StatusRuntimeException denial) {
        return (isViewer() ? "preview-only: " : "permission-denied: ")
                + denial.getStatus().getDescription();
    }

    /** Returns true if the caller can make no write at all. */
    public static boolean isViewer() {
        return CallContext.author()
                .filter(author -> author.caller().role() == Role.VIEWER)
                .isPresent();
    }
}
