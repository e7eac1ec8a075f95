package io.quorumlb.service;

import com.google.protobuf.ByteString;
import io.quorumlb.net.SecretHeaders;
import io.quorumlb.net.SecretPaths;
import io.quorumlb.net.SecretSteps;
import io.quorumlb.proto.v1.HealthMonitor;
import java.io.Serial;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Masks the secrets of a health monitor, and resolves the masks that come back. Responses, the history, exports and
 * backups all use this class, so it is the one place that a new secret field has to enter.
 */
public final class MonitorSecrets {
    /** Replaces a UDP payload. */
    public static final ByteString MASK_BYTES = ByteString.copyFromUtf8(SecretHeaders.OMITTED);

    /** An expected response that shares this many bytes with the payload may repeat its secret, as SNMP does. */
    private static final int SHARED_BYTES_MIN = 4;

    /** A mask that stands for no stored secret. */
    public static final class UnresolvedMaskException extends IllegalArgumentException {
        @Serial
        private static final long serialVersionUID = 1L;

        private final String field;

        private UnresolvedMaskException(String field, String message) {
            super(message);
            this.field = field;
        }

        /** Returns the name of the monitor's field. */
        public String field() {
            return field;
        }
    }

    private MonitorSecrets() {}

    /** Returns the monitor for a response. Its path and headers are invalid until their masks are resolved. */
    public static HealthMonitor masked(HealthMonitor monitor) {
        return replaced(monitor, SecretHeaders.MASK);
    }

    /** Returns the monitor with masks that are valid values, for a backup or for people. */
    public static HealthMonitor omitted(HealthMonitor monitor) {
        return replaced(monitor, SecretHeaders.OMITTED);
    }

    private static HealthMonitor replaced(HealthMonitor monitor, String mask) {
        HealthMonitor.Builder masked = monitor.toBuilder()
                .setPath(SecretPaths.replaceSecret(monitor.getPath(), mask))
                .clearSteps();
        monitor.getStepsList().forEach(step -> masked.addSteps(SecretSteps.masked(step)));
        monitor.getHeadersMap().keySet().stream()
                .filter(SecretHeaders::isSecret)
                .forEach(name -> masked.putHeaders(name, mask));
        if (!monitor.getPayload().isEmpty()) {
            masked.setPayload(MASK_BYTES);
        }
        if (repeatsPayload(monitor)) {
            masked.setExpect(MASK_BYTES);
        }
        return masked.build();
    }

    private static boolean repeatsPayload(HealthMonitor monitor) {
        String payload = monitor.getPayload().toString(StandardCharsets.ISO_8859_1);
        String expect = monitor.getExpect().toString(StandardCharsets.ISO_8859_1);
        return IntStream.rangeClosed(SHARED_BYTES_MIN, expect.length())
                .anyMatch(end -> payload.contains(expect.substring(end - SHARED_BYTES_MIN, end)));
    }

    /** Returns true if a monitor refers to a stored secret. */
    public static boolean hasMask(HealthMonitor monitor) {
        return SecretPaths.hasMask(monitor.getPath())
                || isMask(monitor.getPayload())
                || isMask(monitor.getExpect())
                || monitor.getHeadersMap().values().stream().anyMatch(SecretHeaders::isMask)
                || monitor.getStepsList().stream().anyMatch(SecretSteps::isMask);
    }

    private static boolean isMask(ByteString bytes) {
        return SecretHeaders.isMask(bytes.toStringUtf8());
    }

    /**
     * Returns a monitor in which each mask is replaced by the stored secret.
     *
     * @param stored the pool's current monitor; the default instance for a new pool
     * @throws UnresolvedMaskException if there is no such secret
     */
    public static HealthMonitor resolved(HealthMonitor monitor, HealthMonitor stored) {
        HealthMonitor.Builder resolved = monitor.toBuilder();
        if (SecretPaths.hasMask(monitor.getPath())) {
            resolved.setPath(resolvePath(monitor.getPath().strip(), stored.getPath()));
        }
        if (isMask(monitor.getPayload())) {
            resolved.setPayload(resolveBytes("payload", stored.getPayload()));
        }
        if (isMask(monitor.getExpect())) {
            resolved.setExpect(resolveBytes("expect", stored.getExpect()));
        }
        if (monitor.getStepsList().stream().anyMatch(SecretSteps::isMask)) {
            resolved.clearSteps().addAllSteps(resolveSteps(monitor.getStepsList(), stored.getStepsList()));
        }
        monitor.getHeadersMap().forEach((name, value) -> {
            if (SecretHeaders.isMask(value)) {
                resolved.putHeaders(name, resolveHeader(name, stored));
            }
        });
        return resolved.build();
    }

    /** Returns the monitor with the stored secrets in place of its own, or with none if the two have different ones. */
    public static HealthMonitor withoutGuesses(HealthMonitor monitor, HealthMonitor stored) {
        HealthMonitor.Builder given = monitor.toBuilder();
        if (repeatsPayload(stored) && !monitor.getExpect().isEmpty()) {
            given.setExpect(MASK_BYTES);
        }
        try {
            return resolved(masked(given.build()), stored);
        } catch (UnresolvedMaskException _) {
            return omitted(given.build());
        }
    }

    /** The public part may change, but not so that it would show any of the secret. */
    private static String resolvePath(String path, String stored) {
        String secret = SecretPaths.secret(stored);
        String resolved = path.substring(0, path.indexOf(SecretHeaders.OMITTED)) + secret;
        if (secret.isEmpty() || !SecretPaths.masked(resolved).equals(path)) {
            throw new UnresolvedMaskException("path", "the path is masked, and the mask stands for no stored query");
        }
        return resolved;
    }

    private static ByteString resolveBytes(String field, ByteString stored) {
        if (stored.isEmpty()) {
            throw new UnresolvedMaskException(field, "the value is masked, and there is none to keep");
        }
        return stored;
    }

    private static String resolveHeader(String name, HealthMonitor stored) {
        return stored.getHeadersMap().keySet().stream()
                .filter(name::equalsIgnoreCase)
                .findFirst()
                .map(stored::getHeadersOrThrow)
                .orElseThrow(() -> new UnresolvedMaskException(
                        "headers", "the value of %s is masked, and there is no such header to keep".formatted(name)));
    }

    /** Matches the sending steps with the stored ones by their order, so their number must be the same. */
    private static List<String> resolveSteps(List<String> steps, List<String> stored) {
        List<String> sent = stored.stream().filter(SecretSteps::isSecret).toList();
        if (steps.stream().filter(SecretSteps::isSecret).count() != sent.size()) {
            throw new UnresolvedMaskException("steps", "a step is masked, and there are no matching steps to keep");
        }
        Iterator<String> secrets = sent.iterator();
        List<String> resolved = new ArrayList<>();
        for (String step : steps) {
            String kept = SecretSteps.isSecret(step) ? secrets.next() : step;
            resolved.add(SecretSteps.isMask(step) ? kept : step);
        }
        return resolved;
    }
}
