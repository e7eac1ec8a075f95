package io.quorumlb.node.config;

import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.text.DurationSyntax;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Parsers for configuration values. Each throws an IllegalArgumentException that names the value and the limit. */
public final class ValueParsers {
    private static final int PORT_MAX = 65_535;
    static final int PREFIXES_MAX = 64;
    static final int INTERFACE_NAME_MAX = 15;
    /** Size of sun_path without the terminating zero. */
    static final int SOCKET_PATH_BYTES_MAX = 107;

    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9-]{0,62}");
    private static final Pattern INTERFACE = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_.-]*");
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,9}");

    private static final Pattern SEPARATOR = Pattern.compile("[\\s\\h,;]+");
    private static final Pattern HOST_NAME = Pattern.compile("[a-z0-9_](?:[a-z0-9_.-]{0,251}[a-z0-9])?");

    private ValueParsers() {}

    /** Parses a cluster or segment name. */
    public static String name(String text) {
        if (!NAME.matcher(text).matches()) {
            throw new IllegalArgumentException(
                    "'%s' is not a valid name: expected 1 to 63 of a-z, 0-9 and -, not starting with -"
                            .formatted(text));
        }
        return text;
    }

    /** Parses a bridge, port or interface name. */
    public static String link(String text) {
        if (text.length() > INTERFACE_NAME_MAX || !INTERFACE.matcher(text).matches()) {
            throw new IllegalArgumentException(
                    "'%s' is not an interface name: expected 1 to %d of A-Z, a-z, 0-9, _, . and -, starting with a letter or digit"
                            .formatted(text, INTERFACE_NAME_MAX));
        }
        return text;
    }

    /** Parses a unicast IPv4 address. */
    public static Ipv4Address hostAddress(String text) {
        Ipv4Address address = Ipv4Address.parse(text);
        int first = address.bits() >>> 24;
        if (first == 0 || first >= 224) {
            throw new IllegalArgumentException(
                    "'%s' is not a unicast address; use the address of an interface".formatted(text));
        }
        return address;
    }

    /** Parses a unicast IPv6 address, which may be link-local. */
    public static Ipv6Address hostAddress6(String text) {
        Ipv6Address address = Ipv6Address.parse(text);
        int first = (int) (address.high() >>> 56);
        if (first == 0 || first == 0xff) {
            throw new IllegalArgumentException(
                    "'%s' is not a unicast address; use the address of an interface".formatted(text));
        }
        return address;
    }

    /** Parses a TCP port. */
    static int port(String text) {
        return number(text, "a TCP port", 1, PORT_MAX);
    }

    /** Parses a whole number within limits that are not negative. The error says that the text is not of a kind. */
    static int number(String text, String kind, int min, int max) {
        int number = NUMBER.matcher(text).matches() ? Integer.parseInt(text) : -1;
        if (number < min || number > max) {
            throw new IllegalArgumentException("'%s' is not %s: expected %d..%d".formatted(text, kind, min, max));
        }
        return number;
    }

    /** Parses an absolute path. */
    public static Path path(String text) {
        if (!text.startsWith("/") || text.indexOf('\0') >= 0) {
            throw new IllegalArgumentException(
                    "'%s' is not an absolute path; start it with /".formatted(text.replace('\0', '?')));
        }
        return Path.of(text).normalize();
    }

    /** Parses the path of a unix socket. */
    static Path socketPath(String text) {
        int bytes = text.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > SOCKET_PATH_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "'%s' has %d bytes, but a socket path is limited to %d; use a shorter path"
                            .formatted(text, bytes, SOCKET_PATH_BYTES_MAX));
        }
        return path(text);
    }

    /** Parses the name of an enum constant, in any case. */
    static <E extends Enum<E>> E oneOf(Class<E> type, String text) {
        List<String> known = Arrays.stream(type.getEnumConstants())
                .map(constant -> constant.name().toLowerCase(Locale.ROOT))
                .toList();
        int index = known.indexOf(text.toLowerCase(Locale.ROOT).replace('-', '_'));
        if (index < 0) {
            throw new IllegalArgumentException("'%s' is not one of: %s".formatted(text, String.join(", ", known)));
        }
        return type.getEnumConstants()[index];
    }

    /** Parses a duration such as {@code 300ms} or {@code 2s} and checks its range. */
    static Duration duration(String text, Duration min, Duration max) {
        Duration duration = DurationSyntax.parse(text)
                .orElseThrow(() -> new IllegalArgumentException(
                        "'%s' is not a duration, for example 300ms or 2s".formatted(text)));
        if (duration.compareTo(min) < 0 || duration.compareTo(max) > 0) {
            throw new IllegalArgumentException(
                    "'%s' is outside %dms..%dms".formatted(text, min.toMillis(), max.toMillis()));
        }
        return duration;
    }

    /** Splits a list, which may end with a separator. An empty list has one empty entry, which is invalid. */
    private static String[] entries(String text) {
        return SEPARATOR.split(text.strip().replaceFirst("[,;]$", "").strip(), -1);
    }

    /** Parses a list of networks, separated by spaces or commas. */
    static List<IpPrefix> prefixes(String text) {
        String[] networks = entries(text);
        if (networks.length > PREFIXES_MAX) {
            throw new IllegalArgumentException(
                    "%d networks are too many: the limit is %d".formatted(networks.length, PREFIXES_MAX));
        }
        return Arrays.stream(networks).map(IpPrefix::parse).toList();
    }

    /** Parses a list of interface addresses, separated by spaces or commas. */
    public static SortedSet<InterfacePrefix> interfaceAddresses(String text) {
        SortedSet<InterfacePrefix> addresses = new TreeSet<>();
        for (String entry : entries(text)) {
            InterfacePrefix address = InterfacePrefix.parse(entry);
            if (!address.address().routable() || address.length() == 0) {
                throw new IllegalArgumentException(
                        "'%s' is not a host address with a prefix length, for example 10.20.0.11/24".formatted(entry));
            }
            addresses.add(address);
        }
        return addresses;
    }

    /** Parses a list of host names, separated by spaces or commas, and converts them to lower case. */
    static SortedSet<String> hostNames(String text) {
        SortedSet<String> names = new TreeSet<>();
        for (String name : entries(text.toLowerCase(Locale.ROOT))) {
            if (!HOST_NAME.matcher(name).matches()) {
                throw new IllegalArgumentException(
                        "'%s' is not a host name: expected for example 'lb1.example lb1'".formatted(name));
            }
            names.add(name);
        }
        return names;
    }
}
