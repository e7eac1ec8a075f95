package io.quorumlb.storm.check;

import static io.quorumlb.storm.check.Span.SECOND;

import io.quorumlb.proto.v1.ChangeKind;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.Gateway;
import io.quorumlb.proto.v1.GenerationCause;
import io.quorumlb.proto.v1.HeldAs;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.OnFailure;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Segment;
import io.quorumlb.storm.check.Finding.Step;
import io.quorumlb.storm.check.MemberFaults.Fault;
import io.quorumlb.storm.check.NodeFaults.Impairment;
import io.quorumlb.storm.check.NodeFaults.SecondFailure;
import io.quorumlb.storm.check.Revisions.Revision;
import io.quorumlb.storm.history.Connection;
import io.quorumlb.storm.history.Connection.Transport;
import io.quorumlb.storm.history.Disruption.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The documented reasons for which one listener's established connections may break: docs/concepts/connections.md, and
 * its exceptions in docs/limitations.md#connections and docs/reference/connection-races.md.
 */
final class BreakCauses {
    /** Failed probes may still contribute to a verdict for so long after a fault, and to one on the host. */
    private static final long EVIDENCE = 6 * SECOND;

    private static final Set<Integer> SINGLE_EXCHANGE_PORTS = Set.of(53, 123);

    private static final Set<Kind> KILLS = EnumSet.of(Kind.KILL_MEMBER, Kind.FLAP_MEMBER);

    /** The member's kernel still responds, so its host stays reachable. */
    private static final Set<Kind> HOST_RESPONDS =
            EnumSet.of(Kind.KILL_MEMBER, Kind.FLAP_MEMBER, Kind.PAUSE_MEMBER, Kind.HANG_MEMBER, Kind.LIMIT_MEMBER);

    /** The faults that keep a controller from copying its switch's source NAT connections in time. */
    private static final Set<Kind> NO_COPIES = EnumSet.of(
            Kind.KILL_CONTROLLER,
            Kind.FILL_DISK,
            Kind.CLOCK_STEP,
            Kind.PARTITION_CONTROL,
            Kind.CUT_GOSSIP,
            Kind.SLOW_NODE_LINK);

    private final Run run;
    private final Service service;
    private final MemberFaults members;
    private final TrafficPaths paths;
    private final List<Span> generations;
    private final List<Span> verdicts;
    private final List<Span> listenerChanges;
    private final Map<String, List<Span>> creations = new HashMap<>();
    private final List<Exemption> exemptions = new ArrayList<>();

    /** A cause, and a further condition on the connections that it may break. */
    private record Exemption(Cause cause, Predicate<Connection> applies) {}

    BreakCauses(Service service, MemberFaults members, TrafficPaths paths, Primaries primaries, Run run) {
        this.run = run;
        this.service = service;
        this.members = members;
        this.paths = paths;
        generations = service.slotChanges();
        verdicts = service.generations(
                generation -> generation.getCause() != GenerationCause.GENERATION_CAUSE_CONFIGURATION);
        listenerChanges = service.listenerChanges();
        members.all().forEach(this::addMemberFault);
        primaries.breaks().forEach(cause -> exemptions.add(new Exemption(cause, _ -> true)));
        members.falseVerdicts()
                .forEach(blind ->
                        addVerdicts(blind, "", new Step(blind.from(), "no node reaches the members"), _ -> true));
        run.nodes.all().forEach(this::addNodeFault);
        Map<String, String> formerPools = new HashMap<>();
        run.revisions.forEachChange((before, after) -> {
            addListenerChange(before.configuration(), after);
            service.pools.forEach(pool -> before.configuration()
                    .pool(pool)
                    .ifPresent(old -> addPoolChange(old, before.configuration(), after, formerPools)));
            addTakenAddresses(before.configuration(), after, formerPools);
        });
    }

    private void add(String name, List<Span> spans, String host, Step origin, Predicate<Connection> applies) {
        spans.forEach(span -> exemptions.add(new Exemption(new Cause(name, span, host, origin), applies)));
    }

    private void addMemberFault(Fault fault) {
        Step origin = fault.episode().began();
        if (KILLS.contains(fault.kind())) {
            add("member killed", List.of(fault.down()), fault.host(), origin, _ -> true);
        }
        boolean silent = !HOST_RESPONDS.contains(fault.kind());
        if (silent && service.during(fault.down()).stream().anyMatch(settings -> !settings.accepts(fault.host()))) {
            // A drained or deleted member has no slots, so the release of its connections may show in no generation.
            add("host unreachable", List.of(fault.down().widen(0, EVIDENCE)), fault.host(), origin, _ -> true);
        }
        addVerdicts(
                fault.down(),
                fault.host(),
                origin,
                connection -> silent
                        || connection.transport() == Transport.UDP
                        || service.poolsDuring(life(connection))
                                .anyMatch(pool -> pool.getOnFailure() != OnFailure.ON_FAILURE_DRAIN));
    }

    /**
     * Adds the generations that may have removed a host because of a failure. A connection breaks with its client's next
     * packet, which can come at any time until the host is eligible again.
     */
    private void addVerdicts(Span failure, String host, Step origin, Predicate<Connection> applies) {
        verdicts.stream().filter(failure.widen(0, EVIDENCE)::overlaps).forEach(verdict -> {
            List<Span> spans = new ArrayList<>(installing(verdict));
            members.ineligible(host).stream()
                    .filter(verdict::overlaps)
                    .forEach(out -> spans.add(new Span(verdict.from(), out.to())));
            add("member failed its health check", spans, host, origin, applies);
        });
    }

    private List<Span> installing(Span commit) {
        return run.nodes.lag(commit, Bounds.INSTALL, List.of());
    }

    /** Returns the times at which a change of the configuration may take effect, through a generation. */
    private List<Span> applying(Revision change) {
        return run.nodes.lag(change.time(), Bounds.TRACKING + Bounds.INSTALL, run.nodes.verdictStalls());
    }

    private void addNodeFault(Impairment fault) {
        Step origin = fault.episode().began();
        Span span = fault.span();
        if (fault.kind() == Kind.TAMPER_FLOW && paths.carriesNew(fault.node(), span)) {
            // A slot decides nothing for an established source NAT connection.
            add(
                    "altered flow",
                    List.of(span.widen(0, Bounds.TOLERANCE)),
                    "",
                    origin,
                    connection -> !paths.hasMode(Forwarding.FORWARDING_SOURCE_NAT, life(connection)));
        }
        if (NodeFaults.SWITCH_LOST.contains(fault.kind())) {
            for (SecondFailure failure : run.nodes.secondFailures(fault)) {
                add(
                        "second node failure",
                        List.of(failure.span()),
                        "",
                        origin,
                        connection -> paths.isTracked(life(connection)) && !isSupplied(connection, failure));
            }
            addUnprotected(fault);
        }
        if (!fault.stale().isEmpty() && paths.carriesNew(fault.node(), fault.stale())) {
            // The tracking that precedes a generation is not in the watch.
            Stream.concat(
                            generations.stream().map(generation -> generation.widen(Bounds.TRACKING, 0)),
                            listenerChanges.stream())
                    .filter(span.widen(Bounds.INSTALL, 0)::overlaps)
                    .min(Comparator.comparingLong(Span::from))
                    .ifPresent(missed -> add(
                            "node missed a change",
                            run.nodes.inTraffic(fault, fault.stale().widen(0, Bounds.TOLERANCE)),
                            "",
                            origin,
                            connection -> connection.established().orElse(connection.end()) >= missed.from()));
        }
    }

    /** An intact node has the source NAT connections from before both failures. Other modes may copy theirs later. */
    private boolean isSupplied(Connection connection, SecondFailure failure) {
        return failure.intactNode()
                && connection.established().orElse(connection.end()) < failure.since() - Bounds.COPY
                && service.poolsDuring(life(connection))
                        .allMatch(pool -> Service.mode(pool) == Forwarding.FORWARDING_SOURCE_NAT);
    }

    /** A lost switch takes the source NAT connections with it that its controller could not copy. */
    private void addUnprotected(Impairment loss) {
        for (Impairment gap : run.nodes.of(NO_COPIES)) {
            Span uncopied = gap.span().widen(Bounds.COPY, Bounds.RESYNCHRONISATION);
            if (gap.node().equals(loss.node()) && uncopied.contains(loss.span().from())) {
                add(
                        "unprotected connection",
                        List.of(loss.span().widen(0, Bounds.LEAVING)),
                        "",
                        loss.episode().began(),
                        connection -> {
                            Span opened = Span.at(connection.established().orElse(connection.at()));
                            return uncopied.overlaps(opened)
                                    && opened.from() <= loss.episode().active()
                                    && paths.hasMode(Forwarding.FORWARDING_SOURCE_NAT, opened)
                                    && paths.carriesNew(loss.node(), opened);
                        });
            }
        }
    }

    private void addListenerChange(Configuration before, Revision change) {
        Service.Settings old = service.settings(before);
        Service.Settings now = service.settings(change.configuration());
        if (old.listener().isPresent()
                && !old.listener()
                        .map(BreakCauses::endpoint)
                        .equals(now.listener().map(BreakCauses::endpoint))) {
            add("listener deleted or moved", applying(change), "", change.origin(), _ -> true);
        }
        if (Arrays.stream(Forwarding.values()).anyMatch(mode -> old.hasMode(mode) && !now.hasMode(mode))) {
            add("forwarding mode changed", applying(change), "", change.origin(), _ -> true);
        }
        if (old.hasMode(Forwarding.FORWARDING_SOURCE_NAT)
                && !sources(change.configuration()).containsAll(sources(before))) {
            add("source address removed", applying(change), "", change.origin(), _ -> true);
        }
        if (old.failsOpen()
                && !old.accepting().equals(now.accepting())
                && members.mayBeEmpty(change.time().to())) {
            add("members changed while failing open", applying(change), "", change.origin(), _ -> true);
        }
    }

    private static List<Object> endpoint(Listener listener) {
        return List.of(
                listener.getVip(),
                listener.getProtocol(),
                listener.getPort(),
                listener.getPortLast(),
                listener.getAllPorts(),
                listener.getMemberPort());
    }

    private static Set<String> sources(Configuration configuration) {
        return configuration
                .all(Segment.class)
                .flatMap(segment ->
                        Stream.concat(segment.getGatewaysList().stream(), segment.getSourceAddressesList().stream()))
                .map(Gateway::getAddress)
                .collect(Collectors.toSet());
    }

    private void addPoolChange(Pool pool, Configuration before, Revision change, Map<String, String> formerPools) {
        Predicate<Connection> inPool = inPool(pool.getName());
        Optional<Pool> next = change.configuration().pool(pool.getName());
        if (next.isEmpty() || Service.mode(next.get()) != Service.mode(pool)) {
            add(
                    next.isEmpty() ? "former pool deleted" : "forwarding mode changed",
                    applying(change),
                    "",
                    change.origin(),
                    inPool);
            return;
        }
        List<String> remaining = change.configuration().members(next.get()).stream()
                .map(Member::getAddress)
                .toList();
        for (Member member : before.members(pool)) {
            String host = service.host(member);
            formerPools.put(member.getAddress(), pool.getName());
            if (before.hold(member) != HeldAs.HELD_AS_DOWN
                    && change.configuration().hold(member) == HeldAs.HELD_AS_DOWN) {
                add("member held down", held(member, change), host, change.origin(), inPool);
            }
            if (!remaining.contains(member.getAddress())
                    && (!Service.accepts(before, member) || change.time().overlapsAny(members.ineligible(host)))) {
                add("drained member deleted", applying(change), host, change.origin(), inPool);
                if (Service.mode(pool) != Forwarding.FORWARDING_SOURCE_NAT) {
                    // Its connections follow their slots, which lead to the same server if that is added again.
                    // The next handover does not protect them.
                    long deleted = change.time().to();
                    add(
                            "drained member deleted",
                            List.of(new Span(deleted, Span.NEVER)),
                            host,
                            change.origin(),
                            inPool.and(connection -> connection.at() < deleted
                                    && service.has(host, breaking(connection))
                                    && paths.isTracked(breaking(connection)
                                            .widen(Bounds.INSTALL + Bounds.TOLERANCE, Bounds.TRACKING))));
                }
            }
        }
    }

    /** Returns the times at which a hold may take effect. A guard can delay that for as long as the hold lasts. */
    private List<Span> held(Member member, Revision start) {
        long end = run.revisions.known().stream()
                .dropWhile(revision -> !revision.origin().equals(start.origin()))
                .filter(revision -> revision.configuration().hold(member) != HeldAs.HELD_AS_DOWN)
                .map(revision -> revision.time().to())
                .findFirst()
                .orElse(Span.NEVER);
        return run.nodes.lag(
                new Span(start.time().from(), end), Bounds.TRACKING + Bounds.INSTALL, run.nodes.verdictStalls());
    }

    private void addTakenAddresses(Configuration before, Revision change, Map<String, String> formerPools) {
        change.configuration()
                .all(Member.class)
                .filter(member -> before.get(ObjectKey.of(member)).isEmpty())
                .forEach(member -> Optional.ofNullable(formerPools.get(member.getAddress()))
                        .filter(pool -> !pool.equals(member.getPool()))
                        .filter(pool -> service.settings(change.configuration()).pools().stream()
                                .filter(current -> current.getName().equals(pool))
                                .flatMap(current -> change.configuration().members(current).stream())
                                .noneMatch(kept -> kept.getAddress().equals(member.getAddress())))
                        .ifPresent(pool -> add(
                                "address taken by another pool",
                                applying(change),
                                service.host(member),
                                change.origin(),
                                inPool(pool))));
    }

    private Predicate<Connection> inPool(String name) {
        return connection -> service.poolsDuring(Span.at(connection.at()))
                .anyMatch(pool -> pool.getName().equals(name));
    }

    private static Span life(Connection connection) {
        return new Span(connection.at(), connection.end());
    }

    /** Returns the time in which a connection broke: it worked at the start, and had failed at the end. */
    static Span breaking(Connection connection) {
        return new Span(connection.lastResponse().orElse(connection.at()), connection.end());
    }

    /**
     * Returns the name of a cause that allows a connection to break; empty if there is none. For a connection without
     * a response, the cause may concern any member that it could have reached.
     */
    Optional<String> find(Connection connection) {
        Span breaking = breaking(connection);
        return findWithin(connection, breaking)
                .or(() -> findTimeout(connection, breaking))
                .or(() -> findEarlyChange(connection, breaking));
    }

    /** Returns the name of a cause that would have allowed an intact connection to break. */
    Optional<String> findUnused(Connection connection) {
        return findWithin(connection, life(connection)).or(() -> findEarlyChange(connection, life(connection)));
    }

    /** Returns the name of a fault or change that may have ended a connection within a time. */
    Optional<String> findWithin(Connection connection, Span breaking) {
        return exemptions.stream()
                .filter(it -> it.cause().span().overlaps(breaking)
                        && (connection.member().isEmpty()
                                ? mayHaveReached(connection, it.cause())
                                : it.cause().concerns(connection.member()))
                        && it.applies().test(connection))
                .map(it -> it.cause().name())
                .findFirst();
    }

    /** A fault of a member that was removed long ago does not explain the reset of a new connection. */
    private static boolean mayHaveReached(Connection connection, Cause cause) {
        return cause.host().isEmpty()
                || connection.at() <= cause.span().from() + Bounds.TRACKING + Bounds.INSTALL + Bounds.TOLERANCE;
    }

    private Optional<String> findTimeout(Connection connection, Span breaking) {
        boolean udp = connection.transport() == Transport.UDP;
        // The requests of a UDP flow may all have been lost, whereas a stalled TCP connection keeps its entries.
        long silence = (udp ? connection.end() : connection.lastRequest()) - breaking.from();
        if (service.poolsDuring(life(connection))
                .anyMatch(pool -> silence >= (udp ? Bounds.udpIdle(pool) : Bounds.tcpIdle(pool)))) {
            return Optional.of("idle timeout");
        }
        // The slot is tracked before it moves.
        Span moves = new Span(
                breaking.from() - Bounds.INSTALL,
                connection.end() - Bounds.UDP_LEARNING + Bounds.TRACKING + Bounds.TOLERANCE);
        return udp
                        && !paths.hasMode(Forwarding.FORWARDING_SOURCE_NAT, breaking)
                        && (moves.overlapsAny(generations) || moves.overlapsAny(listenerChanges))
                ? Optional.of("UDP flow silent after its slot moved")
                : Optional.empty();
    }

    /** Returns an exception for the connections that were opened while something else happened. */
    private Optional<String> findEarlyChange(Connection connection, Span breaking) {
        Span opening = new Span(connection.at(), connection.established().orElse(connection.end()) + Bounds.COPY);
        if (breaking.from() <= opening.to() + Bounds.COPY_REPEAT) {
            if (paths.moved(opening) && paths.isTracked(opening) && !isRelayed(connection, opening)) {
                return Optional.of("handshake in flight");
            }
            if (listenerChanges.stream().anyMatch(change -> opening.overlapsAny(installing(change)))) {
                return Optional.of("listener changed");
            }
        }
        if (isSingleExchange(connection)
                && paths.moved(breaking)
                && (breaking.overlapsAny(generations) || service.ever(Service::adjustsLoad))) {
            return Optional.of("single exchange");
        }
        long startup = Bounds.POOL_STARTUP + service.longest(opening, Bounds::probe) + Bounds.INSTALL;
        return service.poolsDuring(Span.at(connection.at()))
                        .flatMap(pool -> creations(pool.getName()).stream())
                        .map(created -> created.widen(0, startup))
                        .anyMatch(start -> start.contains(connection.at()) && start.overlaps(breaking))
                ? Optional.of("new pool")
                : Optional.empty();
    }

    private List<Span> creations(String pool) {
        return creations.computeIfAbsent(
                pool,
                _ -> run.log.timesOf(event -> event.getPool().getKind() == ChangeKind.CHANGE_KIND_CREATED
                        && event.getPool().getPool().getName().equals(pool)));
    }

    /** Source NAT copies a DNS or NTP flow only from its second exchange. On another node it follows its slot. */
    private boolean isSingleExchange(Connection connection) {
        return connection.transport() == Transport.UDP
                && connection.lastResponse().equals(connection.established())
                && service.during(Span.at(connection.at())).stream()
                        .filter(settings -> settings.hasMode(Forwarding.FORWARDING_SOURCE_NAT))
                        .flatMap(settings -> settings.listener().stream())
                        .anyMatch(listener -> SINGLE_EXCHANGE_PORTS.contains(listener.getPort()));
    }

    /** The switches relay the TCP packets of a young source NAT connection, so it needs only its own switch. */
    private boolean isRelayed(Connection connection, Span opening) {
        return connection.transport() == Transport.TCP
                && paths.hasMode(Forwarding.FORWARDING_SOURCE_NAT, opening)
                && run.nodes.all().stream()
                        .filter(fault ->
                                NodeFaults.SWITCH_LOST.contains(fault.kind()) || fault.kind() == Kind.PARTITION_CLIENT)
                        .noneMatch(fault -> opening.overlapsAny(run.nodes.inTraffic(fault, fault.span()))
                                && paths.carriesNew(fault.node(), opening));
    }

    /** Returns the causes that could have broken a connection at some time. */
    Stream<Cause> candidates(Connection connection) {
        return exemptions.stream()
                .filter(it -> it.cause().span().to() < connection.end()
                        && it.cause().span().to() > connection.at())
                .filter(it ->
                        it.cause().concerns(connection.member()) && it.applies().test(connection))
                .map(Exemption::cause);
    }
}
