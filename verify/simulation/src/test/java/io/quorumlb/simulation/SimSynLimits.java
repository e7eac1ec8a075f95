package io.quorumlb.simulation;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.net.IpAddress;
import io.quorumlb.simulation.ClientConnection.Socket;
import io.quorumlb.simulation.SimBans.Rule;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The limits that the members' hosts put on the SYNs of each source address, as {@code ufw limit} does. Clients, trials and
 * path checks share the budget of a source address. Health probes use that of their node's own address.
 */
final class SimSynLimits {
    /** One rule of a host, and the SYNs that it has admitted. */
    private final class Limit {
        private final int host;
        private final int syns;
        private final Duration period;
        private final Rule rule;
        private final Map<IpAddress, Deque<Long>> admissions = new HashMap<>();
        private final Set<Socket> handshakes = new HashSet<>();

        Limit(int host, int syns, Duration period, Rule rule) {
            this.host = host;
            this.syns = syns;
            this.period = period;
            this.rule = rule;
        }

        boolean admit(IpAddress source) {
            Deque<Long> times = admissions.computeIfAbsent(source, _ -> new ArrayDeque<>());
            times.removeIf(time -> time <= world.now() - period.toNanos());
            return times.size() < syns && times.add(world.now());
        }
    }

    private final World world;
    private final List<Limit> limits = new ArrayList<>();

    SimSynLimits(World world) {
        this.world = world;
    }

    /** Makes a host admit a number of SYNs in any period, and returns the action that lifts the limit. */
    Runnable add(int host, int syns, Duration period, Rule rule) {
        var limit = new Limit(host, syns, period, rule);
        limits.add(limit);
        return () -> limits.remove(limit);
    }

    boolean isLimited(int host) {
        return limits.stream().anyMatch(limit -> limit.host == host);
    }

    /** Counts a client's SYN, and returns the rule that stops it. The repetition of an admitted one is not new. */
    Optional<Rule> onSyn(Socket socket) {
        if (limits.stream().anyMatch(limit -> limit.handshakes.contains(socket))) {
            return Optional.empty();
        }
        Optional<Rule> stopped = onSyn(socket.host(), socket.peer());
        limits.stream()
                .filter(limit -> limit.host == socket.host() && stopped.isEmpty())
                .forEach(limit -> limit.handshakes.add(socket));
        return stopped;
    }

    /** Counts a new SYN, and returns the rule that stops it. To the node of the address, that is a ban. */
    Optional<Rule> onSyn(int host, IpAddress source) {
        Optional<Rule> stopped = count(host, source);
        stopped.flatMap(_ -> world.bans.nodeWith(source)).ifPresent(node -> {
            world.timeline.mark(new Condition.Banned(node, host));
            world.faults.record();
        });
        return stopped;
    }

    /** Counts a health probe, and returns what it finds instead of the host's own response. */
    MemberHosts.Answer probe(NodeId node, int host, HealthMonitor monitor, MemberHosts.Answer response) {
        if (!isLimited(host) || !response.hostResponded() || !usesTcp(monitor.check())) {
            return response;
        }
        Optional<Rule> stopped = count(host, world.topology.own(node, world.topology.segmentOf(host)));
        if (stopped.isEmpty()) {
            return response;
        }
        world.timeline.mark(new Condition.ProbeFails(node, host, false));
        return stopped.get().rejects() ? MemberHosts.refused() : MemberHosts.hung(monitor);
    }

    private Optional<Rule> count(int host, IpAddress source) {
        for (Limit limit : limits) {
            if (limit.host == host && !limit.admit(source)) {
                return Optional.of(limit.rule);
            }
        }
        return Optional.empty();
    }

    private static boolean usesTcp(MonitorCheck check) {
        return !(check instanceof MonitorCheck.Icmp
                || check instanceof MonitorCheck.Dns
                || check instanceof MonitorCheck.Udp
                || check instanceof MonitorCheck.None);
    }
}
