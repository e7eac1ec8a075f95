package io.quorumlb.client.manifest;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.quorumlb.proto.v1.Affinity;
import io.quorumlb.proto.v1.DnsSource;
import io.quorumlb.proto.v1.EmptyPolicy;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.HashAlgorithm;
import io.quorumlb.proto.v1.HashFields;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MonitorType;
import io.quorumlb.proto.v1.Overflow;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.PoolGuards;
import io.quorumlb.proto.v1.ProbeTls;
import io.quorumlb.proto.v1.Protocol;
import io.quorumlb.proto.v1.TunnelType;
import io.quorumlb.service.DefaultMonitor;
import io.quorumlb.service.ServiceTemplate;
import java.util.List;

/**
 * The defaults that a node fills in and exports. A field that is missing here is only printed needlessly;
 * MinimalManifestTest compares the values with a node's.
 */
final class ObjectDefaults {
    private static final int FAST_INTERVAL_MILLIS = 200;

    private static final Pool POOL = Pool.newBuilder()
            .setAlgorithm(HashAlgorithm.HASH_ALGORITHM_V2)
            .setSlots(1024)
            .setForwarding(Forwarding.FORWARDING_NAT)
            .build();

    private static final PoolGuards GUARDS = PoolGuards.newBuilder()
            .setMassFailurePercent(50)
            .setMovedMaxPercent(60)
            .setPanicPercent(0)
            .setFlapLimit(4000)
            .setFlapReuse(1500)
            .setFlapHalfLifeMillis(60_000)
            .setGenerationIntervalMillis(200)
            .setSettleMaxMillis(3000)
            .build();

    private static final DnsSource DNS = DnsSource.newBuilder()
            .setTtlMinMillis(5000)
            .setTtlMaxMillis(60_000)
            .setHoldMillis(30_000)
            .setDrainMillis(3_600_000)
            .build();

    private static final Member MEMBER = Member.newBuilder().setWeight(100).build();

    private static final Listener LISTENER = Listener.newBuilder()
            .setProtocol(Protocol.PROTOCOL_TCP)
            .setHash(HashFields.HASH_FIELDS_FIVE_TUPLE)
            .setAffinity(Affinity.AFFINITY_SLOT)
            .setWhenEmpty(EmptyPolicy.EMPTY_POLICY_DROP)
            .build();

    private static final Overflow OVERFLOW =
            Overflow.newBuilder().setType(TunnelType.TUNNEL_TYPE_VXLAN).build();

    private ObjectDefaults() {}

    /** Returns a message without the fields, at any depth, that have their default value. */
    @SuppressWarnings("unchecked") // A message's builder builds messages of its type.
    static <M extends Message> M remove(M message) {
        Message defaults = of(message);
        Message.Builder result = message.toBuilder();
        message.getAllFields().forEach((field, value) -> {
            if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
                if (!field.isRepeated()
                        && defaults.hasField(field)
                        && defaults.getField(field).equals(value)) {
                    result.clearField(field);
                }
            } else if (value instanceof Message part) {
                Message remaining = remove(part);
                result.clearField(field);
                if (remaining.getSerializedSize() > 0) {
                    result.setField(field, remaining);
                }
            } else if (!field.isMapField()) {
                result.setField(
                        field,
                        ((List<?>) value)
                                .stream().map(item -> remove((Message) item)).toList());
            }
        });
        return (M) result.build();
    }

    private static Message of(Message message) {
        return switch (message) {
            case Pool pool ->
                POOL.toBuilder()
                        .setOnFailure(ServiceTemplate.defaultOnFailure(pool))
                        .build();
            case HealthMonitor monitor -> of(monitor);
            case PoolGuards _ -> GUARDS;
            case DnsSource _ -> DNS;
            case Member _ -> MEMBER;
            case Listener _ -> LISTENER;
            case Overflow _ -> OVERFLOW;
            default -> message.getDefaultInstanceForType();
        };
    }

    private static HealthMonitor of(HealthMonitor monitor) {
        ProbeTls withoutCa =
                monitor.getType() == MonitorType.MONITOR_TYPE_GRPC ? ProbeTls.PROBE_TLS_OFF : ProbeTls.PROBE_TLS_SYSTEM;
        return DefaultMonitor.of(monitor)
                .setFastIntervalMillis(Math.min(
                        FAST_INTERVAL_MILLIS, DefaultMonitor.fill(monitor).getIntervalMillis()))
                .setTls(monitor.getTlsAuthority().isEmpty() ? withoutCa : ProbeTls.PROBE_TLS_AUTHORITY)
                .setDnsType("A")
                .build();
    }
}
