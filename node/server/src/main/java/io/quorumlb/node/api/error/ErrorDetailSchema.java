package io.quorumlb.node.api.error;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.rpc.ErrorDetailsProto;
import com.google.rpc.StatusProto;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoFileDescriptorSupplier;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import java.util.stream.Stream;

/**
 * Publishes the google.rpc error types through server reflection, so that clients such as grpcurl can decode error
 * details. Reflection serves the files of all services and their imports. An import in control.proto would force every
 * client to obtain these files, so the service gets a synthetic file that imports both.
 */
public final class ErrorDetailSchema {
    private ErrorDetailSchema() {}

    /** Returns the control service with the error types in its schema, and any other service unchanged. */
    public static ServerServiceDefinition addTo(ServerServiceDefinition service) {
        ServiceDescriptor described = service.getServiceDescriptor();
        if (!described.getName().equals(ControlServiceGrpc.SERVICE_NAME)
                || !(described.getSchemaDescriptor() instanceof ProtoFileDescriptorSupplier schema)) {
            return service;
        }
        FileDescriptor file =
                importing(schema.getFileDescriptor(), ErrorDetailsProto.getDescriptor(), StatusProto.getDescriptor());
        ServiceDescriptor.Builder extended = ServiceDescriptor.newBuilder(described.getName())
                .setSchemaDescriptor((ProtoFileDescriptorSupplier) () -> file);
        described.getMethods().forEach(extended::addMethod);
        ServerServiceDefinition.Builder definition = ServerServiceDefinition.builder(extended.build());
        service.getMethods().forEach(definition::addMethod);
        return definition.build();
    }

    private static FileDescriptor importing(FileDescriptor... imports) {
        FileDescriptorProto file = FileDescriptorProto.newBuilder()
                .setName("quorumlb/v1/reflection.proto")
                .setSyntax("proto3")
                .addAllDependency(
                        Stream.of(imports).map(FileDescriptor::getName).toList())
                .build();
        try {
            return FileDescriptor.buildFrom(file, imports);
        } catch (DescriptorValidationException e) {
            throw new IllegalStateException("a file with nothing but imports is invalid", e);
        }
    }
}
