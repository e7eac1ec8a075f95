package io.quorumlb.lbctl.option;

import com.google.protobuf.ByteString;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.MonitorType;
import java.util.HexFormat;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options for the payload and expected response of a UDP probe. */
final class UdpProbeOptions {
    @Option(names = "--payload", paramLabel = "TEXT", description = "Payload to send, 1..1024 bytes (UDP).")
    private Optional<String> payload = Optional.empty();

    @Option(names = "--payload-hex", paramLabel = "HEX", description = "Like --payload, in hexadecimal.")
    private Optional<String> payloadHex = Optional.empty();

    @Option(
            names = "--expect",
            paramLabel = "TEXT",
            description = "Text that the response must contain (UDP). Default: empty, which accepts any response.")
    private Optional<String> expect = Optional.empty();

    @Option(names = "--expect-hex", paramLabel = "HEX", description = "Like --expect, in hexadecimal.")
    private Optional<String> expectHex = Optional.empty();

    @Option(
            names = "--silence-up",
            description = "Treat a missing response as success unless the port is unreachable (UDP, without --expect)."
                    + " This does not show that the member is serving, so its observations are marked 'weak'.")
    private boolean silenceUp;

    /**
     * Applies the specified options and leaves the other fields unchanged.
     *
     * @throws CommandFailure if a value is given as both text and hex, the hex is malformed, or {@code --expect} is
     *     used with an HTTP probe
     */
    void applyTo(HealthMonitor.Builder monitor) {
        boolean http = monitor.getType() == MonitorType.MONITOR_TYPE_HTTP
                || monitor.getType() == MonitorType.MONITOR_TYPE_HTTPS;
        if (http && expect.filter(text -> !text.isEmpty()).isPresent()) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--expect applies only to udp; for http and https use --expect-status 200-299,401 or --expect-body TEXT");
        }
        bytes("--payload", payload, payloadHex).ifPresent(monitor::setPayload);
        bytes("--expect", expect, expectHex).ifPresent(monitor::setExpect);
        if (silenceUp) {
            monitor.setSilenceUp(true);
        }
    }

    private static Optional<ByteString> bytes(String option, Optional<String> text, Optional<String> hex) {
        if (text.isPresent() && hex.isPresent()) {
            throw new CommandFailure(ExitCode.USAGE, "%s and %s-hex are mutually exclusive".formatted(option, option));
        }
        return text.map(ByteString::copyFromUtf8).or(() -> hex.map(digits -> parseHex(option, digits)));
    }

    private static ByteString parseHex(String option, String digits) {
        try {
            return ByteString.copyFrom(HexFormat.of().parseHex(digits));
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "%s-hex: '%s' is not valid hexadecimal; expected pairs of digits, for example 0a1b"
                            .formatted(option, digits));
        }
    }
}
