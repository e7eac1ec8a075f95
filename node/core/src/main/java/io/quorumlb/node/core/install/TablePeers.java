package io.quorumlb.node.core.install;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.gossip.state.PeerRecord;
import io.quorumlb.node.core.network.state.InterfaceAddress;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.report.state.TableStatus;
import io.quorumlb.node.core.state.Hubs;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The reachable forwarders, as sources of connection entries and as substitutes for this node. */
final class TablePeers {
    /** The same limit as for node reachability in the cluster view. */
    private static final Duration REACHABLE_LIMIT = Duration.ofSeconds(2);

    /** After a start or a pause, the peers' gossip links reconnect within this time. */
    private static final Duration CONTACT_DELAY = Duration.ofSeconds(3);

    private final StepContext step;
    private final SortedMap<NodeId, NodeReport> reports = new TreeMap<>();

    TablePeers(StepContext step) {
        this.step = step;
        step.gossip().peers().forEach((node, record) -> {
            if (isReachable(record) && !step.settings().membership().isWitness(node)) {
                record.report().ifPresent(report -> reports.put(node, report));
            }
        });
    }

    private boolean isReachable(PeerRecord record) {
        return record.age(step.now)
                .filter(age -> age.compareTo(REACHABLE_LIMIT) <= 0)
                .isPresent();
    }

    /** Returns true while a silent peer may just not have been heard since this node started, resumed or was offline. */
    boolean mayBeMore() {
        return reports.size() + 1 < step.settings().forwarders().size()
                && (isRecent(step.gateways().observingSince()) || wasOfflineRecently());
    }

    /** Returns true if no client could reach this node a moment ago. */
    boolean wasOfflineRecently() {
        return step.datapath().table().offlineAt().filter(this::isRecent).isPresent();
    }

    private boolean isRecent(MonotonicTime time) {
        return step.now.since(time).compareTo(CONTACT_DELAY) < 0;
    }

    /** Returns true if a majority of the voters, which may go on without this node, is silent. */
    boolean isCutOff() {
        long present = step.settings().voters().stream()
                .filter(node -> node.equals(step.settings().self())
                        || Optional.ofNullable(step.gossip().peers().get(node))
                                .filter(this::isReachable)
                                .flatMap(PeerRecord::report)
                                .isPresent())
                .count();
        return present < step.settings().majority() && !isRecent(step.gateways().observingSince());
    }

    /**
     * Returns true if a peer forwards with a table that is not known to lack entries. A peer that has not been heard
     * yet counts only after a read barrier, which proves that other nodes run.
     */
    boolean canTakeTraffic() {
        return (mayBeMore() && step.log().caughtUp())
                || reports.entrySet().stream()
                        .anyMatch(peer -> step.log().cluster().nodes().isForwarding(peer.getKey())
                                && peer.getValue().announced()
                                && isUsable(peer.getKey()));
    }

    /**
     * Returns true if this node has applied what its peers have, and their switches send it copies. A transfer that
     * starts earlier could miss connections.
     */
    boolean areInStep() {
        if (mayBeMore() && (Hubs.of(step).isSpoke() || hearOtherForwarder())) {
            // The heartbeats are staggered, and the records of the other spokes arrive after those of the hubs.
            return false;
        }
        return reports.values().stream()
                .allMatch(report -> report.appliedIndex() <= step.log().appliedIndex()
                        && (status(report) == TableStatus.UNKNOWN
                                || !report.datapath().connected()
                                || sendsCopiesHere(report)));
    }

    /** Returns true if a peer hears a forwarder whose report has not arrived here. */
    private boolean hearOtherForwarder() {
        return step.gossip().peers().values().stream()
                .filter(this::isReachable)
                .flatMap(record -> record.covering().stream())
                .flatMap(received -> received.heartbeat().peers().entrySet().stream())
                .filter(age -> age.getValue().compareTo(REACHABLE_LIMIT) <= 0)
                .map(Map.Entry::getKey)
                .anyMatch(node -> step.settings().forwarders().contains(node)
                        && !node.equals(step.settings().self())
                        && !reports.containsKey(node));
    }

    /** Returns true if this node has no leader, while a peer has one and has applied more. */
    boolean areAheadOfStalledLog() {
        return step.log().leadership() instanceof Leadership.Searching
                && reports.values().stream()
                        .anyMatch(report -> !(report.leadership() instanceof Leadership.Searching)
                                && report.appliedIndex() > step.log().appliedIndex());
    }

    /** Returns true if a peer serves one of this node's gateway addresses. */
    boolean serveOwnGateways() {
        return step.log().cluster().model().segments().values().stream()
                .flatMap(segment -> segment.gateways(step.settings().self()).stream())
                .anyMatch(gateway -> reports.values().stream()
                        .anyMatch(report -> report.gateways().servedGateways().contains(gateway)));
    }

    private boolean sendsCopiesHere(NodeReport report) {
        return step.network().view().stream()
                .flatMap(view -> view.interfaces().values().stream())
                .map(InterfaceAddress::mac)
                .anyMatch(report.datapath().table().receivers()::contains);
    }

    /** Returns the peers whose controllers are reachable. */
    Set<NodeId> reachable() {
        return reports.keySet();
    }

    /** Returns the peers that can read their switch's table. */
    List<NodeId> sources() {
        return reports.entrySet().stream()
                .filter(peer -> !peer.getValue().datapath().failed())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns true if the peer reports a complete table. */
    boolean isComplete(NodeId peer) {
        NodeReport report = reports.get(peer);
        return report != null && status(report) == TableStatus.COMPLETE;
    }

    /** Returns true if the peer's table is not known to lack entries. A node that is out of service still gets copies. */
    boolean isUsable(NodeId peer) {
        NodeReport report = reports.get(peer);
        return isComplete(peer) || (report != null && status(report) == TableStatus.UNCONFIRMED);
    }

    private static TableStatus status(NodeReport report) {
        return report.datapath().table().status();
    }
}
