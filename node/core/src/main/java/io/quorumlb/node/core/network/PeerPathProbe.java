package io.quorumlb.node.core.network;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.PeerPathState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.state.network.Attachment;
import io.quorumlb.node.core.state.network.NeighbourKey;
import io.quorumlb.node.core.state.network.NetworkView;
import io.quorumlb.node.core.state.record.PeerRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Distinguishes a dead controller from a dead node. When a node's gossip stops, this node probes that node's local
 * address in a shared segment. A response shows that its switch forwards and its kernel runs, whatever the state of its
 * controller.
 */
public final class PeerPathProbe {
    /** Heartbeats arrive every 500 ms. */
    private static final Duration SILENT = Duration.ofMillis(600);

    /** Probes overlap: an unanswered one times out after a few periods. */
    private static final Duration PERIOD = Duration.ofMillis(100);

    private PeerPathProbe() {}

    /** The source and target of a probe. */
    private record Line(IpAddress source, NeighbourKey target) {}

    public static void looked(StepContext step, NodeId node, boolean answers) {
        PeerPathState track = step.gateways.paths().get(node);
        if (track != null) {
            put(step, node, track.found(answers, step.now));
        }
    }

    public static void due(StepContext step) {
        for (NodeId node : step.settings.nodes()) {
            if (node.equals(step.settings.self())) {
                continue;
            }
            if (silence(step, node).compareTo(SILENT) < 0) {
                forget(step, node);
            } else {
                look(step, node);
            }
        }
    }

    /**
     * Returns the time since the node's last heartbeat, direct or relayed, capped at the time since this node started
     * or resumed.
     */
    static Duration silence(StepContext step, NodeId node) {
        Duration listening = step.now.since(step.gateways.listeningSince());
        return Optional.ofNullable(step.gossip.held().get(node))
                .flatMap(held -> held.age(step.now))
                .filter(age -> age.compareTo(listening) < 0)
                .orElse(listening);
    }

    /** Returns true if the node's heartbeat is overdue. */
    static boolean silent(StepContext step, NodeId node) {
        return step.gateways.paths().containsKey(node);
    }

    /** Returns the combined result of all nodes' probes. A response to any node outweighs a timeout here. */
    static PeerPathState.Finding finding(StepContext step, NodeId node) {
        boolean answeredElsewhere = step.settings.nodes().stream()
                .filter(other -> !silent(step, other))
                .flatMap(other -> Optional.ofNullable(step.gossip.held().get(other)).stream())
                .flatMap(held -> held.report().stream())
                .anyMatch(report -> report.gateways().answering().contains(node));
        if (answeredElsewhere) {
            return PeerPathState.Finding.ANSWERS;
        }
        return Optional.ofNullable(step.gateways.paths().get(node))
                .map(PeerPathState::finding)
                .orElse(PeerPathState.Finding.UNDECIDED);
    }

    /** Returns the silent nodes whose datapath responds to this node. */
    public static SortedSet<NodeId> answering(NodeState state) {
        SortedSet<NodeId> answering = new TreeSet<>();
        state.gateways().paths().forEach((node, track) -> {
            if (track.finding() == PeerPathState.Finding.ANSWERS) {
                answering.add(node);
            }
        });
        return answering;
    }

    /** Returns this node's local addresses by segment name. */
    public static SortedMap<String, IpAddress> ownAddresses(NodeSettings settings, Optional<NetworkView> network) {
        SortedMap<String, IpAddress> addresses = new TreeMap<>();
        settings.segments()
                .forEach((segment, attachment) -> network.map(
                                view -> view.interfaces().get(attachment.interfaceName()))
                        .ifPresent(own -> addresses.put(segment, own.main())));
        return addresses;
    }

    private static void look(StepContext step, NodeId node) {
        PeerPathState track = step.gateways.paths().getOrDefault(node, PeerPathState.first(step.now));
        List<Line> lines = lines(step, node);
        if (step.now.reached(track.nextLook()) && !lines.isEmpty()) {
            if (track.looks() == 0) {
                askWhere(step, lines);
            }
            // Rotates through the segments, so that one broken link is not mistaken for a dead node.
            Line line = lines.get(track.looks() % lines.size());
            track = track.lookedAt(step.now.plus(PERIOD));
            step.want(
                    new NodeEffect.LookAtPath(node, line.source(), line.target().address()));
        }
        put(step, node, track);
    }

    /**
     * The kernel may have cached the peer's MAC address from before its switch took over the interface, and would need
     * seconds to notice. The ARP or ND response corrects it.
     */
    private static void askWhere(StepContext step, List<Line> lines) {
        step.want(new NodeEffect.AskNeighbours(lines.stream()
                .flatMap(line -> NeighbourResolution.question(step, line.target()).stream())
                .toList()));
    }

    private static List<Line> lines(StepContext step, NodeId node) {
        SortedMap<String, IpAddress> own = ownAddresses(step.settings, step.network.view());
        List<Line> lines = new ArrayList<>();
        Optional.ofNullable(step.gossip.held().get(node))
                .flatMap(PeerRecord::report)
                .ifPresent(report -> report.gateways().addresses().forEach((segment, target) -> {
                    IpAddress source = own.get(segment);
                    Attachment attachment = step.settings.segments().get(segment);
                    if (source != null && attachment != null) {
                        lines.add(new Line(source, new NeighbourKey(attachment.interfaceName(), target)));
                    }
                }));
        return lines;
    }

    private static void forget(StepContext step, NodeId node) {
        PeerPathState track = step.gateways.paths().get(node);
        if (track != null) {
            SortedMap<NodeId, PeerPathState> paths = new TreeMap<>(step.gateways.paths());
            paths.remove(node);
            step.gateways = step.gateways.withPaths(paths);
            step.news |= track.finding() == PeerPathState.Finding.ANSWERS;
        }
    }

    private static void put(StepContext step, NodeId node, PeerPathState track) {
        SortedMap<NodeId, PeerPathState> paths = new TreeMap<>(step.gateways.paths());
        PeerPathState before = paths.put(node, track);
        step.gateways = step.gateways.withPaths(paths);
        step.news |= before != null && before.finding() != track.finding();
    }
}
