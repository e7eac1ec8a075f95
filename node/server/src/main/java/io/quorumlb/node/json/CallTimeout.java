package io.quorumlb.node.json;

import com.google.rpc.Code;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses a call's timeout header, which uses gRPC's syntax: {@code Grpc-Timeout: 1500m}. */
final class CallTimeout {
    static final String HEADER = "Grpc-Timeout";

    private static final Pattern SYNTAX = Pattern.compile("(\\d{1,8})([HMSmun])");
    private static final Duration DEFAULT = Duration.ofSeconds(30);
    /** No RPC waits longer than this. */
    private static final Duration MAX = Duration.ofMinutes(11);

    private CallTimeout() {}

    /**
     * Returns the call's timeout: 30 s by default, and at most 11 minutes.
     *
     * @throws GatewayException if the header is malformed
     */
    static Duration of(Optional<String> header) throws GatewayException {
        if (header.isEmpty()) {
            return DEFAULT;
        }
        Matcher matcher = SYNTAX.matcher(header.get());
        if (!matcher.matches() || Integer.parseInt(matcher.group(1)) == 0) {
            throw GatewayException.of(
                    Code.INVALID_ARGUMENT,
                    "INVALID",
                    "%s '%s' must be a positive number of at most 8 digits followed by one of H, M, S, m (ms), u, n, for example 1500m"
                            .formatted(HEADER, GatewayException.excerpt(header.get())));
        }
        Duration limit = Duration.of(Integer.parseInt(matcher.group(1)), unit(matcher.group(2)));
        return limit.compareTo(MAX) > 0 ? MAX : limit;
    }

    private static ChronoUnit unit(String letter) {
        return switch (letter) {
            case "H" -> ChronoUnit.HOURS;
            case "M" -> ChronoUnit.MINUTES;
            case "S" -> ChronoUnit.SECONDS;
            case "m" -> ChronoUnit.MILLIS;
            case "u" -> ChronoUnit.MICROS;
            default -> ChronoUnit.NANOS;
        };
    }
}
