package io.quorumlb.node.announce;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * BIRD's static protocol for the VIPs of one address family: {@code vips} or {@code vips6}. The optional spare protocol
 * ({@code vips_spare}) is enabled and disabled with it. Only the watchdog disables the main protocol alone.
 *
 * @param family the address family
 * @param include the route file that BIRD's configuration includes in the protocol
 */
record BirdRoutes(IpFamily family, AtomicTextFile include) {
    private static final int PROTOCOL_ROW = 1002;
    private static final int STATIC_ROW = 1009;
    private static final int MESSAGE_ROW = 1006;
    private static final int STATE_COLUMN = 3;
    private static final Pattern HOST_ROUTE = Pattern.compile("([0-9.]+/32|[0-9a-f:.]+/128)(?!\\S)");
    private static final Pattern BLANKS = Pattern.compile("\\s+");
    private static final String UP = "up";
    private static final String DOWN = "down";
    /** The message with which the watchdog disables the protocol when the lease expires. */
    private static final String LEASE_EXPIRED_MESSAGE = "no controller confirmed the announcement";
    /** An included line that overrides the {@code disabled yes} above the include. */
    private static final String ENABLED_LINE = "disabled no;\n";

    /** The kind of a backup route. No packet follows these routes, and BIRD lists the kind but not the AS path. */
    private static final String BACKUP = "unreachable";

    /** Longer than the demoted route of another node, five routers away. */
    private static final String BACKUP_PATH = " bgp_path.prepend(NODE_AS);".repeat(8);

    /**
     * The routes of one address family.
     *
     * @param backups those of them with the long AS path
     */
    record Desired(SortedSet<IpAddress> addresses, SortedSet<IpAddress> backups) {
        static final Desired NONE = new Desired(new TreeSet<>(), new TreeSet<>());

        boolean isEmpty() {
            return addresses.isEmpty();
        }
    }

    Desired desired(SortedSet<IpAddress> addresses, SortedSet<IpAddress> backups) {
        return new Desired(ofFamily(addresses), ofFamily(backups));
    }

    String protocol() {
        return switch (family) {
            case IPV4 -> "vips";
            case IPV6 -> "vips6";
        };
    }

    String spare() {
        return protocol() + "_spare";
    }

    private int hostLength() {
        return switch (family) {
            case IPV4 -> 32;
            case IPV6 -> 128;
        };
    }

    /** Returns the VIPs of this address family. */
    SortedSet<IpAddress> ofFamily(SortedSet<IpAddress> vips) {
        return vips.stream().filter(vip -> vip.family() == family).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns true if BIRD holds exactly these routes, announced or not. */
    boolean holds(BirdSession bird, Desired routes) throws BirdException {
        var _ = requireState(bird);
        List<String> rows = bird.require("show static " + protocol()).texts(STATIC_ROW);
        return addresses(rows).equals(routes.addresses())
                && addresses(rows.stream().filter(row -> row.contains(BACKUP)).toList())
                        .equals(routes.backups());
    }

    /** Returns the VIPs in the configuration of a static protocol. */
    static SortedSet<IpAddress> routes(BirdSession bird, String protocol) throws BirdException {
        return addresses(bird.require("show static " + protocol).texts(STATIC_ROW));
    }

    /** Returns the addresses of the rows that begin with a host route. */
    static SortedSet<IpAddress> addresses(List<String> rows) throws BirdException {
        SortedSet<IpAddress> addresses = new TreeSet<>();
        for (String row : rows) {
            Matcher route = HOST_ROUTE.matcher(row.strip());
            if (route.lookingAt()) {
                try {
                    addresses.add(IpAddress.parse(
                            route.group().substring(0, route.group().indexOf('/'))));
                } catch (IllegalArgumentException e) {
                    throw new BirdException("BIRD lists the invalid route '%s'".formatted(route.group()), e);
                }
            }
        }
        return addresses;
    }

    /**
     * Writes the routes for the next {@code configure}. To keep a running protocol up, an extra line overrides its
     * {@code disabled yes}. {@link #writeRoutes} removes that line, so that a restarted BIRD waits for the controller.
     */
    void prepare(BirdSession bird, Desired routes) throws BirdException, IOException {
        boolean up = state(bird).filter(state -> !state.equals(DOWN)).isPresent();
        include.write(up ? ENABLED_LINE + text(routes) : text(routes));
    }

    /** Writes the routes without the override line. */
    void writeRoutes(Desired routes) throws IOException {
        include.ensure(text(routes));
    }

    void enable(BirdSession bird) throws BirdException {
        var _ = requireState(bird);
        enable(bird, protocol());
        enable(bird, spare());
    }

    private static void enable(BirdSession bird, String protocol) throws BirdException {
        if (state(bird, protocol).filter(state -> !state.equals(UP)).isEmpty()) {
            return;
        }
        bird.require("enable " + protocol);
        Optional<String> state = state(bird, protocol);
        if (!state.equals(Optional.of(UP))) {
            throw new BirdException(
                    "BIRD's protocol %s is still '%s' after 'enable'".formatted(protocol, state.orElse("unknown")));
        }
    }

    /** Withdraws the routes. The spare is disabled first, so that it does not announce them briefly. */
    void disable(BirdSession bird) throws BirdException {
        var _ = requireState(bird);
        disable(bird, spare());
        disable(bird, protocol());
    }

    private static void disable(BirdSession bird, String protocol) throws BirdException {
        if (state(bird, protocol).filter(state -> !state.equals(DOWN)).isEmpty()) {
            return;
        }
        bird.require("disable " + protocol);
        // On a busy host the protocol is briefly in "flush" or "stop"; its routes are already withdrawn then.
        if (state(bird, protocol).equals(Optional.of(UP))) {
            throw new BirdException("BIRD's protocol %s is still '%s' after 'disable'".formatted(protocol, UP));
        }
    }

    /** Returns the state column of {@code show protocols}: up, down, start or stop; empty without such a protocol. */
    Optional<String> state(BirdSession bird) throws BirdException {
        return state(bird, protocol());
    }

    private static Optional<String> state(BirdSession bird, String protocol) throws BirdException {
        for (String row : bird.protocols().texts(PROTOCOL_ROW)) {
            if (!row.contains(protocol)) {
                continue;
            }
            String[] columns = BLANKS.split(row.strip(), -1);
            if (columns.length > STATE_COLUMN && columns[0].equals(protocol)) {
                return Optional.of(columns[STATE_COLUMN]);
            }
        }
        return Optional.empty();
    }

    boolean up(BirdSession bird) throws BirdException {
        return state(bird).filter(UP::equals).isPresent();
    }

    /** Returns true if the watchdog disabled the protocol because the lease expired. */
    boolean leaseExpired(BirdSession bird) throws BirdException {
        return state(bird).filter(DOWN::equals).isPresent()
                && bird.send("show protocols all " + protocol()).texts(MESSAGE_ROW).stream()
                        .map(String::strip)
                        .anyMatch(row -> row.startsWith("Message:") && row.endsWith(LEASE_EXPIRED_MESSAGE));
    }

    private String requireState(BirdSession bird) throws BirdException {
        return state(bird)
                .orElseThrow(() -> new BirdException("BIRD has no protocol '%s': its configuration must have '%s'"
                        .formatted(protocol(), declaration())));
    }

    /** Returns the protocol's declaration in BIRD's configuration. */
    String declaration() {
        return "protocol static " + protocol();
    }

    private String text(Desired routes) {
        return routes.addresses().stream()
                .map(address -> routes.backups().contains(address)
                        ? "route %s %s {%s };\n".formatted(prefix(address), BACKUP, BACKUP_PATH)
                        : "route %s blackhole;\n".formatted(prefix(address)))
                .collect(Collectors.joining());
    }

    private String prefix(IpAddress vip) {
        return vip + "/" + hostLength();
    }
}
