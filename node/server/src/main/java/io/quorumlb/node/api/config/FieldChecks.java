package io.quorumlb.node.api.config;

import com.google.protobuf.Message;
import com.google.protobuf.util.FieldMaskUtil;
import io.quorumlb.consensus.field.MemberFields;
import io.quorumlb.consensus.field.ObjectField;
import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.net.SecretHeaders;
import io.quorumlb.net.SecretPaths;
import io.quorumlb.node.api.request.RequestDefaults;
import io.quorumlb.proto.v1.HashAlgorithm;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Segment;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Finds all invalid fields of one object. The model's constructors stop at the first error, so the fields are copied
 * into a valid sample, one group of interdependent fields at a time; a group that makes the sample invalid is wrong.
 */
final class FieldChecks {
    private static final int INTERVAL_MAX_MILLIS = 3_600_000;
    private static final FieldMaskUtil.MergeOptions REPLACE =
            new FieldMaskUtil.MergeOptions().setReplaceMessageFields(true).setReplaceRepeatedFields(true);

    private FieldChecks() {}

    /**
     * Returns the error message of each invalid field by its path inside the object; empty if none is invalid by
     * itself.
     */
    static Map<String, String> of(Message object) {
        return switch (object) {
            case Segment segment ->
                check(
                        segment,
                        Segment.newBuilder()
                                .setName("a")
                                .setPrefix("192.0.2.0/24")
                                .build(),
                        sample -> ModelCodec.fromWire((Segment) sample),
                        List.of("name", "prefix,prefix6,gateways", "router", "router6", "source_addresses", "labels"));
            case Pool pool ->
                check(
                        withValidMasks(pool),
                        Pool.newBuilder()
                                .setName("a")
                                .setAlgorithm(HashAlgorithm.HASH_ALGORITHM_V2)
                                // Admits every timeout, in case the pool's own interval is invalid.
                                .setMonitor(HealthMonitor.newBuilder()
                                        .setIntervalMillis(
                                                pool.getMonitor().getIntervalMillis() == 0 ? 0 : INTERVAL_MAX_MILLIS))
                                .build(),
                        sample -> ModelCodec.fromWire(RequestDefaults.fill((Pool) sample)),
                        withUpdatable(
                                PoolFields.ALL,
                                PoolFields.MONITOR,
                                "name",
                                "slots",
                                "monitor.type,monitor.payload,monitor.expect,monitor.silence_up,monitor.dns_name",
                                "monitor.dns_type",
                                "monitor.dns_expect",
                                "monitor.steps",
                                "monitor.path",
                                "monitor.method",
                                "monitor.headers",
                                "monitor.expect_status",
                                "monitor.expect_body",
                                "monitor.weight_header",
                                "monitor.service",
                                "monitor.tls,monitor.tls_name,monitor.tls_authority",
                                "monitor.tls_client_certificate",
                                "monitor.port",
                                "monitor.address",
                                "monitor.interval_millis",
                                "monitor.timeout_millis",
                                "monitor.fast_interval_millis",
                                "monitor.rise",
                                "monitor.fall"));
            case Member member ->
                check(
                        member,
                        Member.newBuilder()
                                .setName("a")
                                .setAddress("192.0.2.1:80")
                                .build(),
                        sample -> ModelCodec.fromWire((Member) sample),
                        withUpdatable(MemberFields.ALL, MemberFields.CEILING, "name", "address"));
            case Listener listener ->
                check(
                        listener,
                        Listener.newBuilder()
                                .setName("a")
                                .setVip("192.0.2.1")
                                .setPort(80)
                                .build(),
                        sample -> ModelCodec.fromWire(RequestDefaults.fill((Listener) sample)),
                        List.of(
                                "name",
                                listener.getVip().isEmpty()
                                                && !listener.getLoadBalancer().isEmpty()
                                        ? "load_balancer"
                                        : "vip",
                                "port,protocol,port_last,all_ports,member_port,affinity",
                                "when_empty,fallback_pool",
                                "max_new_connections_per_second",
                                "max_new_connections_per_second_per_client,fragments",
                                "preferred_nodes",
                                "labels"));
            default -> Map.of();
        };
    }

    /** The masks of a response are invalid values, but no error in a request. */
    private static Pool withValidMasks(Pool pool) {
        Pool.Builder valid = pool.toBuilder();
        HealthMonitor.Builder monitor = valid.getMonitorBuilder();
        if (SecretPaths.hasMask(monitor.getPath())) {
            monitor.setPath(monitor.getPath().strip());
        }
        pool.getMonitor().getHeadersMap().forEach((name, value) -> {
            if (SecretHeaders.isMask(value)) {
                monitor.putHeaders(name, SecretHeaders.OMITTED);
            }
        });
        return valid.build();
    }

    /** Returns the given groups, followed by one group for each updatable field except the excluded one. */
    private static <T> List<String> withUpdatable(
            List<ObjectField<T, ?>> fields, ObjectField<T, ?> excluded, String... groups) {
        return Stream.concat(
                        Stream.of(groups),
                        fields.stream()
                                .filter(field -> !field.equals(excluded))
                                .map(field -> String.join(",", field.paths())))
                .toList();
    }

    private static Map<String, String> check(
            Message object, Message valid, Consumer<Message> conversion, List<String> groups) {
        Map<String, String> errors = new LinkedHashMap<>();
        Message sample = valid;
        for (String group : groups) {
            Message.Builder candidate = sample.toBuilder();
            FieldMaskUtil.merge(FieldMaskUtil.fromString(group), object, candidate, REPLACE);
            try {
                conversion.accept(candidate.build());
                sample = candidate.build();
            } catch (IllegalArgumentException e) {
                errors.put(group.split(",", 2)[0], String.valueOf(e.getMessage()));
            }
        }
        return errors;
    }
}
