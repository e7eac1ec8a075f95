package io.quorumlb.consensus.machine.edit;

import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.command.Rejections;
import io.quorumlb.consensus.machine.edit.ConfigValidator.ValidationError;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.monitor.ProbeAddress;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Traffic;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Validates that a pool's members, listeners and monitor can work in its forwarding mode. Each rule involves several
 * objects, and a change to any of them can break it, so every pool that a change affects is checked as a whole. The
 * cost is linear in the size of those pools.
 */
final class ForwardingChecks {
    private final ConfigTransaction transaction;
    private final Model next;
    private final Pool pool;
    private final List<Member> members;
    private final List<Listener> listeners;

    private ForwardingChecks(ConfigTransaction transaction, Model next, Pool pool) {
        this.transaction = transaction;
        this.next = next;
        this.pool = pool;
        this.members = next.presentMembersOf(pool.id());
        this.listeners = next.listenersReaching(pool.id());
    }

    static Optional<ValidationError> validate(ConfigTransaction transaction, Model next) {
        for (int id : affectedPools(transaction, next)) {
            transaction.checkpoint();
            Optional<ValidationError> error =
                    next.pools().find(id).flatMap(pool -> new ForwardingChecks(transaction, next, pool).check());
            if (error.isPresent()) {
                return error;
            }
        }
        return Optional.empty();
    }

    private static SortedSet<Integer> affectedPools(ConfigTransaction transaction, Model next) {
        ConfigTransaction.Touched touched = transaction.touched();
        SortedSet<Integer> pools = new TreeSet<>(touched.modes.keySet());
        pools.addAll(touched.pools.keySet());
        Stream.concat(touched.members.keySet().stream(), touched.macs.keySet().stream())
                .forEach(id -> next.members().find(id).ifPresent(member -> pools.add(member.poolId())));
        for (int id : touched.listeners.keySet()) {
            next.listeners().find(id).ifPresent(listener -> {
                pools.add(listener.poolId());
                next.fallbackOf(listener).ifPresent(fallback -> pools.add(fallback.id()));
            });
        }
        if (!next.segments().equals(transaction.before().model().segments())) {
            pools.addAll(next.pools().keySet());
        }
        return pools;
    }

    private Optional<ValidationError> check() {
        return checkMonitor()
                .or(() -> first(members, this::checkMember))
                .or(() -> first(listeners, this::checkFallback))
                .or(this::checkFormerTunnel)
                .or(() -> switch (pool.forwarding()) {
                    case NAT -> checkRepliesReturn();
                    case SOURCE_NAT -> first(listeners, this::checkProtocol);
                    case DIRECT -> checkPortsUntranslated();
                    case TUNNEL -> checkPortsUntranslated().or(this::checkProbeSources);
                });
    }

    private static <T> Optional<ValidationError> first(List<T> objects, Function<T, Optional<ValidationError>> check) {
        return objects.stream().flatMap(object -> check.apply(object).stream()).findFirst();
    }

    private Optional<ValidationError> checkMonitor() {
        return pool.monitor().address() == ProbeAddress.VIP
                        && !pool.forwarding().returnsDirectly()
                ? Optional.of(new ValidationError(
                        new ObjectRef(ObjectKind.POOL, pool.name()),
                        Rejections.invalid(
                                "pool.monitor.address",
                                "pool '%s' cannot probe the VIP with forwarding %s, because only members of a direct or tunnel pool have it: unset monitor.address"
                                        .formatted(
                                                pool.name(), pool.forwarding().label()))))
                : Optional.empty();
    }

    private Optional<ValidationError> checkMember(Member member) {
        IpAddress address = member.key().address();
        if (pool.forwarding() == Forwarding.TUNNEL && address.family() != IpFamily.IPV4) {
            return blame(member)
                    .reject(
                            "member '%s' has the IPv6 address %s, but tunnels run over IPv4: give its IPv4 address, which serves IPv6 VIPs too"
                                    .formatted(path(member), address));
        }
        // A member of a deleted segment is reported elsewhere.
        return next.segments()
                .find(member.segmentId())
                .flatMap(segment -> checkInRoutedSegment(member, segment)
                        .or(() ->
                                segment.contains(address) ? checkOnLink(member, segment) : checkRouted(member, segment))
                        .or(() -> checkSourceExists(member, segment)));
    }

    private Optional<ValidationError> checkOnLink(Member member, Segment segment) {
        IpAddress address = member.key().address();
        // Released versions accept a gateway as the member of a NAT pool, so replaying their log must too.
        Optional<ValidationError> source = segment.nodeWith(address)
                .filter(node -> pool.forwarding() != Forwarding.NAT
                        || !segment.gateways(node).contains(address))
                .flatMap(node -> blame(member)
                        .orSegment(segment, AddressChecks.fieldOf(segment, address))
                        .reject("address %s of member '%s' is also %s: each needs its own address"
                                .formatted(address, path(member), AddressChecks.describeSource(segment, node))));
        return source.or(() -> checkNode(member));
    }

    private Optional<ValidationError> checkNode(Member member) {
        return AddressChecks.nodeAt(transaction.before(), member.key().address())
                .flatMap(node -> NodeMemberRule.violation(transaction.before(), pool, member, node))
                .flatMap(message -> blame(member).reject(message));
    }

    private Optional<ValidationError> checkInRoutedSegment(Member member, Segment segment) {
        IpAddress address = member.key().address();
        if (!segment.routed()) {
            return Optional.empty();
        }
        String prefixField = "segment.prefix" + AddressChecks.suffix(address);
        if (!sendsFromGateway()) {
            return blame(member)
                    .reject(
                            "member '%s' is in routed segment '%s', but forwarding %s needs a link to the member: use forwarding source_nat, or tunnel if it must see the client's address"
                                    .formatted(
                                            path(member),
                                            segment.name(),
                                            pool.forwarding().label()));
        }
        if (segment.contains(address)) {
            return blame(member)
                    .orSegment(segment, prefixField)
                    .reject(
                            "address %s of member '%s' is inside routed segment '%s' (%s), whose prefix is only for gateway and source addresses: choose a prefix that no host uses"
                                    .formatted(address, path(member), segment.name(), segment.prefixes()));
        }
        if (!segment.hasRouter(address.family())) {
            return blame(member)
                    .orSegment(segment, prefixField)
                    .reject(
                            "member '%s' has the %s address %s, but routed segment '%s' has no prefix of that family: add one, with a gateway for each node"
                                    .formatted(path(member), address.family().label(), address, segment.name()));
        }
        return checkNode(member);
    }

    private Optional<ValidationError> checkRouted(Member member, Segment segment) {
        IpAddress address = member.key().address();
        String outside =
                "address %s is outside segment '%s' (%s)".formatted(address, segment.name(), segment.prefixes());
        Optional<Segment> other = next.segmentOf(address);
        if (other.isPresent()) {
            return blame(member)
                    .orSegment(other.get(), "segment.prefix" + AddressChecks.suffix(address))
                    .reject("%s and inside segment '%s': create member '%s' in that segment"
                            .formatted(outside, other.get().name(), path(member)));
        }
        if (!address.routable()) {
            return blame(member).reject(outside + " and not routable: give a unicast address");
        }
        if (!sendsFromGateway()) {
            return blame(member)
                    .reject(
                            "%s, but with forwarding %s member '%s' must be on the segment's link: only source_nat and tunnel reach members behind a router"
                                    .formatted(outside, pool.forwarding().label(), path(member)));
        }
        if (!segment.hasRouter(address.family())) {
            String field = "router" + AddressChecks.suffix(address);
            return blame(member)
                    .orSegment(segment, "segment." + field)
                    .reject("%s, and the segment has no %s router that leads to member '%s': set the segment's %s"
                            .formatted(outside, address.family().label(), path(member), field));
        }
        return member.staticMac()
                .map(mac -> new ValidationError(
                        new ObjectRef(ObjectKind.MEMBER, path(member)),
                        Rejections.invalid(
                                "member.static_mac",
                                "%s, so packets go to the router's MAC address instead of %s: remove the static MAC address"
                                        .formatted(outside, mac))));
    }

    private Optional<ValidationError> checkSourceExists(Member member, Segment segment) {
        IpAddress address = member.key().address();
        if (!sendsFromGateway() && !pool.probesVips()) {
            return Optional.empty();
        }
        return segment.network(address.family())
                .filter(network -> network.gateways().isEmpty())
                .flatMap(network -> blame(member)
                        .orSegment(segment, "segment.gateways")
                        .reject(
                                "with forwarding %s, %s to member '%s' come from a gateway address, but segment '%s' has none in %s: give each node one"
                                        .formatted(
                                                pool.forwarding().label(),
                                                sendsFromGateway() ? "connections" : "probes",
                                                path(member),
                                                segment.name(),
                                                network.prefix())));
    }

    /** Only a tunnel carries both address families. {@link AddressFamilyChecks} does not see a change of the mode. */
    private Optional<ValidationError> checkFormerTunnel() {
        boolean mixed = transaction.before().model().forwardingOf(pool.id()) == Forwarding.TUNNEL
                && pool.forwarding() != Forwarding.TUNNEL
                && Stream.concat(
                                        members.stream()
                                                .map(member -> member.key().address()),
                                        listeners.stream().map(Listener::vip))
                                .map(IpAddress::family)
                                .distinct()
                                .count()
                        > 1;
        return mixed
                ? new Blame()
                        .reject(
                                "pool '%s' has members or VIPs of both address families, which forwarding %s cannot serve: move its IPv6 listeners to another pool first"
                                        .formatted(
                                                pool.name(), pool.forwarding().label()))
                : Optional.empty();
    }

    private boolean sendsFromGateway() {
        return pool.forwarding() == Forwarding.SOURCE_NAT || pool.forwarding() == Forwarding.TUNNEL;
    }

    /** A probe inside the tunnel comes from a gateway address of the VIP's family. */
    private Optional<ValidationError> checkProbeSources() {
        List<Segment> ipv4Only = firstBy(Member::segmentId).keySet().stream()
                .flatMap(id -> next.segments().find(id).stream())
                .filter(segment -> segment.network(IpFamily.IPV6)
                        .filter(network -> !network.gateways().isEmpty())
                        .isEmpty())
                .toList();
        return listeners.stream()
                .filter(listener -> pool.probesVips() && listener.vip().family() == IpFamily.IPV6)
                .findFirst()
                .flatMap(listener -> first(
                        ipv4Only,
                        segment -> new Blame()
                                .orListener(listener, "listener.vip")
                                .orSegment(segment, "segment.gateways")
                                .reject(
                                        "pool '%s' probes VIP %s from an IPv6 gateway address, but segment '%s' has none: give each node one, or set monitor.address to member"
                                                .formatted(pool.name(), listener.vip(), segment.name()))));
    }

    private Optional<ValidationError> checkFallback(Listener listener) {
        Optional<Pool> own = next.pools().find(listener.poolId());
        return next.fallbackOf(listener)
                .filter(fallback -> own.isPresent()
                        && fallback.forwarding() != Forwarding.TUNNEL
                        && fallback.forwarding() != own.get().forwarding())
                .flatMap(fallback -> new Blame()
                        .orListener(listener, "listener.fallback_pool")
                        .orPool(fallback)
                        .orPool(own.orElseThrow())
                        .reject(
                                "listener '%s' has pool '%s' with forwarding %s and fallback pool '%s' with %s, but both need the same mode unless the fallback is a tunnel: change them in one manifest, or choose another when_empty policy"
                                        .formatted(
                                                listener.name(),
                                                own.orElseThrow().name(),
                                                own.orElseThrow().forwarding().label(),
                                                fallback.name(),
                                                fallback.forwarding().label())));
    }

    /** A member would reply directly to a client on its own link, and the client expects the VIP as the source. */
    private Optional<ValidationError> checkRepliesReturn() {
        SortedMap<Integer, Member> bySegment = firstBy(Member::segmentId);
        return first(
                listeners,
                listener -> next.segmentOf(listener.vip())
                        .flatMap(segment -> Optional.ofNullable(bySegment.get(segment.id()))
                                .flatMap(member -> blame(member)
                                        .orListener(listener, "listener.vip")
                                        .orSegment(segment, "segment.prefix")
                                        .reject(
                                                "VIP %s of listener '%s' and member '%s' are both in segment '%s', so with forwarding nat the member's replies would bypass the nodes: use forwarding source_nat or direct"
                                                        .formatted(
                                                                listener.vip(),
                                                                listener.name(),
                                                                path(member),
                                                                segment.name())))));
    }

    private Optional<ValidationError> checkProtocol(Listener listener) {
        return listener.traffic().transport().isPresent()
                ? Optional.empty()
                : new Blame()
                        .orListener(listener, "listener.protocol")
                        .reject(
                                "listener '%s' has protocol any, but pool '%s' has forwarding source_nat, which needs ports: use a TCP and a UDP listener with all ports, or forwarding direct"
                                        .formatted(listener.name(), pool.name()));
    }

    private Optional<ValidationError> checkPortsUntranslated() {
        SortedMap<Integer, Member> byPort = firstBy(member -> member.key().port());
        return first(listeners, listener -> {
            if (!(listener.traffic() instanceof Traffic.Ports(var _, var ports, var memberPort))
                    || ports.first() < ports.last()) {
                return Optional.empty();
            }
            int port = ports.first();
            if (memberPort.isPresent()) {
                // The member port of a listener that merely overflows here applies to its own pool.
                return memberPort.getAsInt() == port
                                || !next.forwardingOf(listener.poolId()).returnsDirectly()
                        ? Optional.empty()
                        : new Blame()
                                .orListener(listener, "listener.member_port")
                                .reject(
                                        "listener '%s' has port %d and member port %d, but pool '%s' has forwarding %s, which cannot change ports: use the same port, or forwarding source_nat"
                                                .formatted(
                                                        listener.name(),
                                                        port,
                                                        memberPort.getAsInt(),
                                                        pool.name(),
                                                        pool.forwarding().label()));
            }
            return byPort.values().stream()
                    .filter(member -> member.key().port() != port)
                    .findFirst()
                    .flatMap(member -> blame(member)
                            .orListener(listener, "listener.port")
                            .reject(
                                    ("listener '%s' has port %d and member '%s' has port %d, but forwarding %s cannot change ports:"
                                                    + " use forwarding source_nat, or let the members listen on port %d and set it as their port or as the listener's member_port")
                                            .formatted(
                                                    listener.name(),
                                                    port,
                                                    path(member),
                                                    member.key().port(),
                                                    pool.forwarding().label(),
                                                    port)));
        });
    }

    /** Returns one member for each value of a property, so that listeners are not compared with every member. */
    private SortedMap<Integer, Member> firstBy(Function<Member, Integer> property) {
        SortedMap<Integer, Member> found = new TreeMap<>();
        members.forEach(member -> found.putIfAbsent(property.apply(member), member));
        return found;
    }

    private String path(Member member) {
        return pool.name() + "/" + member.name();
    }

    private Blame blame(Member member) {
        return new Blame().orTouched(transaction.touched().members.get(member.id()), "member.address");
    }

    /**
     * Attributes a broken rule to the first of its objects that the transaction changed, and otherwise to the pool's
     * mode.
     */
    private final class Blame {
        private record Suspect(ObjectRef subject, String field) {}

        private final List<Suspect> suspects = new ArrayList<>();

        Blame orTouched(@Nullable ObjectRef subject, String field) {
            if (subject != null) {
                suspects.add(new Suspect(subject, field));
            }
            return this;
        }

        Blame orListener(Listener listener, String field) {
            return orTouched(transaction.touched().listeners.get(listener.id()), field);
        }

        Blame orPool(Pool other) {
            ConfigTransaction.Touched touched = transaction.touched();
            return orTouched(touched.modes.getOrDefault(other.id(), touched.pools.get(other.id())), "pool.forwarding");
        }

        Blame orSegment(Segment segment, String field) {
            return segment.equals(transaction.before().model().segments().get(segment.id()))
                    ? this
                    : orTouched(new ObjectRef(ObjectKind.SEGMENT, segment.name()), field);
        }

        Optional<ValidationError> reject(String message) {
            orTouched(new ObjectRef(ObjectKind.POOL, pool.name()), "pool.forwarding");
            Suspect first = suspects.getFirst();
            return Optional.of(new ValidationError(first.subject(), Rejections.invalid(first.field(), message)));
        }
    }
}
