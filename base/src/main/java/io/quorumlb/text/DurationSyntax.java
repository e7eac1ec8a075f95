package io.quorumlb.text;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses durations for options and files alike: {@code 500ms}, {@code 1.5s}, {@code 5 min} or {@code 1h30m}. */
public final class DurationSyntax {
    private static final String PART = "([0-9]{1,9}(?:\\.[0-9]{1,3})?) ?(ms|sec|s|min|m|h|d)";

    /** A regular expression for a duration, valid in Java and in ECMAScript. */
    public static final String REGEX = PART + "(?: ?" + PART + "){0,4}";

    private static final Pattern PARTS = Pattern.compile(PART);
    private static final Pattern WHOLE = Pattern.compile(REGEX);

    private DurationSyntax() {}

    /** Returns the duration; empty if the text has no unit, is malformed or has a fraction of a millisecond. */
    public static Optional<Duration> parse(String text) {
        if (!WHOLE.matcher(text).matches()) {
            return Optional.empty();
        }
        BigDecimal millis = BigDecimal.ZERO;
        for (Matcher part = PARTS.matcher(text); part.find(); ) {
            millis = millis.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unitMillis(part.group(2)))));
        }
        return millis.stripTrailingZeros().scale() > 0
                ? Optional.empty()
                : Optional.of(Duration.ofMillis(millis.longValueExact()));
    }

    private static long unitMillis(String unit) {
        return switch (unit) {
            case "ms" -> 1;
            case "s", "sec" -> 1_000;
            case "m", "min" -> 60_000;
            case "h" -> 3_600_000;
            default -> 86_400_000;
        };
    }
}
