package io.quorumlb.node.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import io.quorumlb.consensus.model.PoolTimeout;
import io.quorumlb.consensus.wire.WireEnums;
import io.quorumlb.net.ConnectAttempts;
import io.quorumlb.net.SecretHeaders;
import io.quorumlb.proto.v1.FieldChange;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.PrefixList;
import io.quorumlb.service.MonitorSecrets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Compares two messages of the same type field by field. It walks their descriptors, so it covers new fields
 * automatically.
 */
public final class FieldChanges {
    private static final int PREFIXES_SHOWN = 5;
    private static final String CHANGED = " (changed)";

    private final List<FieldChange> differences = new ArrayList<>();

    private FieldChanges() {}

    /** Returns the differing fields in declaration order. Nested messages are compared field by field. */
    public static List<FieldChange> between(Message before, Message after) {
        var changes = new FieldChanges();
        changes.compare("", before, after);
        return List.copyOf(changes.differences);
    }

    /** Formats a change, for example {@code weight 100 -> 50}. */
    public static String text(FieldChange change) {
        return "%s %s -> %s".formatted(change.getField(), orNone(change.getBefore()), orNone(change.getAfter()));
    }

    private static String orNone(String value) {
        return value.isEmpty() ? "(none)" : value;
    }

    private void compare(String path, Message before, Message after) {
        for (FieldDescriptor field : before.getDescriptorForType().getFields()) {
            Object old = before.getField(field);
            Object updated = after.getField(field);
            boolean same =
                    old.equals(updated) && (!field.hasPresence() || before.hasField(field) == after.hasField(field));
            if (!same && !field.isRepeated() && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                compare(path + field.getName() + ".", (Message) old, (Message) updated);
            } else if (!same
                    && before instanceof HealthMonitor oldMonitor
                    && after instanceof HealthMonitor newMonitor) {
                compareMasked(path, field, oldMonitor, newMonitor);
            } else if (!same
                    && before instanceof PrefixList oldList
                    && after instanceof PrefixList newList
                    && field.getNumber() == PrefixList.PREFIXES_FIELD_NUMBER) {
                differences.add(FieldChange.newBuilder()
                        .setField(path + field.getName())
                        .setBefore(prefixes(oldList.getPrefixesList(), newList.getPrefixesList()))
                        .setAfter(prefixes(newList.getPrefixesList(), oldList.getPrefixesList()))
                        .build());
            } else if (!same) {
                differences.add(FieldChange.newBuilder()
                        .setField(path + field.getName())
                        .setBefore(text(before, field, old))
                        .setAfter(text(after, field, updated))
                        .build());
            }
        }
    }

    /** Adds the change of a monitor's field without its secrets. If only they differ, it says that they changed. */
    private void compareMasked(String path, FieldDescriptor field, HealthMonitor before, HealthMonitor after) {
        var change = FieldChange.newBuilder().setField(path + field.getName());
        if (field.getNumber() != HealthMonitor.HEADERS_FIELD_NUMBER) {
            String earlier = maskedText(before, field);
            String later = maskedText(after, field);
            differences.add(change.setBefore(earlier)
                    .setAfter(later.equals(earlier) ? later + CHANGED : later)
                    .build());
        } else if (!before.getHeadersMap().equals(after.getHeadersMap())) {
            differences.add(change.setBefore(headers(before, before))
                    .setAfter(headers(after, before))
                    .build());
        }
    }

    /** Summarizes a long list by its size and the first prefixes that the other version lacks. */
    private static String prefixes(List<String> prefixes, List<String> other) {
        if (prefixes.size() <= PREFIXES_SHOWN) {
            return String.join(" ", prefixes);
        }
        Set<String> common = new HashSet<>(other);
        List<String> own =
                prefixes.stream().filter(prefix -> !common.contains(prefix)).toList();
        String shown = own.stream().limit(PREFIXES_SHOWN).collect(Collectors.joining(" "));
        return "%d entries%s%s"
                .formatted(
                        prefixes.size(),
                        own.isEmpty() ? "" : " with " + shown,
                        own.size() > PREFIXES_SHOWN
                                ? " and %d more that differ".formatted(own.size() - PREFIXES_SHOWN)
                                : "");
    }

    private static String maskedText(HealthMonitor monitor, FieldDescriptor field) {
        HealthMonitor masked = MonitorSecrets.omitted(monitor);
        Object value = masked.getField(field);
        if (value.equals(MonitorSecrets.MASK_BYTES)) {
            return SecretHeaders.OMITTED;
        }
        return field.getNumber() == HealthMonitor.STEPS_FIELD_NUMBER
                ? String.join(", ", masked.getStepsList())
                : text(masked, field, value);
    }

    /** Lists headers with their secret values masked, and marks those secrets that differ from the earlier ones. */
    private static String headers(HealthMonitor monitor, HealthMonitor earlier) {
        return MonitorSecrets.omitted(monitor).getHeadersMap().entrySet().stream()
                .map(header -> {
                    String value = monitor.getHeadersOrThrow(header.getKey());
                    boolean changed = SecretHeaders.isMask(header.getValue())
                            && !earlier.getHeadersOrDefault(header.getKey(), value)
                                    .equals(value);
                    return header.getKey() + "=" + header.getValue() + (changed ? CHANGED : "");
                })
                .collect(Collectors.joining(" "));
    }

    private static String text(Message message, FieldDescriptor field, Object value) {
        if (message instanceof Pool pool && !pool.getName().isEmpty()) {
            Optional<String> effective = effective(pool, field);
            if (effective.isPresent()) {
                return effective.get();
            }
        }
        // For a field without presence, the default value means unset: port 0 is no port.
        boolean set = field.hasPresence()
                ? message.hasField(field)
                : field.isRepeated() || !value.equals(field.getDefaultValue());
        return set ? text(value) : "";
    }

    /** Returns the value of a field whose default is unset on the wire, although a pool never lacks it. */
    private static Optional<String> effective(Pool pool, FieldDescriptor field) {
        return switch (field.getNumber()) {
            case Pool.FORWARDING_FIELD_NUMBER ->
                Optional.of(WireEnums.FORWARDING
                        .fromWire("forwarding", pool.getForwarding())
                        .label());
            case Pool.ON_FAILURE_FIELD_NUMBER ->
                Optional.of(WireEnums.ON_FAILURE
                        .fromWire("on_failure", pool.getOnFailure())
                        .name()
                        .toLowerCase(Locale.ROOT));
            case Pool.BALANCE_FIELD_NUMBER ->
                Optional.of(WireEnums.BALANCE
                        .fromWire("balance", pool.getBalance())
                        .name()
                        .toLowerCase(Locale.ROOT));
            case Pool.TCP_IDLE_TIMEOUT_MILLIS_FIELD_NUMBER ->
                Optional.of(millis(pool.getTcpIdleTimeoutMillis(), PoolTimeout.TCP_IDLE_DEFAULT));
            case Pool.LEASE_MILLIS_FIELD_NUMBER ->
                Optional.of(millis(pool.getLeaseMillis(), PoolTimeout.LEASE_DEFAULT));
            case Pool.PATH_CHECKS_FIELD_NUMBER ->
                Optional.of(Boolean.toString(!pool.hasPathChecks() || pool.getPathChecks()));
            case Pool.CONNECT_ATTEMPTS_FIELD_NUMBER ->
                Optional.of(Integer.toString(ConnectAttempts.fromWire(pool.getConnectAttempts())));
            case Pool.UDP_IDLE_TIMEOUT_MILLIS_FIELD_NUMBER ->
                Optional.of(millis(pool.getUdpIdleTimeoutMillis(), PoolTimeout.UDP_IDLE_DEFAULT));
            default -> Optional.empty();
        };
    }

    private static String millis(int value, Duration defaultValue) {
        return Long.toString(value == 0 ? defaultValue.toMillis() : value);
    }

    private static String text(Object value) {
        return switch (value) {
            case List<?> values -> values.stream().map(FieldChanges::text).collect(Collectors.joining(" "));
            case MapEntry<?, ?> entry -> entry.getKey() + "=" + entry.getValue();
            case Message part ->
                part.getAllFields().values().stream().map(FieldChanges::text).collect(Collectors.joining(":"));
            case EnumValueDescriptor constant -> enumName(constant);
            case ByteString bytes -> Base64.getEncoder().encodeToString(bytes.toByteArray());
            case Integer number -> Integer.toUnsignedString(number);
            default -> value.toString();
        };
    }

    private static String enumName(EnumValueDescriptor value) {
        // The prefix is the type's name in upper snake case, with an underscore at its end.
        String type = value.getType().getName();
        int prefix = type.length() + 1;
        for (int i = 1; i < type.length(); i++) {
            prefix += Character.isLowerCase(type.charAt(i - 1)) && Character.isUpperCase(type.charAt(i)) ? 1 : 0;
        }
        return value.getName().substring(prefix).toLowerCase(Locale.ROOT);
    }
}
