package io.quorumlb.node.api.call;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Role;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.monitor.ProbeStep;
import io.quorumlb.consensus.wire.SnapshotSecrets;
import io.quorumlb.net.SecretHeaders;
import io.quorumlb.net.SecretSteps;
import io.quorumlb.node.access.CallContext;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Site;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Masks secret probe header values and steps in responses, and resolves masks that come back in requests. */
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
            return (M) SnapshotSecrets.masked(monitor, SecretHeaders.MASK);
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

    /** Returns true if a monitor refers to a stored secret. */
    public static boolean hasMask(HealthMonitor monitor) {
        return monitor.getHeadersMap().values().stream().anyMatch(SecretHeaders::isMask)
                || monitor.getStepsList().stream().anyMatch(SecretSteps::isMask);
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
     * Returns a monitor in which each mask is replaced by the value that the pool's current monitor has for that
     * header.
     *
     * @param field path of the monitor in the request
     * @throws io.grpc.StatusRuntimeException INVALID_ARGUMENT if there is no such value
     */
    public static HealthMonitor resolveMasks(String field, HealthMonitor monitor, String pool, Model model) {
        var resolved = monitor.toBuilder();
        if (monitor.getStepsList().stream().anyMatch(SecretSteps::isMask)) {
            resolved.clearSteps().addAllSteps(resolveSteps(field + ".steps", monitor.getStepsList(), pool, model));
        }
        monitor.getHeadersMap().forEach((name, value) -> {
            if (SecretHeaders.isMask(value)) {
                resolved.putHeaders(
                        name,
                        model.pool(pool)
                                .flatMap(existing -> existing.monitor().check() instanceof MonitorCheck.Http http
                                        ? http.request().headers().get(name)
                                        : Optional.empty())
                                .orElseThrow(() -> ApiErrors.invalid(
                                        field + ".headers",
                                        "%s.headers: the value of %s is masked, and pool '%s' has no such header to keep: give the real value, or export as an operator"
                                                .formatted(field, name, pool))));
            }
        });
        return resolved.build();
    }

    /** Matches the sending steps with the stored ones by their order, so their number must be the same. */
    private static List<String> resolveSteps(String field, List<String> steps, String pool, Model model) {
        List<String> stored = model.pool(pool).stream()
                .flatMap(existing -> existing.monitor().check() instanceof MonitorCheck.Dialogue dialogue
                        ? dialogue.steps().stream()
                        : Stream.empty())
                .map(ProbeStep::text)
                .filter(SecretSteps::isSecret)
                .toList();
        if (steps.stream().filter(SecretSteps::isSecret).count() != stored.size()) {
            throw ApiErrors.invalid(
                    field,
                    "%s: a step is masked, and pool '%s' has no matching steps to keep: give the real text, or export as an operator"
                            .formatted(field, pool));
        }
        Iterator<String> secrets = stored.iterator();
        List<String> resolved = new ArrayList<>();
        for (String step : steps) {
            String kept = SecretSteps.isSecret(step) ? secrets.next() : step;
            resolved.add(SecretSteps.isMask(step) ? kept : step);
        }
        return resolved;
    }
}
