package io.quorumlb.consensus.wire;

import io.quorumlb.consensus.monitor.CaCertificates;
import io.quorumlb.consensus.monitor.ProbeTls.Trust;
import io.quorumlb.net.InvalidFieldException;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.ProbeTls;
import java.util.Optional;

/** Converts the TLS settings of a probe. */
final class ProbeTlsCodec {
    private ProbeTlsCodec() {}

    static void fill(HealthMonitor.Builder message, Optional<io.quorumlb.consensus.monitor.ProbeTls> settings) {
        if (settings.isEmpty()) {
            message.setTls(ProbeTls.PROBE_TLS_OFF);
            return;
        }
        io.quorumlb.consensus.monitor.ProbeTls tls = settings.get();
        message.setTlsName(tls.name()).setTlsClientCertificate(tls.clientCertificate());
        switch (tls.trust()) {
            case Trust.SystemCas() -> message.setTls(ProbeTls.PROBE_TLS_SYSTEM);
            case Trust.CustomCa(var certificates) ->
                message.setTls(ProbeTls.PROBE_TLS_AUTHORITY).setTlsAuthority(certificates.pem());
            case Trust.AnyCertificate() -> message.setTls(ProbeTls.PROBE_TLS_ANY);
        }
    }

    /** Returns the TLS settings of a probe type that requires TLS. */
    static io.quorumlb.consensus.monitor.ProbeTls required(HealthMonitor message) {
        if (message.getTls() == ProbeTls.PROBE_TLS_OFF) {
            throw new InvalidFieldException(
                    "monitor.tls",
                    "monitor.tls is PROBE_TLS_OFF, but this probe type requires TLS: only gRPC and MONITOR_TYPE_HTTP probes can use plaintext");
        }
        return fromWire(message)
                .orElseGet(() -> new io.quorumlb.consensus.monitor.ProbeTls(
                        new Trust.SystemCas(), message.getTlsName(), message.getTlsClientCertificate()));
    }

    /** Returns the TLS settings, or empty if TLS is off or unspecified. */
    static Optional<io.quorumlb.consensus.monitor.ProbeTls> fromWire(HealthMonitor message) {
        boolean authority = !message.getTlsAuthority().isEmpty();
        Optional<Trust> trust = switch (message.getTls()) {
            case PROBE_TLS_UNSPECIFIED -> authority ? Optional.of(authority(message)) : Optional.empty();
            case PROBE_TLS_OFF -> Optional.empty();
            case PROBE_TLS_SYSTEM -> Optional.of(new Trust.SystemCas());
            case PROBE_TLS_AUTHORITY -> Optional.of(authority(message));
            case PROBE_TLS_ANY -> Optional.of(new Trust.AnyCertificate());
            case UNRECOGNIZED ->
                throw WireField.unknownEnum(
                        "monitor.tls",
                        message.getTls(),
                        "PROBE_TLS_OFF, PROBE_TLS_SYSTEM, PROBE_TLS_AUTHORITY or PROBE_TLS_ANY");
        };
        if (authority && !(trust.isPresent() && trust.get() instanceof Trust.CustomCa)) {
            throw new InvalidFieldException(
                    "monitor.tls_authority",
                    "monitor.tls_authority conflicts with %s: set only one of them".formatted(message.getTls()));
        }
        boolean plain = trust.isEmpty() && message.getType() == io.quorumlb.proto.v1.MonitorType.MONITOR_TYPE_GRPC;
        if (plain && !message.getTlsName().isEmpty()) {
            throw new InvalidFieldException(
                    "monitor.tls_name",
                    "monitor.tls_name '%s' requires TLS: set monitor.tls".formatted(message.getTlsName()));
        }
        if (plain && !message.getTlsClientCertificate().isEmpty()) {
            throw new InvalidFieldException(
                    "monitor.tls_client_certificate", "monitor.tls_client_certificate requires TLS: set monitor.tls");
        }
        return trust.map(trusted -> new io.quorumlb.consensus.monitor.ProbeTls(
                trusted, message.getTlsName(), message.getTlsClientCertificate()));
    }

    private static Trust authority(HealthMonitor message) {
        return new Trust.CustomCa(new CaCertificates(message.getTlsAuthority()));
    }
}
