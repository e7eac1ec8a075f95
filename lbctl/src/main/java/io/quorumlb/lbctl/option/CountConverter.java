package io.quorumlb.lbctl.option;

import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.ConnectAttempts;
import io.quorumlb.net.Tunnel;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses non-negative integers. The cluster validates upper limits that depend on its state. */
public class CountConverter implements ITypeConverter<Integer> {
    private final int min;
    private final int max;

    /** Creates a converter without an upper limit. */
    CountConverter() {
        this(0, Integer.MAX_VALUE);
    }

    private CountConverter(int min, int max) {
        this.min = min;
        this.max = max;
    }

    @Override
    public final Integer convert(String text) {
        try {
            int number = Integer.parseInt(text);
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException _) {
            // Reported below, like an out-of-range value.
        }
        throw new TypeConversionException("'%s' is not an integer %s"
                .formatted(text, max == Integer.MAX_VALUE ? "of at least " + min : "in " + min + ".." + max));
    }

    /** Parses a member weight. */
    public static final class Weight extends CountConverter {
        Weight() {
            super(0, TableMember.WEIGHT_MAX);
        }
    }

    /** Parses a connection limit; 0 means unset. */
    public static final class Connections extends CountConverter {
        Connections() {
            super(0, 10_000_000);
        }
    }

    /** Parses the number of members that a handshake may try. */
    static final class Attempts extends CountConverter {
        Attempts() {
            super(1, ConnectAttempts.MAX);
        }
    }

    /** Parses a member priority. */
    public static final class Priority extends CountConverter {
        Priority() {
            super(0, 1_000);
        }
    }

    /** Parses a port; 0 means unset. */
    public static final class Port extends CountConverter {
        Port() {
            super(0, 65_535);
        }
    }

    /** Parses a member count of at least 1. */
    public static final class Members extends CountConverter {
        Members() {
            super(1, 65_535);
        }
    }

    /** Parses a member count; 0 selects the default. */
    public static final class MembersOrDefault extends CountConverter {
        MembersOrDefault() {
            super(0, 65_535);
        }
    }

    /** Parses an audit record count; 0 selects the default. */
    public static final class Records extends CountConverter {
        Records() {
            super(0, 1_000);
        }
    }

    /** Parses the size of a page of connections. */
    public static final class PageSize extends CountConverter {
        PageSize() {
            super(1, 10_000);
        }
    }

    /** Parses a count of consecutive probes. */
    static final class Probes extends CountConverter {
        Probes() {
            super(1, 100);
        }
    }

    /** Parses a step count; 0 selects the default. */
    public static final class Steps extends CountConverter {
        Steps() {
            super(0, 100);
        }
    }

    /** Parses a validity period in days. */
    public static final class Days extends CountConverter {
        Days() {
            super(1, 36_500);
        }
    }

    /** Converts a VXLAN network identifier or GRE key. */
    public static final class TunnelKey extends CountConverter {
        TunnelKey() {
            super(1, Tunnel.KEY_MAX);
        }
    }

    /** Converts the MTU on the way of a tunnel. */
    public static final class TunnelMtu extends CountConverter {
        TunnelMtu() {
            super(Tunnel.MTU_MIN, Tunnel.MTU_MAX);
        }
    }
}
