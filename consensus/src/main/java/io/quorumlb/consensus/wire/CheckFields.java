package io.quorumlb.consensus.wire;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.quorumlb.net.InvalidFieldException;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.MonitorType;
import java.util.Optional;

/** Validates the health monitor fields that apply only to some probe types. */
final class CheckFields {
    /** A group of probe types that share fields. */
    private enum ProbeKind {
        HTTP("an HTTP"),
        UDP("a UDP"),
        DNS("a DNS"),
        STREAM("a TCP or TLS"),
        GRPC("a gRPC"),
        TLS("a TLS, HTTPS or gRPC");

        private final String description;

        ProbeKind(String description) {
            this.description = description;
        }

        private boolean includes(MonitorType type) {
            return switch (type) {
                case MONITOR_TYPE_HTTP -> this == HTTP;
                case MONITOR_TYPE_HTTPS -> this == HTTP || this == TLS;
                case MONITOR_TYPE_TLS -> this == TLS || this == STREAM;
                case MONITOR_TYPE_TCP -> this == STREAM;
                case MONITOR_TYPE_DNS -> this == DNS;
                case MONITOR_TYPE_GRPC -> this == GRPC || this == TLS;
                case MONITOR_TYPE_UDP -> this == UDP;
                case MONITOR_TYPE_ICMP, MONITOR_TYPE_NONE, MONITOR_TYPE_UNSPECIFIED, UNRECOGNIZED -> false;
            };
        }
    }

    private CheckFields() {}

    /**
     * Rejects fields that do not apply to the monitor's type.
     *
     * @throws IllegalArgumentException naming the field and the probe types that support it
     */
    static void requireApplicable(HealthMonitor message) {
        for (FieldDescriptor field : message.getAllFields().keySet()) {
            Optional<ProbeKind> other = kindOf(field).filter(kind -> !kind.includes(message.getType()));
            if (other.isPresent()) {
                throw new InvalidFieldException(
                        "monitor." + field.getName(),
                        "monitor.%s applies only to %s probe%s"
                                .formatted(field.getName(), other.get().description, hint(message.getType(), field)));
            }
        }
    }

    private static String hint(MonitorType type, FieldDescriptor field) {
        if (ProbeKind.STREAM.includes(type) && kindOf(field).equals(Optional.of(ProbeKind.UDP))) {
            return "; a TCP or TLS probe uses steps";
        }
        boolean expectOnHttp = field.getNumber() == HealthMonitor.EXPECT_FIELD_NUMBER && ProbeKind.HTTP.includes(type);
        return expectOnHttp ? "; an HTTP probe uses expect_status and expect_body" : "";
    }

    private static Optional<ProbeKind> kindOf(FieldDescriptor field) {
        return switch (field.getNumber()) {
            case HealthMonitor.PATH_FIELD_NUMBER,
                    HealthMonitor.METHOD_FIELD_NUMBER,
                    HealthMonitor.HEADERS_FIELD_NUMBER,
                    HealthMonitor.EXPECT_STATUS_FIELD_NUMBER,
                    HealthMonitor.WEIGHT_HEADER_FIELD_NUMBER,
                    HealthMonitor.EXPECT_BODY_FIELD_NUMBER -> Optional.of(ProbeKind.HTTP);
            case HealthMonitor.PAYLOAD_FIELD_NUMBER,
                    HealthMonitor.EXPECT_FIELD_NUMBER,
                    HealthMonitor.SILENCE_UP_FIELD_NUMBER -> Optional.of(ProbeKind.UDP);
            case HealthMonitor.SERVICE_FIELD_NUMBER -> Optional.of(ProbeKind.GRPC);
            case HealthMonitor.TLS_FIELD_NUMBER,
                    HealthMonitor.TLS_NAME_FIELD_NUMBER,
                    HealthMonitor.TLS_CLIENT_CERTIFICATE_FIELD_NUMBER,
                    HealthMonitor.TLS_AUTHORITY_FIELD_NUMBER -> Optional.of(ProbeKind.TLS);
            case HealthMonitor.STEPS_FIELD_NUMBER -> Optional.of(ProbeKind.STREAM);
            case HealthMonitor.DNS_NAME_FIELD_NUMBER,
                    HealthMonitor.DNS_TYPE_FIELD_NUMBER,
                    HealthMonitor.DNS_EXPECT_FIELD_NUMBER -> Optional.of(ProbeKind.DNS);
            default -> Optional.empty();
        };
    }
}
