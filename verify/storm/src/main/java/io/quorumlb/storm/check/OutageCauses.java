package io.quorumlb.storm.check;

import static io.quorumlb.storm.check.Span.SECOND;

import io.quorumlb.proto.v1.EmptyPolicy;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.storm.check.Finding.Step;
import io.quorumlb.storm.check.MemberFaults.Fault;
import io.quorumlb.storm.check.NodeFaults.Impairment;
import io.quorumlb.storm.check.Service.Settings;
import io.quorumlb.storm.history.Connection;
import io.quorumlb.storm.history.Connection.Outcome;
import io.quorumlb.storm.history.Connection.Transport;
import io.quorumlb.storm.history.Disruption.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The documented reasons for which one listener's packets may be lost: docs/operations/failures.md. */
final class OutageCauses {
    /** How long before a fault a response proves that the host still got new connections. */
    private static final long RECENT_RESPONSE = 5 * SECOND;

    private static final String NO_MEMBER = "no healthy member";

    private final Run run;
    private final Service service;
    private final MemberFaults members;
    private final TrafficPaths paths;
    private final List<Cause> forNew = new ArrayList<>();
    private final List<Cause> forEstablished = new ArrayList<>();
    private final BreakCauses breaks;
    private final Handshakes handshakes;
    private final List<Impairment> lostControllers;

    OutageCauses(
            Service service,
            MemberFaults members,
            TrafficPaths paths,
            Primaries primaries,
            BreakCauses breaks,
            Run run) {
        this.breaks = breaks;
        this.run = run;
        this.service = service;
        this.members = members;
        this.paths = paths;
        handshakes = new Handshakes(service, members, paths, run);
        members.all().forEach(this::addMemberFault);
        primaries.outages().forEach(this::addForAll);
        lostControllers = run.nodes.of(NodeFaults.CONTROLLER_LOST).stream()
                .filter(lost -> paths.carriesEstablished(lost.node(), lost.span()))
                .toList();
        List<Span> noSuccessor = run.nodes.noSuccessor();
        run.nodes.all().forEach(impairment -> addNodeFault(impairment, noSuccessor));
        for (Span span : run.nodes.noNodeLeft()) {
            // A node's report does not show when the router has its routes again.
            addForAll(new Cause(
                    "no node left",
                    span.widen(0, Bounds.LEAVING),
                    "",
                    new Step(span.from(), "every node is out of traffic")));
        }
        for (Span change : service.listenerChanges()) {
            paths.lag(change, Bounds.TRACKING + Bounds.INSTALL, run.nodes.commitStalls())
                    .forEach(span -> forNew.add(
                            new Cause("listener changed", span, "", new Step(change.to(), "the listener is changed"))));
        }
        primaries.lapses(loss -> find(loss).isPresent()).forEach(this::addForAll);
    }

    private void addForAll(Cause cause) {
        forNew.add(cause);
        forEstablished.add(cause);
    }

    private void addMemberFault(Fault fault) {
        Episode episode = fault.episode();
        Span injection = new Span(episode.begin(), episode.active());
        List<Span> unserved = List.of(fault.down());
        List<Span> undetected = unserved;
        List<Span> onsets = fault.kind() == Kind.CHANGE_MAC
                ? List.of(injection, new Span(episode.healing(), episode.healed()))
                : List.of(injection);
        if (fault.kind() == Kind.CHANGE_MAC && !fault.routed()) {
            unserved = onsets.stream()
                    .flatMap(change -> run.nodes.lag(change, Bounds.NEIGHBOUR, List.of()).stream())
                    .toList();
            undetected = unserved;
        } else if (fault.kind() != Kind.FLAP_MEMBER && !members.isUndetectable(fault)) {
            // A voter whose observation is late disputes the verdict, for one probe.
            long detection = service.longest(injection, Bounds::detection)
                    + (episode.kind() == Kind.PARTITION_CLIENT ? Bounds.BEST_NODE : 0)
                    + (run.nodes.hasLateVote(injection.widen(0, Bounds.SETTLING))
                            ? service.longest(injection, Bounds::probe)
                            : 0);
            // These pools send new connections to a member until its failure is confirmed.
            boolean pinned = service.ever(pool -> pool.getSinglePrimary() || pool.getAffinityTimeoutMillis() > 0);
            List<Span> stalls = pinned ? run.nodes.confirmationStalls(injection) : run.nodes.verdictStalls();
            undetected = onsets.stream()
                    .flatMap(onset -> paths.lag(onset, detection, stalls).stream())
                    .map(fault.down()::intersect)
                    .toList();
        }
        if (fault.kind() != Kind.LIMIT_MEMBER) {
            unserved.forEach(
                    span -> forEstablished.add(new Cause("member fault", span, fault.host(), episode.began())));
        }
        undetected.stream()
                .filter(span -> !span.isEmpty() && getsNewConnections(fault.host(), span))
                .forEach(span -> forNew.add(new Cause("member fault", span, fault.host(), episode.began())));
    }

    /** A guard may keep a drained member in traffic, so its responses count as well as the configuration. */
    private boolean getsNewConnections(String host, Span time) {
        Span recent = time.widen(RECENT_RESPONSE, 0);
        return service.during(time.widen(Bounds.UDP_LEARNING, 0)).stream().anyMatch(settings -> settings.accepts(host))
                || service.connections.stream()
                        .anyMatch(connection -> recent.contains(connection.at())
                                && connection.member().equals(host));
    }

    private void addNodeFault(Impairment impairment, List<Span> noSuccessor) {
        Episode episode = impairment.episode();
        if (!NodeFaults.SWITCH_LOST.contains(impairment.kind()) && impairment.kind() != Kind.PARTITION_CLIENT) {
            return;
        }
        // In the BGP layout, the members of direct pools also reply through the gateway addresses.
        List<Span> stalls = new ArrayList<>(run.nodes.commitStalls());
        stalls.addAll(noSuccessor);
        long reaction = Bounds.FAILOVER;
        boolean emptied = impairment.kind() == Kind.RESTART_OVS || impairment.kind() == Kind.WIPE_FLOWS;
        if (emptied || impairment.kind() == Kind.PARTITION_CLIENT) {
            // The node itself has to notice these, and to report them to the leader.
            reaction += emptied ? Bounds.FILLING : Bounds.LEAVING;
            run.nodes.all().stream()
                    .filter(other -> other.node().equals(impairment.node()))
                    .map(Impairment::stale)
                    .forEach(stalls::add);
        }
        Span failover = new Span(episode.begin(), NodeFaults.deadline(episode.active(), reaction, stalls));
        // A switch that returns with its old addresses drops unknown connections until it has filled its table.
        long end = NodeFaults.SWITCH_LOST.contains(impairment.kind()) && failover.to() >= episode.healing()
                ? Math.max(
                        failover.to(), NodeFaults.deadline(episode.healed(), Bounds.FILLING + Bounds.FAILOVER, stalls))
                : failover.to();
        Span span = new Span(failover.from(), end)
                .intersect(impairment.span().widen(0, Bounds.FAILOVER + Bounds.TOLERANCE));
        addNodeFault(impairment, span);
        if (NodeFaults.SWITCH_LOST.contains(impairment.kind())) {
            for (Impairment cut : run.nodes.cutsFromAllTables(impairment)) {
                long filled = NodeFaults.deadline(cut.episode().healed(), Bounds.FILLING, List.of());
                addNodeFault(impairment, new Span(cut.episode().healing(), filled));
            }
        }
    }

    private void addNodeFault(Impairment impairment, Span span) {
        var cause = new Cause("node fault", span, "", impairment.episode().began());
        if (paths.carriesNew(impairment.node(), span)) {
            forNew.add(cause);
        }
        if (paths.carriesEstablished(impairment.node(), span)) {
            forEstablished.add(cause);
        }
    }

    /** Returns the name of a cause that allows a loss; empty if there is none. */
    Optional<String> find(Loss loss) {
        Connection connection = loss.connection();
        // The handshake may have succeeded, and the request been lost.
        Span start = new Span(
                loss.span().from(),
                loss.isNew() && loss.failed()
                        ? connection.lastRequest()
                        : loss.span().from());
        List<Cause> causes = candidates(loss).toList();
        Optional<Cause> cause = causes.stream()
                .filter(it -> it.span().overlaps(start.widen(0, SECOND / 10)))
                .findFirst();
        if (cause.isPresent() && (loss.isNew() || lastsLongEnough(loss, causes))) {
            return cause.map(Cause::name);
        }
        List<Settings> settings = service.during(start);
        if (settings.stream().anyMatch(it -> !it.isServed())) {
            return Optional.of("listener absent or disabled");
        }
        boolean followsSlots = loss.isNew()
                || connection.transport() == Transport.UDP
                || start.overlapsAny(members.ineligible(connection.member()));
        if ((followsSlots || withdraws(settings)) && members.mayBeEmpty(start.from())) {
            return Optional.of(NO_MEMBER);
        }
        if (loss.isNew() && service.mayExceedRate(start)) {
            return Optional.of("connection rate limit");
        }
        return Optional.empty();
    }

    /** Returns the name of a fault or change that would have allowed a served connection attempt to fail. */
    Optional<String> findUnused(Connection connection) {
        return forNew.stream()
                .filter(cause -> cause.span().contains(connection.at()))
                .map(Cause::name)
                .findFirst()
                .or(() -> Optional.of(NO_MEMBER).filter(_ -> members.mayBeEmpty(connection.at())));
    }

    private static boolean withdraws(List<Settings> settings) {
        return settings.stream()
                .flatMap(it -> it.listener().stream())
                .anyMatch(it -> it.getWhenEmpty() == EmptyPolicy.EMPTY_POLICY_WITHDRAW);
    }

    /** New connections sample the path several times a second, but a stalled one is the only witness of its own. */
    private static boolean lastsLongEnough(Loss loss, List<Cause> causes) {
        // Between two causes, the path may have worked while the client was not sending.
        long covered = loss.span().from();
        for (Span span : Span.union(causes.stream().map(Cause::span))) {
            long backoff = loss.connection().transport() == Transport.TCP
                    ? covered - loss.span().from()
                    : 0;
            if (span.from() <= covered + backoff + SECOND) {
                covered = Math.max(covered, span.to());
            }
        }
        return covered >= loss.lastedUntil();
    }

    /** Returns the causes that could apply to a loss at some time. */
    Stream<Cause> candidates(Loss loss) {
        if (loss.isNew() && handshakes.missedRetry(loss.connection(), forNew)) {
            return forNew.stream().filter(cause -> cause.host().isEmpty());
        }
        if (loss.isNew()) {
            return reusesReleasedPort(loss)
                    ? Stream.concat(forNew.stream(), withoutController("released flow"))
                    : forNew.stream();
        }
        Stream<Cause> own = forEstablished.stream()
                .filter(cause -> cause.concerns(loss.connection().member()));
        if (loss.connection().pattern() == Connection.Pattern.FRAGMENTED) {
            own = Stream.concat(own, withoutController("fragments"));
        } else if (isReleased(loss.connection(), loss)) {
            own = Stream.concat(own, withoutController("released flow"));
        }
        // A UDP flow that has lost its member is new again.
        Connection connection = loss.connection();
        boolean moved = connection.transport() == Transport.UDP
                && connection.outcome() != Outcome.OK
                && loss.span().from() >= connection.lastRequest();
        return moved ? Stream.concat(own, forNew.stream()) : own;
    }

    private Stream<Cause> withoutController(String what) {
        return lostControllers.stream()
                .map(lost -> new Cause(
                        what + " without a controller",
                        untilTakeover(lost).widen(0, Bounds.TOLERANCE),
                        "",
                        lost.episode().began()));
    }

    /** A node keeps its traffic only if its controller starts again before the others take over. */
    private Span untilTakeover(Impairment lost) {
        List<Span> stalls = new ArrayList<>(run.nodes.commitStalls());
        stalls.addAll(run.nodes.noSuccessor());
        long takeover = NodeFaults.deadline(lost.episode().active(), Bounds.TAKEOVER, stalls);
        return lost.kind() == Kind.KILL_CONTROLLER && takeover < lost.episode().healing()
                ? new Span(lost.span().from(), takeover)
                : lost.span();
    }

    /** Only the controller can delete the entries of a source NAT flow that lost its member while it was silent. */
    private boolean isReleased(Connection flow, Loss loss) {
        long sent = loss.span().from();
        return flow.transport() == Transport.UDP
                && paths.hasMode(Forwarding.FORWARDING_SOURCE_NAT, loss.span())
                && breaks.findWithin(flow, new Span(Math.max(flow.at(), sent - udpIdle(sent)), sent))
                        .isPresent();
    }

    /** To a switch, a new UDP flow from the port of a recent one is that flow. */
    private boolean reusesReleasedPort(Loss loss) {
        Connection flow = loss.connection();
        if (flow.transport() != Transport.UDP || flow.source().isEmpty()) {
            return false;
        }
        var recent = new Span(flow.at() - udpIdle(flow.at()), flow.at());
        return service.connections.stream()
                .anyMatch(earlier -> earlier.source().equals(flow.source())
                        && recent.contains(earlier.end())
                        && isReleased(earlier, loss));
    }

    private long udpIdle(long time) {
        return service.poolsDuring(Span.at(time))
                .mapToLong(Bounds::udpIdle)
                .max()
                .orElse(0);
    }
}
