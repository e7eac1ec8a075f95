package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.client.Endpoint;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.LabelSelector;
import io.quorumlb.consensus.monitor.StatusCodes;
import io.quorumlb.lbctl.context.ContextCodec;
import io.quorumlb.lbctl.option.DurationConverter;
import io.quorumlb.lbctl.option.HostPort;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.testing.FuzzCase;
import io.quorumlb.testing.FuzzTarget;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine.TypeConversionException;

/** The values that users type, and the contexts file. Each is rejected with a message, or survives a round trip. */
class ArgumentFuzzTest extends FuzzTarget {
    private static final String CONTEXTS = """
            current: site
            contexts:
              site:
                endpoints: https://127.0.0.1:7403
                tls-ca: "/etc/lbctl/ca.crt"
            """;

    @Override
    public List<FuzzCase<?>> cases() {
        return List.of(
                value("prefix", IpPrefix::parse, IpPrefix::toString, "10.20.0.0/24", "fd00:20::/64"),
                value("member-key", MemberKey::parse, MemberKey::toString, "10.20.0.2:80", "[fd00::2]:80"),
                value("status-codes", StatusCodes::parse, StatusCodes::toString, "200-299,301"),
                value("contexts", ContextCodec::parse, ContextCodec::write, CONTEXTS),
                value(
                        "endpoints",
                        Endpoint::parseAll,
                        ArgumentFuzzTest::format,
                        "127.0.0.1:7403,https://[::1]:7403,unix:/run/quorumlb/api.sock"),
                FuzzCase.ofText("selector", () -> List.of("site=a, tier!=db,canary,!old"), LabelSelector::parse)
                        .rejecting(IllegalArgumentException.class),
                FuzzCase.ofText(
                                "host-port",
                                () -> List.of("10.20.0.2:80", "[fd00::2]:80", "fd00::2"),
                                text -> HostPort.parse("ADDRESS", text))
                        .rejecting(CommandFailure.class, error -> assertEquals(ExitCode.USAGE, error.code()))
                        .checking(read -> assertEquals(
                                read,
                                HostPort.parse("ADDRESS", (read.port() == 0 ? read.address() : read).toString()))),
                FuzzCase.ofText("duration", () -> List.of("500ms", "2h"), new DurationConverter.Wait()::convert)
                        .rejecting(TypeConversionException.class)
                        .checking(time -> assertTrue(time.isPositive() && time.compareTo(Duration.ofDays(1)) <= 0)));
    }

    private static <T> FuzzCase<T> value(
            String name, FuzzCase.Parser<String, T> parser, Function<T, String> format, String... seeds) {
        return FuzzCase.ofText(name, () -> List.of(seeds), parser)
                .rejecting(IllegalArgumentException.class, error -> assertFalse(error instanceof NumberFormatException))
                .allocating(text -> (128 << 10) + 512L * text.length)
                .checking(value -> assertEquals(value, parser.parse(format.apply(value))));
    }

    private static String format(List<Endpoint> endpoints) {
        return endpoints.stream()
                .map(endpoint -> switch (endpoint.scheme()) {
                    case HTTP -> "http://" + endpoint;
                    case HTTPS -> "https://" + endpoint;
                    case UNIX, UNSPECIFIED -> endpoint.toString();
                })
                .collect(Collectors.joining(","));
    }
}
