package io.quorumlb.lbctl.option;

import io.quorumlb.text.DurationSyntax;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a {@link DurationSyntax} within limits. */
public class DurationConverter implements ITypeConverter<Duration> {

    private static final List<String> SHORT = List.of("ms", "s", "m");
    private static final List<String> WAITS = List.of("ms", "s", "m", "h");
    private static final List<String> LONG = List.of("s", "m", "h", "d");

    private final List<String> units;
    private final String limits;
    private final Duration min;
    private final Duration max;

    /**
     * Creates a converter.
     *
     * @param units the units that an error suggests; without ms, the duration must be whole seconds
     * @param min the lower limit, for example 1s
     * @param max the upper limit, for example 7d
     */
    private DurationConverter(List<String> units, String min, String max) {
        this.units = units;
        this.limits = min + ".." + max;
        this.min = DurationSyntax.parse(min).orElseThrow();
        this.max = DurationSyntax.parse(max).orElseThrow();
    }

    @Override
    public final Duration convert(String text) {
        if (text.equals("0") && min.isZero()) {
            return min;
        }
        Optional<Duration> time = DurationSyntax.parse(text)
                .filter(parsed -> parsed.compareTo(min) >= 0 && parsed.compareTo(max) <= 0)
                .filter(parsed -> units.contains("ms") || parsed.toMillisPart() == 0);
        if (time.isPresent()) {
            return time.get();
        }
        throw new TypeConversionException(
                "'%s' is not a duration in %s; expected an integer followed by %s, for example %s"
                        .formatted(
                                text,
                                limits,
                                String.join(", ", units).replaceFirst(", (\\w+)$", " or $1"),
                                text.matches("[1-9][0-9]?") ? text + "s" : "10s"));
    }

    /** Parses a command timeout. */
    public static final class Wait extends DurationConverter {
        /** Creates the converter. */
        public Wait() {
            super(WAITS, "1ms", "24h");
        }
    }

    /** Parses the failover time. */
    public static final class Failover extends DurationConverter {
        /** Creates the converter. */
        public Failover() {
            super(List.of("ms", "s"), "100ms", "2s");
        }
    }

    /** Parses the probe interval of a healthy member. */
    static final class Interval extends DurationConverter {
        Interval() {
            super(SHORT, "100ms", "60m");
        }
    }

    /** Parses a probe timeout, or the probe interval of a suspect member. */
    static final class Probe extends DurationConverter {
        Probe() {
            super(SHORT, "10ms", "60m");
        }
    }

    /** Parses a guard's delay; 0 disables it. */
    static final class Guard extends DurationConverter {
        Guard() {
            super(SHORT, "0s", "60s");
        }
    }

    /** Parses the timeout of a webhook delivery. */
    public static final class Delivery extends DurationConverter {
        Delivery() {
            super(SHORT, "1s", "60s");
        }
    }

    /** Parses a half-life. */
    static final class HalfLife extends DurationConverter {
        HalfLife() {
            super(SHORT, "1s", "60m");
        }
    }

    /** Parses the duration of a hold, drain or ramp. */
    public static final class Hold extends DurationConverter {
        Hold() {
            super(LONG, "1s", "7d");
        }
    }

    /** Parses a pool's idle timeout. */
    static final class Idle extends DurationConverter {
        Idle() {
            super(LONG, "10s", "24h");
        }
    }

    /** Parses a pool's affinity timeout; 0 disables it. */
    static final class Affinity extends DurationConverter {
        Affinity() {
            super(LONG, "0s", "18h");
        }
    }

    /** Parses the length of a pool's lease. */
    static final class Lease extends DurationConverter {
        Lease() {
            super(List.of("s"), "2s", "30s");
        }
    }

    /** Parses a pool's host timeout. */
    static final class Host extends DurationConverter {
        Host() {
            super(LONG, "1s", "1h");
        }
    }

    /** Parses a time of a pool's DNS source. */
    static final class Dns extends DurationConverter {
        Dns() {
            super(LONG, "1s", "24h");
        }
    }

    /** Parses the time limit of a wait that may be skipped. */
    public static final class Deadline extends DurationConverter {
        Deadline() {
            super(LONG, "0s", "7d");
        }
    }

    /** Parses an age. */
    public static final class Past extends DurationConverter {
        Past() {
            super(LONG, "0s", "3650d");
        }
    }
}
