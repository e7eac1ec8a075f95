package io.quorumlb.node.config;

import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.PeerTls;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.access.AccessSettings;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.install.PortType;
import io.quorumlb.text.BooleanText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * The type of a node.yaml field.
 *
 * @param name a short name, for the reference
 * @param limits the accepted values, for the reference
 * @param parser throws an IllegalArgumentException that names the value and the limit
 * @param list true if the value may also be written as a YAML list
 */
record ValueType<T>(String name, String limits, Function<String, T> parser, boolean list) {
    private static final String NAME_LIMITS = "1 to 63 of a-z, 0-9 and -, not starting with -";
    private static final Duration ELECTION_MIN = Duration.ofMillis(100);
    private static final Duration ELECTION_MAX = Duration.ofSeconds(30);

    static final ValueType<NodeId> NODE_ID = of("name", NAME_LIMITS, NodeId::new);
    static final ValueType<String> NAME = of("name", NAME_LIMITS, ValueParsers::name);
    static final ValueType<String> INTERFACE = of(
            "interface name",
            "1 to %d of A-Z, a-z, 0-9, _, . and -, starting with a letter or digit"
                    .formatted(ValueParsers.INTERFACE_NAME_MAX),
            ValueParsers::link);
    static final ValueType<Ipv4Address> IPV4 = of("IPv4 address", "unicast", ValueParsers::hostAddress);
    static final ValueType<Ipv6Address> IPV6 =
            of("IPv6 address", "unicast, may be link-local", ValueParsers::hostAddress6);
    static final ValueType<MacAddress> MAC = of("MAC address", "unicast, not zero", MacAddress::parseUnicast);
    static final ValueType<Integer> PORT = of("TCP port", "1..65535", ValueParsers::port);
    static final ValueType<Boolean> BOOLEAN = of(
            "boolean",
            "`true`, `false`",
            text -> BooleanText.parse(text)
                    .orElseThrow(() ->
                            new IllegalArgumentException("'%s' is invalid: expected true or false".formatted(text))));
    static final ValueType<Path> PATH = of("path", "absolute", ValueParsers::path);
    static final ValueType<Path> SOCKET = of(
            "path",
            "absolute, at most %d bytes".formatted(ValueParsers.SOCKET_PATH_BYTES_MAX),
            ValueParsers::socketPath);
    static final ValueType<Optional<Path>> SOCKET_OR_OFF = of(
            "path",
            SOCKET.limits() + "; or `off`",
            text -> BooleanText.parse(text).equals(Optional.of(false))
                    ? Optional.empty()
                    : Optional.of(ValueParsers.socketPath(text)));
    static final ValueType<Optional<Path>> FILE_OR_JOURNAL =
            of("path", "absolute; or `journal`", ValueType::fileOrJournal);
    static final ValueType<Duration> ELECTION_TIMEOUT = of(
            "duration",
            "%dms..%ds, in `ms` or `s`".formatted(ELECTION_MIN.toMillis(), ELECTION_MAX.toSeconds()),
            text -> ValueParsers.duration(text, ELECTION_MIN, ELECTION_MAX));
    static final ValueType<ConntrackZones> ZONES =
            of("range", "FIRST-LAST, at least 100 zones within 1-65535", ConntrackZones.Range::parse);
    static final ValueType<DatapathType> DATAPATH_TYPE = oneOf(DatapathType.class);
    static final ValueType<PortType> PORT_TYPE = oneOf(PortType.class);
    static final ValueType<PeerTls> PEER_TLS = of("keyword", "`accept`, `speak`, `require`", ValueType::peerTls);
    static final ValueType<PeerTls> PLAINTEXT = of("keyword", "`plaintext`", ValueType::plaintext);
    static final ValueType<AccessSettings> OPEN = of("keyword", "`open`", ValueType::open);
    static final ValueType<SortedSet<InterfacePrefix>> ADDRESSES = new ValueType<>(
            "list of ADDRESS/LENGTH", "IPv4 or IPv6, not link-local", ValueParsers::interfaceAddresses, true);
    static final ValueType<SortedSet<String>> HOST_NAMES =
            new ValueType<>("list of host names", "case-insensitive", ValueParsers::hostNames, true);
    static final ValueType<List<IpPrefix>> PREFIXES = new ValueType<>(
            "list of networks", "at most %d".formatted(ValueParsers.PREFIXES_MAX), ValueParsers::prefixes, true);

    private static <T> ValueType<T> of(String name, String limits, Function<String, T> parser) {
        return new ValueType<>(name, limits, parser, false);
    }

    private static <E extends Enum<E>> ValueType<E> oneOf(Class<E> type) {
        String keywords = Arrays.stream(type.getEnumConstants())
                .map(constant -> "`" + constant.name().toLowerCase(Locale.ROOT) + "`")
                .collect(Collectors.joining(", "));
        return of("keyword", keywords, text -> ValueParsers.oneOf(type, text));
    }

    static ValueType<Integer> number(int min, int max) {
        return of("number", min + ".." + max, text -> ValueParsers.number(text, "valid", min, max));
    }

    private static Optional<Path> fileOrJournal(String text) {
        if (text.equalsIgnoreCase("journal")) {
            return Optional.empty();
        }
        if (!text.startsWith("/") || text.endsWith("/")) {
            throw new IllegalArgumentException(
                    "'%s' is invalid: expected the absolute path of a file, or 'journal'".formatted(text));
        }
        return Optional.of(ValueParsers.path(text));
    }

    private static PeerTls peerTls(String text) {
        PeerTls tls = ValueParsers.oneOf(PeerTls.class, text);
        if (tls == PeerTls.OFF) {
            throw new IllegalArgumentException(
                    "'off' is not allowed; to disable TLS between nodes, replace the section with 'peers: plaintext'");
        }
        return tls;
    }

    private static PeerTls plaintext(String text) {
        if (!text.equalsIgnoreCase("plaintext")) {
            throw new IllegalArgumentException(
                    "'%s' is invalid: expected 'plaintext' or a section with certificate, key and ca".formatted(text));
        }
        return PeerTls.OFF;
    }

    private static AccessSettings open(String text) {
        if (!text.equalsIgnoreCase("open")) {
            throw new IllegalArgumentException(
                    "'%s' is invalid: expected 'open' or a section with certificate, key and clientCa".formatted(text));
        }
        return new AccessSettings.Open();
    }

    /**
     * Parses a YAML node.
     *
     * @throws IllegalArgumentException if the value is invalid
     */
    T parse(JsonNode node) {
        if (list && node.isArray()) {
            return parser.apply(node.valueStream()
                    .map(entry -> entry.isValueNode() ? entry.asString() : entry.toString())
                    .collect(Collectors.joining(" ")));
        }
        if (!node.isValueNode()) {
            throw new IllegalArgumentException("must be a single value, but is " + YamlSection.describe(node));
        }
        return parser.apply(node.asString());
    }
}
