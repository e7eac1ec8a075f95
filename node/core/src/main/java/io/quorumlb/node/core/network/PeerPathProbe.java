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
 * Tells a dead controller from a dead node: when a node is silent, looks from the own address in a segment at that node's
 * own address there. An answer proves that its switch forwards and its kernel runs, whatever has become of its controller.
 */
public final class PeerPathProbe {
    /** A beat comes every 500 ms. */
    private static final Duration SILENT = Duration.ofMillis(600);

    /** Looks overlap: one that is not answered ends after a few of these. */
    private static final Duration PERIOD = Duration.ofMillis(100);

    private PeerPathProbe() {}

    /** From where to where. */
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

    /** Returns how long nothing has been heard of the node, by whatever way; not longer than this node listens. */
    static Duration silence(StepContext step, NodeId node) {
        Duration listening = step.now.since(step.gateways.listeningSince());
        return Optional.ofNullable(step.gossip.held().get(node))
                .flatMap(held -> held.age(step.now))
                .filter(age -> age.compareTo(listening) < 0)
                .orElse(listening);
    }

    /** Returns true if the node says nothing although it should have. */
    static boolean silent(StepContext step, NodeId node) {
        return step.gateways.paths().containsKey(node);
    }

    /** Returns what this node and others have found; one answer anywhere counts more than silence here. */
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

    /** Returns the silent nodes whose data path answers this node. */
    public static SortedSet<NodeId> answering(NodeState state) {
        SortedSet<NodeId> answering = new TreeSet<>();
        state.gateways().paths().forEach((node, track) -> {
            if (track.finding() == PeerPathState.Finding.ANSWERS) {
                answering.add(node);
            }
        });
        return answering;
    }

    /** Returns this node's own addresses by name of the segment. */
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
            // Another segment each time: a cable that is out is not a dead node.
            Line line = lines.get(track.looks() % lines.size());
            track = track.lookedAt(step.now.plus(PERIOD));
            step.want(
                    new NodeEffect.LookAtPath(node, line.source(), line.target().address()));
        }
        put(step, node, track);
    }

    /**
     * The kernel may have a MAC address from when the node's machine started, before its switch took the interface over, and would
     * find that out only after seconds. The answer corrects it.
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
