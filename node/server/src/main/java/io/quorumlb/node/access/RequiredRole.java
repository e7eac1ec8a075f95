package io.quorumlb.node.access;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.quorumlb.consensus.model.Caller;
import io.quorumlb.consensus.model.Role;
import io.quorumlb.consensus.wire.WireEnums;
import io.quorumlb.proto.v1.AccessProto;
import io.quorumlb.proto.v1.DryRunRequest;
import io.quorumlb.proto.v1.LinearizableReadRequest;
import java.util.Map;
import java.util.Optional;

/** Reads the role that a call requires from the proto options. The default is admin. */
final class RequiredRole {
    private static final String REFLECTION = "grpc.reflection.v1.ServerReflection";

    private RequiredRole() {}

    static MethodDescriptor method(io.grpc.MethodDescriptor<?, ?> method) {
        if (method.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier proto) {
            return proto.getMethodDescriptor();
        }
        throw new IllegalArgumentException("method %s has no proto descriptor".formatted(method.getFullMethodName()));
    }

    /** Returns the role that a method requires. */
    static Role of(MethodDescriptor method) {
        if (method.getService().getFullName().equals(REFLECTION)) {
            // Reflection only exposes the public schema, so any authenticated caller may use it.
            return Role.VIEWER;
        }
        return role(method.getOptions().getExtension(AccessProto.requiredRole));
    }

    /** Returns the role that a method requires for this request. */
    static Role of(MethodDescriptor method, Message request) {
        if (request instanceof LinearizableReadRequest || request instanceof DryRunRequest) {
            return unwrap(method, request)
                    .map(inner -> of(inner.getKey(), inner.getValue()))
                    .orElseGet(() -> of(method));
        }
        Role required = of(method);
        for (Map.Entry<FieldDescriptor, Object> field : request.getAllFields().entrySet()) {
            var options = field.getKey().getOptions();
            if (options.hasExtension(AccessProto.loweredRole)) {
                return role(options.getExtension(AccessProto.loweredRole));
            }
            if (options.hasExtension(AccessProto.raisedRole)) {
                Role raised = role(options.getExtension(AccessProto.raisedRole));
                required = required.covers(raised) ? required : raised;
            }
        }
        return required;
    }

    /** Returns true if the caller may make a call that requires the role. The state machine confines a tenant's write. */
    static boolean admits(Caller caller, MethodDescriptor method, Message request, Role required) {
        MethodDescriptor called = request instanceof DryRunRequest
                ? unwrap(method, request).map(Map.Entry::getKey).orElse(method)
                : method;
        if (caller.role() == Role.DEPLOYER && called.getOptions().getExtension(AccessProto.deployerDenied)) {
            return false;
        }
        return caller.role().covers(required)
                || (caller.isConfined() && called.getOptions().getExtension(AccessProto.tenantAllowed));
    }

    /** Returns the request inside a wrapper, with its own method. */
    private static Optional<Map.Entry<MethodDescriptor, Message>> unwrap(MethodDescriptor wrapper, Message outer) {
        for (Object field : outer.getAllFields().values()) {
            for (MethodDescriptor method : wrapper.getService().getMethods()) {
                if (field instanceof Message request && method.getInputType().equals(request.getDescriptorForType())) {
                    return Optional.of(Map.entry(method, request));
                }
            }
        }
        return Optional.empty();
    }

    private static Role role(io.quorumlb.proto.v1.Role role) {
        return switch (role) {
            case ROLE_VIEWER, ROLE_OPERATOR, ROLE_DEPLOYER -> WireEnums.ROLE.fromWire("required_role", role);
            case ROLE_ADMIN, ROLE_TENANT, ROLE_UNSPECIFIED, UNRECOGNIZED -> Role.ADMIN;
        };
    }
}
