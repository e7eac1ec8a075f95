package io.quorumlb.node.doctor;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.PeerTls;
import io.quorumlb.maglev.Digest;
import io.quorumlb.node.core.report.ClusterView;
import io.quorumlb.node.core.report.ClusterView.NodeView;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.report.state.NodeRecord;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.report.state.SwitchReport;
import io.quorumlb.ovs.hash.Fingerprint;
import io.quorumlb.proto.v1.DiagnoseResponse;
import io.quorumlb.proto.v1.Examination;
import io.quorumlb.proto.v1.Finding;
import io.quorumlb.proto.v1.FindingSeverity;
import io.quorumlb.proto.v1.ServiceStatus;
import io.quorumlb.proto.v1.UnexaminedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Merges the findings of all nodes and adds those that need a comparison between nodes. Reads no clock. */
public final class Diagnosis {
    static final Duration CLOCK_SKEW_MAX = Duration.ofSeconds(1);
    /** Nodes send a heartbeat every 500 ms. */
    static final Duration PEER_FRESH_MAX = Duration.ofSeconds(5);

    private final NodeId self;
    private final ClusterView view;
    private final List<NodeResponse> responses;
    private final List<Finding> found = new ArrayList<>();

    private Diagnosis(NodeId self, ClusterView view, List<NodeResponse> responses) {
        this.self = self;
        this.view = view;
        this.responses = responses;
    }

    /**
     * One node's response, with the times that bracket it.
     *
     * @param node the examined node
     * @param examination its response
     * @param requestedMillis the requesting node's wall clock before the request, in milliseconds since the epoch
     * @param receivedMillis the same clock after the response
     */
    public record NodeResponse(NodeId node, Examination examination, long requestedMillis, long receivedMillis) {}

    /**
     * Returns the findings of the whole cluster.
     *
     * @param self the requesting node
     * @param view its view of the cluster
     * @param services the status of each listener
     * @param responses one response for every node
     */
    public static DiagnoseResponse of(
            NodeId self, ClusterView view, List<ServiceStatus> services, List<NodeResponse> responses) {
        var diagnosis = new Diagnosis(self, view, responses);
        responses.forEach(
                nodeResponse -> nodeResponse.examination().getFindingsList().forEach(diagnosis::merge));
        var ofServices = new ServiceFindings(services);
        diagnosis.found.removeIf(ofServices::covers);
        ofServices.all().stream().map(FindingCodec::toWire).forEach(diagnosis::merge);
        diagnosis.checkExitedNodes();
        diagnosis.checkClocks();
        diagnosis.checkLeaderGossip();
        diagnosis.checkVersions();
        diagnosis.checkPeerTls();
        diagnosis.dropEffectsOfLostCommits();
        var response = DiagnoseResponse.newBuilder().setAnsweredBy(self.value());
        diagnosis.sorted().forEach(response::addFindings);
        for (NodeResponse node : responses) {
            node.examination()
                    .getNotesList()
                    .forEach(note -> response.addNotesBuilder()
                            .setNode(node.node().value())
                            .setText(note));
        }
        responses.stream()
                .filter(nodeResponse -> !nodeResponse.examination().getAnswered())
                .forEach(nodeResponse -> response.addUnexamined(UnexaminedNode.newBuilder()
                        .setNode(nodeResponse.node().value())
                        .setReason(nodeResponse.examination().getReason())));
        return response.build();
    }

    /** Drops duplicates: the leader reports some conditions that the affected node reports too. */
    private void merge(Finding finding) {
        if (finding.getCode().equals(FindingCode.NO_QUORUM.code())) {
            mergeNoQuorum(finding);
            return;
        }
        boolean duplicate = found.stream()
                .anyMatch(other -> other.getNode().equals(finding.getNode())
                        && other.getCode().equals(finding.getCode())
                        && (other.getProblem().equals(finding.getProblem())
                                || other.getCode().equals(FindingCode.JOIN_INCOMPLETE.code())
                                || other.getCode().equals(FindingCode.BLIND_NODE.code())
                                || other.getCode().equals(FindingCode.DEAF_LEADER.code())));
        if (!duplicate) {
            found.add(finding);
        }
    }

    /** Lists a lost quorum once and first, because it explains most other findings. A known leader overrides it. */
    private void mergeNoQuorum(Finding finding) {
        if (QuorumFindings.leader(view).isEmpty()
                && found.stream().noneMatch(other -> other.getCode().equals(finding.getCode()))) {
            found.addFirst(finding);
        }
    }

    private void add(String node, FindingCode code, String problem) {
        merge(FindingCodec.toWire(Condition.ofNode(node, code, problem)));
    }

    private List<NodeResponse> examined() {
        return responses.stream()
                .filter(nodeResponse -> nodeResponse.examination().getAnswered())
                .toList();
    }

    private void checkExitedNodes() {
        for (NodeView node : view.nodes()) {
            ClusterViews.exitReason(node)
                    .ifPresent(reason -> add(node.node().value(), FindingCode.LOG_FAILED, "the node " + reason));
        }
    }

    /** A node that cannot follow the leader has no lease either, and the advice for that would mislead. */
    private void dropEffectsOfLostCommits() {
        List<String> nodes = found.stream()
                .filter(finding -> finding.getCode().equals(FindingCode.COMMITS_LOST.code()))
                .map(Finding::getNode)
                .toList();
        found.removeIf(finding ->
                nodes.contains(finding.getNode()) && finding.getCode().equals(FindingCode.NO_LEASE.code()));
    }

    private void checkClocks() {
        for (NodeResponse nodeResponse : examined()) {
            long wall = nodeResponse.examination().getWallMillis();
            long ahead = wall - nodeResponse.receivedMillis();
            long behind = nodeResponse.requestedMillis() - wall;
            if (ahead > CLOCK_SKEW_MAX.toMillis() || behind > CLOCK_SKEW_MAX.toMillis()) {
                add(
                        nodeResponse.node().value(),
                        FindingCode.CLOCK_DIFFERS,
                        String.format(
                                Locale.ROOT,
                                "the wall clock is %.1f s %s that of %s",
                                Math.max(ahead, behind) / 1000.0,
                                ahead > behind ? "ahead of" : "behind",
                                self));
            }
        }
    }

    /** Uses gossip, which may still arrive from a leader that did not respond to the request. */
    private void checkLeaderGossip() {
        int voters = view.voters().size();
        for (NodeView node : view.nodes()) {
            Optional<NodeReport> leader = node.record()
                    .filter(_ -> node.reachable())
                    .map(record -> record.report())
                    .filter(report -> report.leadership() instanceof Leadership.Leading);
            leader.ifPresent(report -> {
                long freshVoters = 1
                        + report.peers().entrySet().stream()
                                .filter(peer -> view.voters().contains(peer.getKey())
                                        && peer.getValue().compareTo(PEER_FRESH_MAX) <= 0)
                                .count();
                if (freshVoters * 2 <= voters) {
                    add(
                            node.node().value(),
                            FindingCode.DEAF_LEADER,
                            "the leader receives gossip from %d of %d voters (%d required)"
                                    .formatted(freshVoters, voters, voters / 2 + 1));
                }
            });
        }
    }

    private void checkVersions() {
        SortedMap<String, SortedSet<NodeId>> programs = new TreeMap<>();
        examined()
                .forEach(nodeResponse ->
                        group(programs, nodeResponse.examination().getProgramVersion(), nodeResponse.node()));
        addIfMixed(FindingCode.MIXED_VERSIONS, "nodes run different quorumlb versions", programs);
        SortedMap<String, SortedSet<NodeId>> levels = new TreeMap<>();
        SortedMap<String, SortedSet<NodeId>> switches = new TreeMap<>();
        SortedMap<String, SortedSet<NodeId>> tables = new TreeMap<>();
        SortedMap<String, SortedSet<NodeId>> datapaths = new TreeMap<>();
        SortedMap<String, SortedSet<NodeId>> marks = new TreeMap<>();
        for (NodeView node : view.nodes()) {
            Optional<NodeReport> fresh =
                    node.record().filter(_ -> node.reachable()).map(NodeRecord::report);
            fresh.ifPresent(report -> group(levels, Integer.toString(report.featureLevel()), node.node()));
            Optional<SwitchReport> report = fresh.map(NodeReport::datapath);
            report.ifPresent(datapath -> group(switches, datapath.version(), node.node()));
            Optional<Fingerprint> fingerprint = report.flatMap(SwitchReport::fingerprint);
            fingerprint.ifPresent(hashes -> {
                group(tables, hashes.table().hex(), node.node());
                group(marks, hashes.mark().map(Digest::hex).orElse(""), node.node());
                // The kernel's datapath hash differs on every host. StateFindings reports a cluster that uses it.
                if (hashes.mark().isEmpty() && hashes.markError().isEmpty()) {
                    group(datapaths, hashes.datapath().map(Digest::hex).orElse(""), node.node());
                }
            });
        }

        addIfMixed(
                FindingCode.MIXED_VERSIONS,
                "nodes support different feature levels, so features above the lowest level are rejected",
                levels);
        if (levels.size() > 1
                && levels.keySet().stream().mapToInt(Integer::parseInt).anyMatch(FeatureLevel::isTooOld)) {
            add("", FindingCode.MIXED_VERSIONS, FeatureLevel.UNSUPPORTED_UPGRADE);
        }
        addIfMixed(FindingCode.MIXED_SWITCHES, "nodes run different Open vSwitch versions", switches);
        addIfMixed(FindingCode.MIXED_SLOTS, "the nodes' switches have different flow table hash fingerprints", tables);
        addIfMixed(FindingCode.MIXED_SLOTS, "the nodes' switches have different datapath hash fingerprints", datapaths);
        addIfMixed(FindingCode.MIXED_SLOTS, "the nodes' kernels have different packet mark fingerprints", marks);
    }

    /** Reports the next step of a migration to peer TLS. A cluster that has not started one gets no finding. */
    private void checkPeerTls() {
        SortedMap<PeerTls, SortedSet<NodeId>> steps = new TreeMap<>();
        for (NodeView node : view.nodes()) {
            node.record()
                    .map(record -> record.report().certificates().peerTls())
                    .ifPresent(tls ->
                            steps.computeIfAbsent(tls, _ -> new TreeSet<>()).add(node.node()));
        }
        if (steps.isEmpty() || steps.firstKey() == PeerTls.REQUIRE || steps.lastKey() == PeerTls.OFF) {
            return;
        }
        String all = steps.entrySet().stream()
                .map(entry -> "%s on %s".formatted(configValue(entry.getKey()), names(entry.getValue())))
                .collect(Collectors.joining(", "));
        PeerTls least = steps.firstKey();
        String behind = names(steps.firstEntry().getValue());
        String next = switch (least) {
            case OFF -> "add a 'peers' section with tls: accept on %s".formatted(behind);
            case ACCEPT -> "set peers.tls to speak on %s".formatted(behind);
            case SPEAK, REQUIRE -> "set peers.tls to require on %s".formatted(behind);
        };
        boolean apart = !least.isCompatibleWith(steps.lastKey());
        add(
                "",
                FindingCode.PEER_TLS,
                "the migration to peer TLS is incomplete: peers.tls is %s; %snext: %s"
                        .formatted(all, apart ? "nodes more than one step apart cannot communicate; " : "", next));
    }

    private static String configValue(PeerTls tls) {
        return tls.name().toLowerCase(Locale.ROOT);
    }

    /** Unknown values are not compared. */
    private static void group(SortedMap<String, SortedSet<NodeId>> nodesByValue, String description, NodeId node) {
        if (!description.isEmpty()) {
            nodesByValue.computeIfAbsent(description, _ -> new TreeSet<>()).add(node);
        }
    }

    private void addIfMixed(FindingCode code, String description, SortedMap<String, SortedSet<NodeId>> nodesByValue) {
        if (nodesByValue.size() > 1) {
            String all = nodesByValue.entrySet().stream()
                    .map(entry -> "%s on %s".formatted(shortened(entry.getKey()), names(entry.getValue())))
                    .collect(Collectors.joining(", "));
            add("", code, description + ": " + all);
        }
    }

    private static String names(SortedSet<NodeId> nodes) {
        return nodes.stream().map(NodeId::value).collect(Collectors.joining(" and "));
    }

    private static String shortened(String text) {
        int max = 16;
        return text.length() > max ? text.substring(0, max) : text;
    }

    private List<Finding> sorted() {
        SortedMap<String, Integer> worst = new TreeMap<>();
        found.forEach(finding -> worst.merge(finding.getNode(), rank(finding), Integer::min));
        // The sort is stable, so findings of equal severity keep their order.
        return found.stream()
                .sorted(Comparator.<Finding>comparingInt(
                                finding -> finding.getNode().isEmpty() ? 0 : 1)
                        .thenComparingInt(finding -> worst.getOrDefault(finding.getNode(), 0))
                        .thenComparing(Finding::getNode)
                        .thenComparingInt(Diagnosis::rank))
                .toList();
    }

    private static int rank(Finding finding) {
        return finding.getSeverity() == FindingSeverity.FINDING_SEVERITY_ERROR ? 0 : 1;
    }
}
