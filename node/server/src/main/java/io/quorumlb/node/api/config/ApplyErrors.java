package io.quorumlb.node.api.config;

import com.google.protobuf.Any;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.rpc.BadRequest;
import com.google.rpc.BadRequest.FieldViolation;
import com.google.rpc.Code;
import com.google.rpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.manifest.ManifestPlan;
import io.quorumlb.node.api.call.RoleThreads;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.error.ErrorHints;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.LoadBalancer;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.PrefixList;
import io.quorumlb.proto.v1.Segment;
import io.quorumlb.proto.v1.Site;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Adds the remaining errors of a rejected manifest to the first one. Validation stops at the first error, so the
 * offending object is set aside and the rest is validated again. Status code and message remain those of the first
 * error.
 */
final class ApplyErrors {
    /** Limits the work for a large manifest, which each round validates completely. */
    private static final int OBJECTS_CHECKED_MAX = 100_000;

    /** The list travels in gRPC trailers, which clients limit to 8 KiB in total. */
    private static final int LIST_BYTES_MAX = 2_300;

    private final NodeState state;
    private final Consumer<Site> check;
    private final int listBytesMax;
    private final Site.Builder remaining;
    private final BadRequest.Builder violations = BadRequest.newBuilder();
    private boolean truncated;

    private ApplyErrors(Site site, NodeState state, Consumer<Site> check, int listBytesMax) {
        this.state = state;
        this.check = check;
        this.listBytesMax = listBytesMax;
        this.remaining = site.toBuilder();
    }

    /**
     * Returns all errors of a manifest, for a caller in the same process.
     *
     * @param check throws the first error of the objects that it is given
     */
    static List<FieldViolation> all(Site site, NodeState state, Consumer<Site> check) {
        var errors = new ApplyErrors(site, state, check, Integer.MAX_VALUE);
        errors.validate()
                .flatMap(errors::collect)
                .ifPresent(last -> errors.add(
                        Optional.ofNullable(StatusProto.fromThrowable(last))
                                .map(ApplyErrors::field)
                                .orElse(""),
                        String.valueOf(last.getStatus().getDescription())));
        return errors.violations.getFieldViolationsList();
    }

    /**
     * Returns the error with a BadRequest that lists all errors found; unchanged if it concerns no object of the
     * manifest.
     */
    static StatusRuntimeException complete(StatusRuntimeException first, ApplyRequest request, NodeState state) {
        var errors = new ApplyErrors(
                request.getSite(),
                state,
                site -> simulate(request.toBuilder().setSite(site).build(), state),
                LIST_BYTES_MAX);
        var _ = errors.collect(first);
        Status status = StatusProto.fromThrowable(first);
        if (status == null || errors.violations.getFieldViolationsCount() == 0) {
            return first;
        }
        return StatusProto.toStatusRuntimeException(status.toBuilder()
                .clearDetails()
                .addAllDetails(status.getDetailsList().stream()
                        .filter(detail -> !detail.is(BadRequest.class))
                        .toList())
                .addDetails(Any.pack(errors.violations.build()))
                .build());
    }

    /** Returns the error that ends the search because no object can be set aside for it. */
    private Optional<StatusRuntimeException> collect(StatusRuntimeException first) {
        int objects = 1 + remaining.getPoolsCount() + remaining.getMembersCount() + remaining.getListenersCount();
        Optional<StatusRuntimeException> error = Optional.of(first);
        for (int checked = 0; error.isPresent() && !truncated && setAside(error.get()); checked += objects) {
            RoleThreads.throwIfCancelled();
            error = validate();
            truncated |= error.isPresent() && checked > OBJECTS_CHECKED_MAX;
        }
        if (truncated && violations.getFieldViolationsCount() > 0) {
            violations.addFieldViolationsBuilder().setDescription("there are more errors: fix these first");
        }
        return error.filter(_ -> !truncated);
    }

    private Optional<StatusRuntimeException> validate() {
        try {
            check.accept(remaining.build());
            return Optional.empty();
        } catch (StatusRuntimeException e) {
            return Optional.of(e);
        }
    }

    private static void simulate(ApplyRequest request, NodeState state) {
        Outcome outcome = switch (ManifestPlanner.plan(request, state).plan()) {
            case ManifestPlan.Rejected(var rejection) -> rejection;
            case ManifestPlan.Changes changes ->
                StateMachine.apply(state.cluster(), changes.batch(), RoleThreads::throwIfCancelled)
                        .outcome();
        };
        if (outcome instanceof Outcome.Rejected rejection) {
            throw ApiErrors.rejected(rejection);
        }
    }

    private static String field(Status status) {
        return ApiErrors.info(status).getMetadataOrDefault("field", "");
    }

    /** Records an error and removes its object; returns false if it is not about the content of a remaining object. */
    private boolean setAside(StatusRuntimeException error) {
        Status status = StatusProto.fromThrowable(ErrorHints.addTo(error, state.cluster()));
        if (status == null
                || !List.of(Code.INVALID_ARGUMENT_VALUE, Code.NOT_FOUND_VALUE, Code.ALREADY_EXISTS_VALUE)
                        .contains(status.getCode())) {
            return false;
        }
        String field = field(status);
        for (Map.Entry<FieldDescriptor, Object> list : remaining.getAllFields().entrySet()) {
            if (list.getValue() instanceof List<?> objects) {
                for (int index = 0; index < objects.size(); index++) {
                    Message object = (Message) objects.get(index);
                    String path = path(list.getKey(), object);
                    if (field.equals(path) || field.startsWith(path + ".")) {
                        report(path, object, field, status.getMessage());
                        List<Object> others = new ArrayList<>(objects);
                        others.remove(index);
                        remaining.setField(list.getKey(), others);
                        replace(object);
                        return true;
                    }
                }
            }
        }
        return false;
    }

    /** Returns for example {@code members[web/be1]}. */
    static String path(FieldDescriptor list, Message object) {
        Object name = object.getField(object.getDescriptorForType().findFieldByName("name"));
        return "%s[%s]"
                .formatted(list.getName(), object instanceof Member member ? member.getPool() + "/" + name : name);
    }

    private void report(String path, Message object, String field, String message) {
        boolean covered = false;
        for (Map.Entry<String, String> invalid : FieldChecks.of(object).entrySet()) {
            String description = path + ": " + invalid.getValue();
            if (description.equals(message)) {
                covered = true;
                add(field.equals(path) ? path + "." + invalid.getKey() : field, description);
            } else {
                add(path + "." + invalid.getKey(), description);
            }
        }
        if (!covered) {
            add(field, message);
        }
    }

    private void add(String field, String description) {
        FieldViolation violation = FieldViolation.newBuilder()
                .setField(field)
                .setDescription(description)
                .build();
        truncated |= violations.build().getSerializedSize() + violation.getSerializedSize() > listBytesMax;
        if (!truncated && !violations.getFieldViolationsList().contains(violation)) {
            violations.addFieldViolations(violation);
        }
    }

    /**
     * Keeps references to a removed object from being reported: a pool gets a stand-in, other users are removed too.
     */
    private void replace(Message removed) {
        List<Member> members = new ArrayList<>(remaining.getMembersList());
        List<Listener> listeners = new ArrayList<>(remaining.getListenersList());
        switch (removed) {
            case Pool pool -> {
                Pool standIn = Pool.newBuilder().setName(pool.getName()).build();
                if (pool.equals(standIn) || !pool.getFollow().isEmpty()) {
                    members.removeIf(member -> member.getPool().equals(pool.getName()));
                    listeners.removeIf(listener -> listener.getPool().equals(pool.getName())
                            || listener.getFallbackPool().equals(pool.getName()));
                } else {
                    remaining.addPools(standIn);
                }
            }
            case Segment segment ->
                members.removeIf(member ->
                        member.getSegment().isEmpty() || member.getSegment().equals(segment.getName()));
            case LoadBalancer owner ->
                listeners.removeIf(listener -> listener.getLoadBalancer().equals(owner.getName()));
            case PrefixList list ->
                listeners.removeIf(listener ->
                        List.of(listener.getAllowList(), listener.getDenyList()).contains(list.getName()));
            default -> {
                // Nothing refers to a member or a listener.
            }
        }
        remaining.clearMembers().addAllMembers(members).clearListeners().addAllListeners(listeners);
    }
}
