package io.quorumlb.storm.check;

import static io.quorumlb.storm.check.Span.SECOND;

import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.BalanceMethod;
import io.quorumlb.proto.v1.ClusterEvent;
import io.quorumlb.proto.v1.EmptyPolicy;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.GenerationEvent;
import io.quorumlb.proto.v1.HeldAs;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.LoadBalancer;
import io.quorumlb.proto.v1.LoadBalancerState;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.ObjectKind;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Segment;
import io.quorumlb.storm.check.Revisions.Revision;
import io.quorumlb.storm.history.Connection;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One listener over the whole run: its configurations, and the connections of its clients. */
final class Service {
    final String name;

    /** Those of nearby clients, in the order of their start. */
    final List<Connection> connections;

    /** Their times show little about the cluster, so only their outcomes are checked. */
    final List<Connection> distantConnections;

    /** The pools that the listener ever used. */
    final Set<String> pools = new TreeSet<>();

    private final Run run;
    private final List<Version> versions = new ArrayList<>();
    private final Map<Long, List<Version>> bySlice = new HashMap<>();

    /**
     * The parts of a configuration that concern the listener.
     *
     * @param pools its pool, then its fallback pool
     * @param accepting by pool, the hosts of the members that are enabled, have a weight and are not held down
     * @param heldUp the hosts of the members that an operator holds up
     * @param present the hosts of the members that exist and are not held down
     */
    record Settings(
            Optional<Listener> listener,
            boolean disabled,
            List<Pool> pools,
            Map<String, Set<String>> accepting,
            Set<String> heldUp,
            Set<String> present) {
        boolean isServed() {
            return listener.isPresent() && !disabled;
        }

        boolean accepts(String host) {
            return accepting.values().stream().anyMatch(hosts -> hosts.contains(host));
        }

        boolean hasMode(Forwarding mode) {
            return pools.stream().anyMatch(pool -> mode(pool) == mode);
        }

        boolean failsOpen() {
            return listener.filter(it -> it.getWhenEmpty() == EmptyPolicy.EMPTY_POLICY_FAIL_OPEN)
                    .isPresent();
        }
    }

    /** Settings, and the times at which some switch may have forwarded by them. */
    private record Version(Settings settings, List<Span> effective) {}

    Service(String name, Run run) {
        this.name = name;
        this.run = run;
        connections = run.connections.stream()
                .filter(connection ->
                        connection.listener().equals(name) && connection.pattern() != Connection.Pattern.DISTANT)
                .toList();
        distantConnections = run.connections.stream()
                .filter(connection ->
                        connection.listener().equals(name) && connection.pattern() == Connection.Pattern.DISTANT)
                .toList();
        Optional<Settings> current = Optional.empty();
        long since = -Span.NEVER;
        for (Revision revision : run.revisions.known()) {
            Settings next = settings(revision.configuration());
            next.pools().forEach(pool -> pools.add(pool.getName()));
            if (current.isPresent() && !current.get().equals(next)) {
                long reaction =
                        next.pools().stream().mapToLong(Bounds::rise).max().orElse(Bounds.INSTALL);
                versions.add(new Version(
                        current.get(),
                        Span.union(Stream.concat(
                                Stream.of(new Span(since, revision.time().to())),
                                run.nodes.lag(revision.time(), reaction, run.nodes.verdictStalls()).stream()))));
                since = revision.time().from();
            }
            current = Optional.of(next);
        }
        if (current.isPresent()) {
            versions.add(new Version(current.get(), List.of(new Span(since, Span.NEVER))));
        }
    }

    static Forwarding mode(Pool pool) {
        return pool.getForwarding() == Forwarding.FORWARDING_UNSPECIFIED
                ? Forwarding.FORWARDING_NAT
                : pool.getForwarding();
    }

    /** Returns true if the leader changes a pool's table by its open connections. */
    static boolean adjustsLoad(Pool pool) {
        return pool.getBalance() == BalanceMethod.BALANCE_METHOD_LEAST_CONNECTIONS;
    }

    /** Returns true if a pool of the listener matched at some time. */
    boolean ever(Predicate<Pool> matches) {
        return versions.stream()
                .flatMap(version -> version.settings().pools().stream())
                .anyMatch(matches);
    }

    /** Returns the connections of all listeners of the listener's pools, in the order of their start. */
    List<Connection> poolConnections() {
        return run.listeners.stream()
                .map(Causes::service)
                .filter(other -> other.pools.equals(pools))
                .flatMap(other -> other.connections.stream())
                .sorted(Comparator.comparingLong(Connection::at))
                .toList();
    }

    /** Returns the times at which the members that accept new connections, by pool, changed in a matching way. */
    List<Span> memberChanges(BiPredicate<Map<String, Set<String>>, Map<String, Set<String>>> matches) {
        List<Span> changes = new ArrayList<>();
        run.revisions.forEachChange((before, after) -> {
            Map<String, Set<String>> old = settings(before.configuration()).accepting();
            Map<String, Set<String>> now = settings(after.configuration()).accepting();
            if (!old.equals(now) && matches.test(old, now)) {
                changes.add(after.time());
            }
        });
        return changes;
    }

    /** Returns true if a host was a member, and not held down, at some point in a time. */
    boolean has(String host, Span time) {
        return during(time).stream().anyMatch(settings -> settings.present().contains(host));
    }

    /** Returns true if the clients tried to open as many connections as the rate limit in the second up to a time. */
    boolean mayExceedRate(Span time) {
        Span second = time.widen(SECOND, 0);
        return during(time).stream()
                .flatMap(settings -> settings.listener().stream())
                .mapToInt(Listener::getMaxNewConnectionsPerSecond)
                .anyMatch(limit -> limit > 0
                        && connections.stream()
                                        .filter(it -> second.overlaps(new Span(
                                                it.at(), it.established().orElse(it.end()))))
                                        .count()
                                >= limit);
    }

    Optional<Listener> listener(Configuration configuration) {
        return configuration
                .get(new ObjectKey(ObjectKind.OBJECT_KIND_LISTENER, name))
                .map(object -> ((Listener) object)
                        .toBuilder().clearLabels().clearRevision().clearId().build());
    }

    Settings settings(Configuration configuration) {
        Optional<Listener> listener = listener(configuration);
        List<Pool> used = listener.stream()
                .flatMap(it -> Stream.of(it.getPool(), it.getFallbackPool()))
                .flatMap(pool -> configuration.pool(pool).stream())
                .map(pool -> pool.toBuilder().clearLabels().clearRevision().build())
                .toList();
        Map<String, Set<String>> accepting = new TreeMap<>();
        Set<String> heldUp = new TreeSet<>();
        Set<String> present = new TreeSet<>();
        for (Pool pool : used) {
            List<Member> members = configuration.members(pool);
            accepting.put(
                    pool.getName(),
                    members.stream()
                            .filter(member -> accepts(configuration, member))
                            .map(this::host)
                            .collect(Collectors.toSet()));
            members.stream()
                    .filter(member -> configuration.hold(member) == HeldAs.HELD_AS_UP)
                    .map(this::host)
                    .forEach(heldUp::add);
            members.stream()
                    .filter(member -> configuration.hold(member) != HeldAs.HELD_AS_DOWN)
                    .map(this::host)
                    .forEach(present::add);
        }
        boolean disabled = listener.flatMap(it ->
                        configuration.get(new ObjectKey(ObjectKind.OBJECT_KIND_LOAD_BALANCER, it.getLoadBalancer())))
                .filter(owner -> ((LoadBalancer) owner).getState() == LoadBalancerState.LOAD_BALANCER_STATE_DISABLED)
                .isPresent();
        return new Settings(listener, disabled, used, accepting, heldUp, present);
    }

    static boolean accepts(Configuration configuration, Member member) {
        return member.getAdmin() == AdminState.ADMIN_STATE_ENABLED
                && member.getWeight() > 0
                && (!member.hasCeiling() || member.getCeiling() > 0)
                && configuration.hold(member) != HeldAs.HELD_AS_DOWN;
    }

    /** Returns the name of a member's host, or its address if the lab has no such host. */
    String host(Member member) {
        return run.history.start().hosts().getOrDefault(address(member), address(member));
    }

    private static String address(Member member) {
        return member.getAddress()
                .substring(0, Math.max(0, member.getAddress().lastIndexOf(':')))
                .replace("[", "")
                .replace("]", "");
    }

    boolean exists(String host) {
        return run.history.start().hosts().containsValue(host);
    }

    /** Returns the settings by which some switch may have forwarded during a time. */
    List<Settings> during(Span time) {
        // Many connections fail in the same second, and a run has thousands of versions.
        long second = Math.floorDiv(time.from(), SECOND);
        Span slice = new Span(second * SECOND, (second + 1) * SECOND);
        List<Version> candidates = slice.contains(time.to())
                ? bySlice.computeIfAbsent(second, _ -> overlapping(versions, slice))
                : versions;
        return overlapping(candidates, time).stream().map(Version::settings).toList();
    }

    private static List<Version> overlapping(List<Version> versions, Span time) {
        return versions.stream()
                .filter(version -> time.overlapsAny(version.effective()))
                .toList();
    }

    Stream<Pool> poolsDuring(Span time) {
        return during(time).stream().flatMap(settings -> settings.pools().stream());
    }

    /** Returns the longest time that the listener's pools allowed for a reaction during a time. */
    long longest(Span time, ToLongFunction<Pool> bound) {
        return poolsDuring(time).mapToLong(bound).max().orElse(0);
    }

    /** Returns the times at which a change of the listener itself, or of its mode, was committed. */
    List<Span> listenerChanges() {
        List<Span> changes = new ArrayList<>();
        run.revisions.forEachChange((before, after) -> {
            Settings old = settings(before.configuration());
            Settings now = settings(after.configuration());
            if (!old.listener().equals(now.listener())
                    || Arrays.stream(Forwarding.values()).anyMatch(mode -> old.hasMode(mode) != now.hasMode(mode))) {
                changes.add(after.time());
            }
        });
        return changes;
    }

    /** Returns the times at which the listener's slots may have moved. */
    List<Span> slotChanges() {
        return Stream.concat(generations(_ -> true).stream(), run.log.timesOf(ClusterEvent::hasSlotFunction).stream())
                .toList();
    }

    /** Returns true if the nodes reach a host through a router. */
    boolean isRouted(String host) {
        return run.revisions.known().stream()
                .limit(1)
                .map(Revision::configuration)
                .anyMatch(configuration -> configuration
                        .all(Member.class)
                        .filter(member ->
                                pools.contains(member.getPool()) && host(member).equals(host))
                        .anyMatch(member -> configuration
                                .all(Segment.class)
                                .filter(segment -> segment.getName().equals(member.getSegment()))
                                .anyMatch(segment -> Stream.of(segment.getPrefix(), segment.getPrefix6())
                                        .noneMatch(prefix -> !prefix.isEmpty() && contains(prefix, address(member))))));
    }

    private static boolean contains(String prefix, String address) {
        String[] parts = prefix.split("/", 2);
        byte[] network = InetAddress.ofLiteral(parts[0]).getAddress();
        byte[] host = InetAddress.ofLiteral(address).getAddress();
        int hostBits = 8 * network.length - Integer.parseInt(parts[1]);
        return network.length == host.length
                && new BigInteger(1, network).xor(new BigInteger(1, host)).bitLength() <= hostBits;
    }

    /** Returns the times at which the listener's pools got a matching generation. */
    List<Span> generations(Predicate<GenerationEvent> matches) {
        return run.log.timesOf(event -> event.hasGeneration()
                && pools.contains(event.getGeneration().getPool())
                && matches.test(event.getGeneration()));
    }
}
