package io.quorumlb.node.api.call;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.quorumlb.consensus.model.Caller;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Role;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.node.access.CallContext;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.service.MonitorSecrets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Masks the {@link MonitorSecrets} in responses, and resolves masks that come back in requests. */
public final class ProbeSecrets {
    private static final Map<Descriptor, Boolean> CAN_HOLD_MONITOR = new ConcurrentHashMap<>();

    private ProbeSecrets() {}

    /** Returns a response as the current caller may see it: masked for a viewer. */
    @SuppressWarnings("unchecked") // Masking keeps the type of a message.
    static <A> A forCaller(A response) {
        boolean viewer = CallContext.author()
                .filter(author -> !author.caller().role().covers(Role.OPERATOR))
                .isPresent();
        return viewer && response instanceof Message message ? (A) masked(message) : response;
    }

    /** Returns a message in which every health monitor, at any depth, has its secrets masked. */
    @SuppressWarnings("unchecked") // A message's builder builds messages of its type.
    public static <M extends Message> M masked(M message) {
        if (message instanceof HealthMonitor monitor) {
            return (M) MonitorSecrets.masked(monitor);
        }
        if (!canHoldMonitor(message.getDescriptorForType())) {
            return message;
        }
        Message.Builder masked = message.toBuilder();
        message.getAllFields().forEach((field, value) -> {
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && canHoldMonitor(field.getMessageType())) {
                masked.setField(
                        field,
                        value instanceof List<?> parts
                                ? parts.stream()
                                        .map(part -> masked((Message) part))
                                        .toList()
                                : masked((Message) value));
            }
        });
        return (M) masked.build();
    }

    private static boolean canHoldMonitor(Descriptor type) {
        return CAN_HOLD_MONITOR.computeIfAbsent(type, root -> reachesMonitor(root, new HashSet<>()));
    }

    private static boolean reachesMonitor(Descriptor type, Set<Descriptor> seen) {
        return type.equals(HealthMonitor.getDescriptor())
                || (seen.add(type)
                        && type.getFields().stream()
                                .filter(field -> field.getJavaType() == FieldDescriptor.JavaType.MESSAGE)
                                .anyMatch(field -> reachesMonitor(field.getMessageType(), seen)));
    }

    /** Returns a manifest with the masks of all its pools resolved. */
    public static Site resolveMasks(Site site, Model model) {
        var resolved = site.toBuilder();
        for (Pool.Builder pool : resolved.getPoolsBuilderList()) {
            if (pool.hasMonitor()) {
                pool.setMonitor(resolveMasks(
                        "pools[%s].monitor".formatted(pool.getName()), pool.getMonitor(), pool.getName(), model));
            }
        }
        return resolved.build();
    }

    /**
     * Returns a monitor in which each mask is replaced by the secret of the pool's current monitor. For a caller who
     * cannot write the pool, so is each secret: whether the request changes anything would confirm a guess.
     *
     * @param field path of the monitor in the request
     * @throws io.grpc.StatusRuntimeException INVALID_ARGUMENT if there is no such secret
     */
    public static HealthMonitor resolveMasks(String field, HealthMonitor monitor, String pool, Model model) {
        var existing = model.pool(pool);
        Optional<Caller> outsider = CallContext.author()
                .map(author -> author.caller())
                .filter(caller -> existing.isPresent()
                        && !caller.role().covers(Role.OPERATOR)
                        && !(caller.isConfined()
                                && caller.selector()
                                        .matches(existing.get().meta().labels())));
        if (outsider.isEmpty() && !MonitorSecrets.hasMask(monitor)) {
            return monitor;
        }
        HealthMonitor stored =
                existing.map(found -> ModelCodec.toWire(found).getMonitor()).orElse(HealthMonitor.getDefaultInstance());
        try {
            HealthMonitor resolved = MonitorSecrets.resolved(monitor, stored);
            return outsider.isPresent() ? MonitorSecrets.withoutGuesses(resolved, stored) : resolved;
        } catch (MonitorSecrets.UnresolvedMaskException e) {
            String path = field + "." + e.field();
            throw ApiErrors.invalid(
                    path,
                    "%s: %s in pool '%s': give the real value, or export as an operator"
                            .formatted(path, e.getMessage(), pool));
        }
    }
}
