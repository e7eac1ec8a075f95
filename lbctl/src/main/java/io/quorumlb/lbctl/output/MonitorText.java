package io.quorumlb.lbctl.output;

import com.google.protobuf.ByteString;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.HttpMethod;
import io.quorumlb.proto.v1.ProbeAddress;
import io.quorumlb.service.MonitorSecrets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** Summarises a health check: {@code /health}, {@code port 9000}, {@code <hidden> expects "pong"}. */
public final class MonitorText {
    private MonitorText() {}

    /** Returns the summary, without secrets. */
    public static String of(HealthMonitor complete) {
        HealthMonitor monitor = MonitorSecrets.omitted(complete);
        List<String> parts = new ArrayList<>();
        if (monitor.getMethodValue() != 0) {
            parts.add(EnumNames.upper(HttpMethod.class, monitor.getMethodValue()));
        }
        if (!monitor.getPath().isEmpty()) {
            parts.add(monitor.getPath());
        }
        if (!monitor.getService().isEmpty()) {
            parts.add("service " + monitor.getService());
        }
        monitor.getHeadersMap().forEach((name, value) -> {
            if (name.equalsIgnoreCase("host")) {
                parts.add("host " + value);
            }
        });
        if (!monitor.getExpectStatus().isEmpty()) {
            parts.add("expects " + monitor.getExpectStatus());
        }
        if (!monitor.getExpectBody().isEmpty()) {
            parts.add("expects \"%s\"".formatted(monitor.getExpectBody()));
        }
        if (!monitor.getWeightHeader().isEmpty()) {
            parts.add("weight from " + monitor.getWeightHeader());
        }
        if (monitor.getStepsCount() > 0) {
            parts.add(String.join(", ", monitor.getStepsList()));
        }
        if (!monitor.getDnsName().isEmpty()) {
            parts.add(monitor.getDnsName() + " " + monitor.getDnsType());
        }
        if (!monitor.getDnsExpect().isEmpty()) {
            parts.add("expects " + monitor.getDnsExpect());
        }
        tls(monitor).ifPresent(parts::add);
        if (!monitor.getTlsClientCertificate().isEmpty()) {
            parts.add("as client " + monitor.getTlsClientCertificate());
        }
        if (!monitor.getPayload().isEmpty()) {
            parts.add(text(monitor.getPayload()));
        }
        if (!monitor.getExpect().isEmpty()) {
            parts.add("expects " + text(monitor.getExpect()));
        }
        if (monitor.getSilenceUp()) {
            parts.add("no response counts as up");
        }
        if (monitor.getAddressValue() != 0) {
            parts.add("at %s address".formatted(EnumNames.lower(ProbeAddress.class, monitor.getAddressValue())));
        }
        if (monitor.getPort() != 0) {
            parts.add("port " + Integer.toUnsignedString(monitor.getPort()));
        }
        return String.join(" ", parts);
    }

    private static Optional<String> tls(HealthMonitor monitor) {
        String name = monitor.getTlsName().isEmpty() ? "" : " for " + monitor.getTlsName();
        return switch (monitor.getTls()) {
            case PROBE_TLS_ANY -> Optional.of("any certificate");
            case PROBE_TLS_AUTHORITY -> Optional.of("certificate from the pool's CA" + name);
            case PROBE_TLS_SYSTEM -> Optional.of("certificate from a system CA" + name);
            case PROBE_TLS_OFF, PROBE_TLS_UNSPECIFIED, UNRECOGNIZED -> Optional.empty();
        };
    }

    private static String text(ByteString bytes) {
        if (bytes.equals(MonitorSecrets.MASK_BYTES)) {
            return bytes.toStringUtf8();
        }
        boolean printable = true;
        for (byte octet : bytes) {
            printable &= octet >= ' ' && octet < 127;
        }
        return printable
                ? "\"" + bytes.toStringUtf8() + "\""
                : "0x" + HexFormat.of().formatHex(bytes.toByteArray());
    }
}
