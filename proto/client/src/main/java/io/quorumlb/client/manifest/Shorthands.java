package io.quorumlb.client.manifest;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.quorumlb.net.SecretHeaders;
import io.quorumlb.proto.v1.BalanceMethod;
import io.quorumlb.proto.v1.EmptyPolicy;
import io.quorumlb.proto.v1.Gateway;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.MonitorType;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Segment;
import io.quorumlb.service.MonitorSecrets;
import io.quorumlb.text.DurationSyntax;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.stream.Collectors;

/** The {@link Shorthand}s of manifest fields. */
final class Shorthands {
    private static final String PORTS = "(?:([0-9]{1,5})(?:-([0-9]{1,5}))?|all)";

    private Shorthands() {}

    /** Returns the shorthand that a field accepts under its own name, if it has one. */
    static Optional<Shorthand> of(FieldDescriptor field) {
        if (field.getName().endsWith("_millis")) {
            return Optional.of(duration(field));
        }
        if (field.getName().endsWith("_percent")) {
            return Optional.of(percent(field));
        }
        return switch (field.getContainingType().getName() + "." + field.getName()) {
            case "Pool.algorithm", "PoolUpgrade.algorithm" -> Optional.of(algorithm(field));
            case "Pool.balance" -> Optional.of(leastConnections());
            case "Pool.monitor" -> Optional.of(monitorType());
            case "Pool.dns" -> Optional.of(dnsName());
            case "Segment.prefix" -> Optional.of(ipv6Prefix());
            case "Segment.gateways", "Segment.source_addresses" -> Optional.of(nodeAddress(field));
            case "Listener.vip" -> Optional.of(vipWithPorts());
            case "Listener.port" -> Optional.of(ports());
            case "Listener.when_empty" -> Optional.of(fallbackPool());
            default -> Optional.empty();
        };
    }

    /**
     * Returns the duration shorthand. Zero is accepted only where it means "none". Elsewhere it would select the default,
     * although the author of {@code tcpIdleTimeout: 0} probably wants no timeout.
     */
    static Shorthand duration(FieldDescriptor field) {
        BiConsumer<Matcher, Message.Builder> setter = (text, message) ->
                message.setField(field, ScalarText.parse(field, Long.toString(millis(field, text.group()))));
        String units = "followed by ms, s, m, h or d, for example 2s";
        return field.hasPresence() || field.getName().equals("affinity_timeout_millis")
                ? new Shorthand(DurationSyntax.REGEX + "|0", "a duration: use 0, or a number " + units, setter)
                        .orUnquoted("{\"const\": 0}")
                : new Shorthand(
                        "(?=.*[1-9])" + DurationSyntax.REGEX,
                        "a duration: use a number above 0 " + units + ", or omit the key for the default",
                        setter);
    }

    private static long millis(FieldDescriptor field, String text) {
        long millis = text.equals("0")
                ? 0
                : DurationSyntax.parse(text)
                        .orElseThrow(() -> new IllegalArgumentException(
                                "'%s' has a fraction of a millisecond; round it".formatted(text)))
                        .toMillis();
        if (field.getType() == FieldDescriptor.Type.UINT32 && millis >>> Integer.SIZE != 0) {
            throw new IllegalArgumentException(
                    "'%s' is too long; check the unit: no duration in a manifest may exceed 24h".formatted(text));
        }
        return millis;
    }

    /** Returns the shorthand for bytes given as UTF-8 text. */
    static Shorthand text(FieldDescriptor field) {
        return new Shorthand(
                        "[\\s\\S]*",
                        "a string",
                        (text, message) -> message.setField(field, ByteString.copyFromUtf8(text.group())))
                .orUnquoted("{\"type\": [\"number\", \"boolean\"]}");
    }

    /** Returns the shorthand for bytes given in hexadecimal. */
    static Shorthand hex(FieldDescriptor field) {
        return new Shorthand(
                        "(?:[0-9a-fA-F][0-9a-fA-F]){0,1024}|" + SecretHeaders.OMITTED,
                        "up to 1024 pairs of hexadecimal digits, for example 0a1b",
                        (text, message) -> message.setField(
                                field,
                                SecretHeaders.isMask(text.group())
                                        ? MonitorSecrets.MASK_BYTES
                                        : ByteString.copyFrom(HexFormat.of().parseHex(text.group()))))
                .orUnquoted("{\"type\": \"number\"}");
    }

    private static Shorthand percent(FieldDescriptor field) {
        return new Shorthand(
                "([0-9]{1,3}) ?%",
                "a percentage such as 50%",
                (text, message) -> message.setField(field, Integer.parseInt(text.group(1))));
    }

    private static Shorthand algorithm(FieldDescriptor field) {
        String numbers = field.getEnumType().getValues().stream()
                .skip(1)
                .map(value -> ScalarText.shortName(value).substring(1))
                .collect(Collectors.joining("|"));
        return new Shorthand(
                        numbers,
                        numbers.replace("|", " or "),
                        (text, message) -> message.setField(field, ScalarText.parse(field, "v" + text.group())))
                .orUnquoted("{\"enum\": [%s]}".formatted(numbers.replace("|", ", ")));
    }

    private static Shorthand monitorType() {
        FieldDescriptor type = HealthMonitor.getDescriptor().findFieldByName("type");
        List<String> types = ScalarText.shortNames(MonitorType.getDescriptor());
        return new Shorthand(
                ScalarText.anyCase(types),
                "one of " + String.join(", ", types),
                (text, pool) ->
                        ((Pool.Builder) pool).getMonitorBuilder().setField(type, ScalarText.parse(type, text.group())));
    }

    /** The names in HAProxy, nginx and IPVS. */
    private static Shorthand leastConnections() {
        return new Shorthand(
                "least[-_]?conn|w?lc",
                "leastconn",
                (_, pool) -> ((Pool.Builder) pool).setBalance(BalanceMethod.BALANCE_METHOD_LEAST_CONNECTIONS));
    }

    private static Shorthand dnsName() {
        return new Shorthand(
                "([A-Za-z0-9._-]+)(?::([1-9][0-9]{0,4}))?",
                "NAME or NAME:PORT",
                (text, pool) -> ((Pool.Builder) pool)
                        .getDnsBuilder()
                        .setName(text.group(1))
                        .setPort(text.group(2) == null ? 0 : Integer.parseInt(text.group(2))));
    }

    private static Shorthand ipv6Prefix() {
        return new Shorthand(
                "[0-9a-fA-F]*:[0-9a-fA-F:.]*/[0-9]+",
                "an IPv6 prefix",
                (text, segment) -> ((Segment.Builder) segment).setPrefix6(text.group()));
    }

    private static Shorthand nodeAddress(FieldDescriptor field) {
        return new Shorthand(
                "([^=]+)=(.+)",
                "NODE=ADDRESS",
                (text, segment) -> segment.addRepeatedField(
                        field,
                        Gateway.newBuilder()
                                .setNode(text.group(1))
                                .setAddress(text.group(2))
                                .build()));
    }

    private static Shorthand vipWithPorts() {
        return new Shorthand(
                "(?:([0-9]+\\.[0-9.]+)|\\[([0-9a-fA-F:.]+)\\]):" + PORTS, "ADDRESS:PORT", (text, message) -> {
                    var listener = (Listener.Builder) message;
                    listener.setVip(text.group(1) == null ? text.group(2) : text.group(1));
                    setPorts(text, 3, listener);
                });
    }

    private static Shorthand ports() {
        return new Shorthand(
                PORTS,
                "a range such as 8000-8100, or all",
                (text, listener) -> setPorts(text, 1, (Listener.Builder) listener));
    }

    private static void setPorts(Matcher text, int firstGroup, Listener.Builder listener) {
        if (text.group(firstGroup) == null) {
            listener.setAllPorts(true);
            return;
        }
        listener.setPort(Integer.parseInt(text.group(firstGroup)));
        if (text.group(firstGroup + 1) != null) {
            listener.setPortLast(Integer.parseInt(text.group(firstGroup + 1)));
        }
    }

    private static Shorthand fallbackPool() {
        return new Shorthand(
                "pool=(.+)",
                "pool=NAME",
                (text, listener) -> ((Listener.Builder) listener)
                        .setWhenEmpty(EmptyPolicy.EMPTY_POLICY_FALLBACK_POOL)
                        .setFallbackPool(text.group(1)));
    }
}
