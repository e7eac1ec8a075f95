package io.quorumlb.linux.network;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.linux.netlink.NetlinkBatch;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the kernel's routes from /proc and adds routes through netlink. */
public final class Routes {
    private static final int RTM_NEWROUTE = 24;
    private static final int RT_TABLE_MAIN = 254;
    private static final int RTPROT_BOOT = 3;
    private static final int RTN_UNICAST = 1;
    private static final int RTA_DST = 1;
    private static final int RTA_OIF = 4;
    private static final int RTA_GATEWAY = 5;
    private static final int RTA_PRIORITY = 6;
    private static final int IPV4_COLUMNS = 8;
    private static final int IPV6_COLUMNS = 10;
    /** Flags of reject routes and local routes. */
    private static final long RTF_REJECT_LOCAL = 0x8000_0200L;

    private static final int ROW_BYTES_MAX = 160;
    private static final Path IPV4_TABLE = Path.of("/proc/net/route");
    private static final Path IPV6_TABLE = Path.of("/proc/net/ipv6_route");
    private static final Pattern BLANKS = Pattern.compile("\\s+");

    private Routes() {}

    /** Returns the routes of both address families. */
    public static List<Route> read() throws IOException {
        return parse(content(IPV4_TABLE, Integer.MAX_VALUE), content(IPV6_TABLE, Integer.MAX_VALUE));
    }

    /** Returns the routes of both address families; empty for a table too large to read, which has more than {@code max} rows. */
    public static Optional<List<Route>> readAtMost(int max) throws IOException {
        int bytesMax = (max + 1) * ROW_BYTES_MAX;
        byte[] ipv4 = content(IPV4_TABLE, bytesMax);
        byte[] ipv6 = content(IPV6_TABLE, bytesMax);
        return ipv4.length == bytesMax || ipv6.length == bytesMax ? Optional.empty() : Optional.of(parse(ipv4, ipv6));
    }

    private static List<Route> parse(byte[] ipv4, byte[] ipv6) {
        return Stream.concat(parse(ipv4, Routes::ipv4).stream(), parse(ipv6, Routes::ipv6).stream())
                .toList();
    }

    private static byte[] content(Path file, int bytesMax) throws IOException {
        if (!Files.exists(file)) {
            return new byte[0];
        }
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(bytesMax);
        }
    }

    /** Parses a table with {@link #ipv4} or {@link #ipv6}, and skips the rows that are not a {@link Route}. */
    static List<Route> parse(byte[] table, Function<String[], Optional<Route>> format) {
        List<Route> found = new ArrayList<>();
        for (String row : new String(table, StandardCharsets.UTF_8).lines().toList()) {
            try {
                format.apply(BLANKS.split(row.strip(), -1))
                        // The file for IPv6 lists every table, also those of the VIPs.
                        .filter(route -> route.metric() != InterfaceAddresses.OWN_METRIC)
                        .ifPresent(found::add);
            } catch (IllegalArgumentException _) {
                // Linux allows IPv4-mapped destinations and gateways. Such a route must not hide all others.
            }
        }
        return found;
    }

    /**
     * Parses the columns interface, destination, gateway, flags, two counters, metric and mask. Addresses are in host
     * byte order.
     */
    static Optional<Route> ipv4(String[] columns) {
        if (columns.length < IPV4_COLUMNS || columns[1].length() != 8) {
            return Optional.empty();
        }
        IpAddress gateway = IpAddress.ofBytes(reversed(columns[2]));
        int mask = HexFormat.fromHexDigits(columns[7]);
        return Optional.of(new Route(
                columns[0],
                new InterfacePrefix(IpAddress.ofBytes(reversed(columns[1])), Integer.bitCount(mask)),
                columns[2].equals("00000000") ? Optional.empty() : Optional.of(gateway),
                Integer.parseUnsignedInt(columns[6])));
    }

    private static byte[] reversed(String hex) {
        int number = Integer.reverseBytes(HexFormat.fromHexDigits(hex));
        return new byte[] {(byte) (number >>> 24), (byte) (number >>> 16), (byte) (number >>> 8), (byte) number};
    }

    /**
     * Parses the columns destination, its length, source, its length, gateway, metric, two counters, flags and
     * interface.
     */
    static Optional<Route> ipv6(String[] columns) {
        if (columns.length < IPV6_COLUMNS || (HexFormat.fromHexDigitsToLong(columns[8]) & RTF_REJECT_LOCAL) != 0) {
            return Optional.empty();
        }
        boolean direct = columns[4].chars().allMatch(digit -> digit == '0');
        return Optional.of(new Route(
                columns[9],
                new InterfacePrefix(
                        IpAddress.ofBytes(HexFormat.of().parseHex(columns[0])), HexFormat.fromHexDigits(columns[1])),
                direct
                        ? Optional.empty()
                        : Optional.of(IpAddress.ofBytes(HexFormat.of().parseHex(columns[4]))),
                HexFormat.fromHexDigits(columns[5])));
    }

    /**
     * Adds or replaces a route that has a gateway.
     *
     * @throws LinuxException if there is no such interface, or the kernel rejects the request, for example because the
     *     gateway is unreachable
     */
    public static void add(Route route) throws LinuxException {
        IpAddress gateway = route.gateway().orElseThrow();
        NetlinkBatch batch = new NetlinkBatch()
                .message(RTM_NEWROUTE, NetlinkBatch.NLM_F_ACK | NetlinkBatch.NLM_F_CREATE | NetlinkBatch.NLM_F_REPLACE)
                .bytes(Netlink.family(gateway), route.destination().length(), 0, 0)
                .bytes(RT_TABLE_MAIN, RTPROT_BOOT, 0, RTN_UNICAST)
                .number(0);
        if (route.destination().length() > 0) {
            batch.attribute(RTA_DST, route.destination().address().bytes());
        }
        batch.attribute(RTA_GATEWAY, gateway.bytes())
                .attribute(RTA_OIF, NetworkInterfaces.index(route.interfaceName()))
                .attribute(RTA_PRIORITY, route.metric())
                .execute("adding route %s on %s".formatted(route.text(), route.interfaceName()));
    }
}
