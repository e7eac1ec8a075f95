package io.quorumlb.node.core.install;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.forwarding.ReplicationPaths;
import io.quorumlb.node.core.install.state.TableGap;
import io.quorumlb.node.core.install.state.TableGap.Kind;
import io.quorumlb.node.core.install.state.TableState;
import io.quorumlb.node.core.memo.DecisionInputs;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.network.state.LinkCheck;
import io.quorumlb.node.core.network.state.LinkFault;
import io.quorumlb.node.core.report.state.BgpSession;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.SwitchSilence;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.ReadBack;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Notices the periods in which the switch missed copies of connections.
 *
 * <p>A controller cannot tell whether a pause or a partition also stopped its switch. The other nodes can, and fail its
 * gateways over in that case, so such a gap is only {@linkplain Kind#POSSIBLE possible} until the Raft log or a report shows that.
 */
final class TableGaps {
    private static final Duration DROP_CHECK_PERIOD = Duration.ofSeconds(2);

    private TableGaps() {}

    private record Cause(Kind kind, String reason) {}

    static void detect(StepContext step) {
        checkFlows(step);
        TableState table = step.datapath().table();
        long losses = step.datapath().outage().losses();
        if (losses != table.switchLosses()) {
            step.setConnectionTable(table.withSwitchLosses(losses));
            open(step, Kind.CERTAIN, "its switch stopped or restarted");
        }
        if (!table.assessed()) {
            step.datapath().snapshot().filter(_ -> step.log().caughtUp()).ifPresent(snapshot -> assess(step, snapshot));
        }
        if (step.datapath().table().assessed()) {
            checkConfirmations(step);
            checkSkippedPools(step);
            checkUnmerged(step);
            boolean offline = isOffline(step);
            if (offline) {
                step.setConnectionTable(step.datapath().table().withOfflineAt(Optional.of(step.now)));
            }
            follow(step, ongoingCause(step, offline));
        }
    }

    private static void checkConfirmations(StepContext step) {
        TableState table = step.datapath().table();
        long revision = step.log()
                .cluster()
                .handovers()
                .unconfirmed()
                .getOrDefault(step.settings().self(), 0L);
        if (revision > table.unconfirmedRevision()) {
            step.setConnectionTable(table.withUnconfirmedRevision(revision));
            open(step, Kind.POSSIBLE, "traffic moved without its confirmation");
        }
    }

    /** The switch derives reply entries as it writes an entry, and only for the pools whose flows it has. */
    private static void checkSkippedPools(StepContext step) {
        if (step.datapath().table().skippedPools().isEmpty()) {
            return;
        }
        SortedSet<Integer> skipped = new TreeSet<>(step.datapath().table().skippedPools());
        int before = skipped.size();
        step.datapath().verified().ifPresent(intent -> intent.pools().forEach(pool -> skipped.remove(pool.id())));
        if (skipped.size() < before) {
            step.setConnectionTable(step.datapath().table().withSkippedPools(skipped));
            open(step, Kind.TOLERATED, "a pool got its flows after the transfer");
        }
    }

    /** The switch of a node whose controller was absent can have the only entries of some connections. */
    private static void checkUnmerged(StepContext step) {
        TableState table = step.datapath().table();
        if (table.unmerged().isEmpty() || table.gap().isPresent()) {
            return;
        }
        var peers = new TablePeers(step);
        // Until it is complete, it needs this table as a source.
        peers.sources().stream()
                .filter(table.unmerged()::contains)
                .filter(peers::isComplete)
                .findFirst()
                .ifPresent(returned -> {
                    SortedSet<NodeId> merged = new TreeSet<>(peers.sources());
                    merged.remove(returned);
                    // A possible gap would become certain, and take the node out of traffic.
                    Kind kind = ownGatewaysHaveMoved(step) ? Kind.TOLERATED : Kind.POSSIBLE;
                    update(
                            step,
                            open(step, kind, "it was filled without the table of " + returned)
                                    .withMerged(merged));
                });
    }

    static void onResume(StepContext step) {
        open(step, Kind.POSSIBLE, "it was paused");
    }

    /**
     * Deletes the flows that drop unknown connections, on a node that has no leader and has not caught up with the Raft
     * log. It cannot finish its transfer, and its traffic cannot fail over.
     */
    static void stopDropping(StepContext step, SwitchSnapshot snapshot) {
        TableState table = step.datapath().table();
        if (!table.nextDropCheck().map(step.now::reached).orElse(true)) {
            return;
        }
        step.setConnectionTable(table.withNextDropCheck(Optional.of(step.now.plus(DROP_CHECK_PERIOD))));
        if (ReadBack.isFilling(snapshot)) {
            String reason = "it had no leader to finish its transfer";
            update(step, open(step, Kind.CERTAIN, reason).withKind(Kind.TOLERATED));
            step.logEvent(
                    Severity.WARNING,
                    "connection-table-abandoned",
                    "no leader; forwarding without the rest of the connection table");
            FlowReconciler.sendChange(step, FlowDelta.between(snapshot.ownFlows(), ReadBack.withoutFilling(snapshot)));
        }
    }

    private static void checkFlows(StepContext step) {
        TableState table = step.datapath().table();
        var inputs = DecisionInputs.of(step.datapath().snapshot());
        if (inputs.isSameAs(table.receivingInputs())) {
            return;
        }
        boolean receiving =
                step.datapath().snapshot().filter(ReadBack::receivesCopies).isPresent();
        step.setConnectionTable(table.withReceiving(receiving).withReceivingInputs(inputs));
        if (table.receiving() && !receiving) {
            open(step, Kind.CERTAIN, "its switch lost its flows");
        }
    }

    /** A switch that forwarded while its controller was down has missed nothing, and must see no flow change. */
    private static void assess(StepContext step, SwitchSnapshot snapshot) {
        step.setConnectionTable(step.datapath().table().withAssessed(true));
        ClusterState cluster = step.log().cluster();
        DeadReceivers.adopt(step, snapshot);
        if (ReadBack.isFilling(snapshot)) {
            open(step, Kind.CERTAIN, "its previous controller did not finish the transfer");
        } else if (!step.datapath().table().receiving() && !ReadBack.hasPools(snapshot)) {
            open(step, Kind.CERTAIN, "its switch started empty");
        } else if (!step.datapath().table().receiving()) {
            // During an upgrade the other tables have only just begun too.
            open(step, Kind.TOLERATED, "its switch had flows without a connection table");
        } else if (isJoining(step)) {
            // The switch of a removed node keeps its flows, but gets no copies.
            open(step, Kind.CERTAIN, "it is joining the cluster");
        } else if (step.log().cluster().isFailedOver(step.settings().self())
                && cluster.inService(step.settings().self())) {
            open(step, Kind.CERTAIN, "it counted as failed when its controller started");
        } else if (step.takeover().standalone().installs()) {
            open(step, Kind.TOLERATED, "its switch started empty without a leader");
        }
    }

    private static boolean isJoining(StepContext step) {
        ClusterNode self =
                step.log().cluster().nodes().members().get(step.settings().self());
        return self != null && self.isJoining();
    }

    /**
     * Returns true if no client can reach this node. It then loses nothing by staying out of traffic, and must do so:
     * clients may reach it again before it hears its peers.
     */
    private static boolean isOffline(StepContext step) {
        List<BgpSession> sessions = step.announcement().report().sessions();
        Collection<Attachment> links = step.settings().segments().values();
        return (!sessions.isEmpty()
                        && sessions.stream().noneMatch(BgpSession::established)
                        && step.log().cluster().vipOwners().values().stream()
                                .noneMatch(owner ->
                                        owner.node().equals(step.settings().self())))
                || (!links.isEmpty()
                        && links.stream()
                                .allMatch(link -> step.datapath().setup().isLinkDown(link.port())));
    }

    private static Optional<Cause> ongoingCause(StepContext step, boolean offline) {
        Optional<String> linkDown = ReplicationPaths.portWithoutCarrier(step);
        if (linkDown.isPresent()) {
            return Optional.of(new Cause(Kind.CERTAIN, "the link of port %s went down".formatted(linkDown.get())));
        }
        boolean cutOff = new TablePeers(step).isCutOff();
        if (cutOff && offline) {
            return Optional.of(new Cause(Kind.CERTAIN, "it lost contact with the routers and the other nodes"));
        }
        for (LinkCheck check : step.network().links().all()) {
            if (check.fault().orElse(null) instanceof LinkFault.OfSegment(String segment, String _)
                    && check.target().router().isEmpty()
                    && ReplicationPaths.carriesCopies(step, segment)) {
                // A certain gap would also keep it from serving its other segments.
                return Optional.of(new Cause(Kind.POSSIBLE, "it lost segment " + segment));
            }
        }
        if (!step.log().cluster().inService(step.settings().self())) {
            return Optional.of(new Cause(Kind.POSSIBLE, "it left service"));
        }
        if (step.datapath().silence() == SwitchSilence.UNEXPLAINED) {
            return Optional.of(new Cause(Kind.POSSIBLE, "its switch did not respond"));
        }
        // The routers move a rack's traffic within a second, before its peers count as unreachable.
        return cutOff || step.announcement().racks().lost()
                ? Optional.of(new Cause(Kind.POSSIBLE, "it lost contact with the other nodes"))
                : Optional.empty();
    }

    private static void follow(StepContext step, Optional<Cause> cause) {
        Optional<TableGap> gap = step.datapath().table().gap();
        if (cause.isPresent()) {
            Kind kind = cause.get().kind();
            if (gap.filter(known -> known.lasting().equals(Optional.of(kind))
                            && known.kind().compareTo(kind) >= 0)
                    .isEmpty()) {
                update(step, open(step, kind, cause.get().reason()).withLasting(Optional.of(kind)));
            }
        } else if (gap.isPresent()) {
            TableGap known =
                    gap.get().ongoing() ? open(step, gap.get().kind(), gap.get().reason()) : gap.get();
            if (known.kind() == Kind.POSSIBLE && ownGatewaysHaveMoved(step)) {
                update(step, known.withKind(Kind.CERTAIN));
            }
        }
    }

    /** Gossip can return before the Raft log does. */
    private static boolean ownGatewaysHaveMoved(StepContext step) {
        var peers = new TablePeers(step);
        return peers.areAheadOfStalledLog()
                ? peers.serveOwnGateways()
                : step.log().caughtUp()
                        && step.log().cluster().isFailedOver(step.settings().self());
    }

    /** Starts the repair again, because the transfers so far may have missed connections. Returns the new gap. */
    private static TableGap open(StepContext step, Kind kind, String reason) {
        TableState table = step.datapath().table();
        TableGap gap = table.gap()
                .filter(known -> known.kind().compareTo(kind) > 0)
                .map(known -> TableGap.of(known.kind(), known.reason(), step.now))
                .orElseGet(() -> TableGap.of(kind, reason, step.now));
        step.setConnectionTable(table.with()
                .gap(Optional.of(gap))
                .revision(table.revision() + 1)
                .build());
        return gap;
    }

    static void update(StepContext step, TableGap gap) {
        step.setConnectionTable(step.datapath().table().withGap(Optional.of(gap)));
    }
}
