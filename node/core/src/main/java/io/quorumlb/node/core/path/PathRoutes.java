package io.quorumlb.node.core.path;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.RoundTrip;
import io.quorumlb.net.Traffic;
import io.quorumlb.node.core.health.state.MemberProbe;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.network.state.MemberMacs;
import io.quorumlb.node.core.path.state.PathHistory;
import io.quorumlb.node.core.path.state.PathSchedule.Route;
import io.quorumlb.node.core.report.state.PathIds;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.packet.PathCheck;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Decides which members get path checks, and from which source addresses to which ports. */
public final class PathRoutes {
    /** Covers the first three repetitions of a lost SYN-ACK. */
    private static final Duration TIMEOUT_MAX = Duration.ofSeconds(10);

    private static final Duration RESULT_OVERDUE = Duration.ofSeconds(2);

    private PathRoutes() {}

    /** Returns the reason why a node does not check a member; empty if it does. */
    static Optional<String> exemption(NodeState state, Member member) {
        ClusterState cluster = state.cluster();
        Pool pool = cluster.model().pools().get(member.poolId());
        if (state.settings().isWitness()) {
            return Optional.of("a witness forwards nothing");
        }
        if (pool == null || pool.forwarding() != Forwarding.SOURCE_NAT) {
            return Optional.of("the pool does not use source NAT");
        }
        if (!pool.pathChecks()) {
            return Optional.of("the pool has path checks turned off");
        }
        if (member.retired() || !cluster.wantsTraffic(member) || isStandby(cluster, pool, member)) {
            return Optional.of("the member takes no traffic");
        }
        if (state.probes().find(member.id()).filter(MemberProbe::up).isEmpty()) {
            return Optional.of("the member does not pass its health check");
        }
        if (ports(cluster.model(), member).isEmpty()) {
            return Optional.of("no TCP listener with a single port leads to the pool");
        }
        return Optional.empty();
    }

    private static boolean isStandby(ClusterState cluster, Pool pool, Member member) {
        return pool.singlePrimary()
                && cluster.generation(pool.id())
                        .filter(generation -> generation.serves(member.id()))
                        .isEmpty();
    }

    /** Returns the ports that the configuration calls for checks of, in the order of their {@link PathIds}. */
    static List<Integer> ports(Model model, Member member) {
        Pool pool = model.pools().get(member.poolId());
        if (pool == null || pool.forwarding() != Forwarding.SOURCE_NAT || !pool.pathChecks() || member.retired()) {
            return List.of();
        }
        List<Integer> ports = new ArrayList<>(1);
        for (Listener listener : model.listenersReaching(member.poolId())) {
            port(listener, member.key()).ifPresent(port -> {
                if (ports.size() < PathIds.PORTS_MAX && !ports.contains(port)) {
                    ports.add(port);
                }
            });
        }
        return Collections.unmodifiableList(ports);
    }

    /** Returns true if every listener that leads to a member has its port checked. */
    static boolean coversAllListeners(Model model, Member member) {
        List<Integer> checked = ports(model, member);
        return model.listenersReaching(member.poolId()).stream()
                .allMatch(listener -> port(listener, member.key()).stream().anyMatch(checked::contains));
    }

    /** Returns a listener's TCP port on a member. A member need not listen on every port of a range, so that has none. */
    public static OptionalInt port(Listener listener, MemberKey member) {
        return hasOneTcpPort(listener) && listener.traffic() instanceof Traffic.Ports(var _, var _, OptionalInt target)
                ? OptionalInt.of(target.orElse(member.port()))
                : OptionalInt.empty();
    }

    /** Returns true if the listener is of the kind whose paths are checked and whose SYN-ACKs are counted. */
    public static boolean hasOneTcpPort(Listener listener) {
        return listener.traffic() instanceof Traffic.Ports(Protocol protocol, PortRange range, var _)
                && protocol == Protocol.TCP
                && range.first() == range.last();
    }

    /** Returns true if a path gets checks now. A confirmed ban is followed even while its member is down or drained. */
    static boolean isChecked(NodeState state, int pathId) {
        return state.paths()
                        .histories()
                        .find(pathId)
                        .filter(PathHistory::isConfirmed)
                        .isPresent()
                || state.cluster()
                        .model()
                        .members()
                        .find(PathIds.memberOf(pathId))
                        .filter(member -> exemption(state, member).isEmpty())
                        .isPresent();
    }

    /** Returns a path's next route; empty if the switch has no way to the member. */
    static Optional<Route> route(
            NodeState state, SwitchIntent verified, MemberMacs macs, int pathId, MonotonicTime now) {
        Model model = state.cluster().model();
        Member member = model.members().get(PathIds.memberOf(pathId));
        Segment segment = member == null ? null : model.segments().get(member.segmentId());
        if (member == null || segment == null || verified.pool(member.poolId()).isEmpty()) {
            return Optional.empty();
        }
        IpAddress address = member.key().address();
        SegmentPort port = verified.segments().get(segment.name());
        Attachment link = state.settings().segments().get(segment.name());
        Optional<MacAddress> nextHop = macs.mac(segment, address);
        List<IpAddress> sources = sources(model, member, state.settings().self());
        if (port == null || link == null || nextHop.isEmpty() || sources.isEmpty()) {
            return Optional.empty();
        }
        PathHistory path = state.paths().histories().getOrDefault(pathId, PathHistory.UNCHECKED);
        int index = path.route() % sources.size();
        if (!port.sources().contains(sources.get(index))) {
            return Optional.empty();
        }
        var target = new MemberKey(address, ports(model, member).get(PathIds.portIndexOf(pathId)));
        Duration timeout = path.timeout(longestTimeout(model, member), now);
        var check = new PathCheck(
                member.id(),
                port.port().number(),
                port.port().mac(),
                nextHop.get(),
                sources.get(index),
                target,
                timeout);
        return Optional.of(new Route(
                pathId,
                check,
                index,
                sources.size(),
                link,
                now.plus(timeout.multipliedBy(2).plus(RESULT_OVERDUE))));
    }

    /** Returns the source addresses from which a node connects to a member. */
    static List<IpAddress> sources(Model model, Member member, NodeId node) {
        return model.segments()
                .find(member.segmentId())
                .flatMap(segment -> segment.network(member.key().address().family()))
                .map(network -> network.sourcesOf(node))
                .orElse(List.of());
    }

    /** A member that is quick enough for its health check is quick enough for a path check. */
    private static Duration longestTimeout(Model model, Member member) {
        long monitor = model.pools()
                .find(member.poolId())
                .orElseThrow()
                .monitor()
                .timeout()
                .toMillis();
        return Duration.ofMillis(Math.clamp(monitor, RoundTrip.MAX.toMillis(), TIMEOUT_MAX.toMillis()));
    }
}
