package io.quorumlb.node.api.write;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.StoredResponse;
import io.quorumlb.consensus.wire.OriginCodec;
import io.quorumlb.node.wire.RevisionChanges.Detail;
import io.quorumlb.proto.v1.ObjectChange;
import io.quorumlb.proto.v1.WriteOptions;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The common shape of a write RPC: a request with {@code options}, and a response with a {@code revision} and
 * optionally an {@code id}.
 */
public final class WriteMethod<Q extends Message, A> {
    private final String name;
    private final FieldDescriptor options;
    private final Message responsePrototype;
    private final FieldDescriptor revision;
    private final Optional<FieldDescriptor> id;

    public WriteMethod(MethodDescriptor<Q, A> method) {
        this.name = String.valueOf(method.getBareMethodName());
        this.options =
                field(prototype(method.getRequestMarshaller()), "options").orElseThrow();
        this.responsePrototype = prototype(method.getResponseMarshaller());
        this.revision = field(responsePrototype, "revision").orElseThrow();
        this.id = field(responsePrototype, "id");
    }

    private static Message prototype(MethodDescriptor.Marshaller<?> marshaller) {
        return (Message) Objects.requireNonNull(
                ((PrototypeMarshaller<?>) marshaller).getMessagePrototype(), "a protobuf marshaller has a prototype");
    }

    private static Optional<FieldDescriptor> field(Message message, String name) {
        return Optional.ofNullable(message.getDescriptorForType().findFieldByName(name));
    }

    public WriteOptions options(Q request) {
        return (WriteOptions) request.getField(options);
    }

    public boolean isDryRun(Q request) {
        return field(request, "dry_run").filter(request::hasField).isPresent();
    }

    /** Returns the level of detail that the {@code brief} field of the request selects. */
    Detail detail(Q request) {
        return field(request, "brief").filter(request::hasField).isPresent() ? Detail.NAME : Detail.FIELDS;
    }

    /** Returns the digest that identifies a request and its method, independent of caller and attempt. */
    String digest(Q request) {
        return OriginCodec.content(Any.newBuilder()
                .setTypeUrl(name)
                .setValue(ByteString.copyFromUtf8(OriginCodec.content(withoutOptions(request))))
                .build());
    }

    private Message withoutOptions(Q request) {
        return request.toBuilder().clearField(options).build();
    }

    Message parse(StoredResponse stored) {
        try {
            return responsePrototype.getParserForType().parseFrom(stored.bytes());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the stored response of %s is unreadable".formatted(name), e);
        }
    }

    /** Returns an empty response, with the changed objects if the method reports them. */
    Message withChanges(Supplier<List<ObjectChange>> changes) {
        return field(responsePrototype, "changes")
                .map(field -> responsePrototype.toBuilder()
                        .setField(field, changes.get())
                        .build())
                .orElse(responsePrototype);
    }

    /** Returns true if the request deletes whatever it does not list, and so depends on all objects. */
    boolean prunes(Q request) {
        return field(request, "prune").filter(request::hasField).isPresent();
    }

    boolean hasWarnings() {
        return field(responsePrototype, "warnings").isPresent();
    }

    /** Returns the response, or else an empty one, with further warnings. */
    Message withWarnings(Optional<Message> response, List<String> warnings) {
        FieldDescriptor field = field(responsePrototype, "warnings").orElseThrow();
        Message.Builder message = response.orElse(responsePrototype).toBuilder();
        warnings.forEach(warning -> message.addRepeatedField(field, warning));
        return message.build();
    }

    /** Returns true if the plan's response lists a changed object. */
    public boolean listsChanges(WritePlan plan) {
        return field(responsePrototype, "changes")
                .flatMap(field -> plan.response().filter(response -> response.getRepeatedFieldCount(field) > 0))
                .isPresent();
    }

    /** Returns the response to a dry run, with further warnings and the revision that the plan is based on. */
    @SuppressWarnings("unchecked") // The prototype is the method's.
    public A dryRunResponse(WritePlan plan, List<String> warnings) {
        Message.Builder message = plan.response().orElse(responsePrototype).toBuilder();
        field(responsePrototype, "warnings")
                .ifPresent(field -> warnings.forEach(warning -> message.addRepeatedField(field, warning)));
        plan.basis().ifPresent(basis -> message.setField(revision, basis));
        return (A) message.build();
    }

    /** Completes a response with the revision, and with the id unless the command is a batch. */
    @SuppressWarnings("unchecked") // The prototype is the method's.
    public A response(Message body, Outcome.Done done) {
        Message.Builder message =
                responsePrototype.newBuilderForType().mergeFrom(body).setField(revision, done.revision());
        id.filter(_ -> done.id() != 0).ifPresent(field -> message.setField(field, done.id()));
        return (A) message.build();
    }
}
