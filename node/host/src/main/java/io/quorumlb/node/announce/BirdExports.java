package io.quorumlb.node.announce;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.core.forwarding.state.RouteExports;
import io.quorumlb.node.core.report.state.BgpSession;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads from BIRD which VIPs it exports to a router. Sessions are found by their type, so their names, number and
 * filters are the operator's choice.
 */
public final class BirdExports {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final int PROTOCOL_ROW = 1002;
    private static final int ROUTE_ROW = 1007;
    private static final String BGP = "BGP";

    /** An operator's own configuration may hand the routes to an interior protocol instead of BGP. */
    private static final Set<String> ROUTING_PROTOCOLS = Set.of(BGP, "OSPF", "RIP", "Babel");

    /** The output of {@code show route count}, one line per table. */
    private static final Pattern COUNT = Pattern.compile("(\\d{1,9}) of \\d+ routes .*");

    private static final Pattern DATE_OR_TIME = Pattern.compile("[-0-9:.]+");

    /** A row of {@code show protocols}. A BGP protocol is up exactly while its session is Established. */
    record Protocol(String name, String type, boolean up, String info) {}

    private final Path socket;
    private final List<BirdRoutes> families = new ArrayList<>();

    /** Creates a reader for BIRD's control socket and the route file of each address family, without connecting. */
    public BirdExports(Path socket, SortedMap<IpFamily, Path> includes) {
        this.socket = socket;
        includes.forEach((family, include) -> families.add(new BirdRoutes(family, new AtomicTextFile(include))));
    }

    /**
     * Returns the routes of the static protocols and those that are exported. Blocks for up to 2 s; changes nothing.
     */
    public RouteExports read() {
        try (BirdSession bird = BirdSession.open(socket, TIMEOUT)) {
            return read(bird);
        } catch (BirdException _) {
            // Nothing counts as announced. The announcer and doctor report why BIRD does not respond.
            return RouteExports.NONE;
        }
    }

    private RouteExports read(BirdSession bird) throws BirdException {
        List<Protocol> protocols = protocols(bird.protocols());
        SortedSet<IpAddress> offered = new TreeSet<>();
        SortedSet<IpAddress> exported = new TreeSet<>();
        boolean lastResort = false;
        boolean demotable = true;
        for (BirdRoutes family : families) {
            Optional<String> source = Stream.of(family.protocol(), family.spare())
                    .filter(name ->
                            protocols.stream().anyMatch(protocol -> protocol.up() && name.equals(protocol.name())))
                    .findFirst();
            if (source.isPresent()) {
                SortedSet<IpAddress> vips = BirdRoutes.routes(bird, source.get());
                offered.addAll(vips);
                exported.addAll(exported(bird, protocols, source.get(), vips));
                lastResort |= !vips.isEmpty() && source.get().equals(family.spare());
                demotable &= protocols.stream()
                        .anyMatch(protocol -> protocol.up() && protocol.name().equals(family.spare()));
            }
        }
        List<BgpSession> sessions = protocols.stream()
                .filter(protocol -> protocol.type().equals(BGP))
                .map(protocol -> new BgpSession(protocol.name(), protocol.up(), protocol.info()))
                .toList();
        return new RouteExports(offered, exported, lastResort, sessions, demotable && !offered.isEmpty());
    }

    static List<Protocol> protocols(BirdReply reply) {
        List<Protocol> protocols = new ArrayList<>();
        for (String row : reply.texts(PROTOCOL_ROW)) {
            // Name, type, table, state, since (a date, a time or both), info.
            String[] columns = row.strip().split("\\s+", -1);
            if (columns.length > 3) {
                String info = Stream.of(columns)
                        .skip(4)
                        .dropWhile(DATE_OR_TIME.asMatchPredicate())
                        .collect(Collectors.joining(" "));
                protocols.add(new Protocol(
                        columns[0], columns[1], columns[3].equals("up"), info.isEmpty() ? columns[3] : info));
            }
        }
        return protocols;
    }

    private static SortedSet<IpAddress> exported(
            BirdSession bird, List<Protocol> protocols, String source, SortedSet<IpAddress> vips) throws BirdException {
        SortedSet<IpAddress> exported = new TreeSet<>();
        for (Protocol protocol : protocols) {
            if (exported.size() < vips.size() && protocol.up() && ROUTING_PROTOCOLS.contains(protocol.type())) {
                // BIRD rejects the command if the session has just gone down: its reply then has no routes.
                String command = "show route exported '%s' where proto = \"%s\"".formatted(protocol.name(), source);
                // Counting keeps the usual replies, all or none, short with thousands of VIPs.
                int count = count(bird.send(command + " count"));
                if (count == vips.size()) {
                    return vips;
                }
                if (count > 0) {
                    exported.addAll(BirdRoutes.addresses(bird.send(command).texts(ROUTE_ROW)));
                }
            }
        }
        return exported;
    }

    static int count(BirdReply reply) {
        return reply.texts(ROUTE_ROW).stream()
                .map(row -> COUNT.matcher(row.strip()))
                .filter(Matcher::matches)
                .mapToInt(row -> Integer.parseInt(row.group(1)))
                .max()
                .orElse(0);
    }
}
