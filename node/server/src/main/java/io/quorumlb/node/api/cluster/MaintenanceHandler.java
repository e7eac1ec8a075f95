package io.quorumlb.node.api.cluster;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Command.Service;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Outcome.Cause;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.GatewayId;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.wire.NodesCodec;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.request.MemberCommands;
import io.quorumlb.node.api.request.NodeNames;
import io.quorumlb.node.api.write.WritePlan;
import io.quorumlb.node.core.departure.Departure;
import io.quorumlb.node.core.departure.DepartureGuards;
import io.quorumlb.node.core.gateway.GatewayAssignment;
import io.quorumlb.node.core.query.RemainingNodes;
import io.quorumlb.node.core.report.ClusterView.NodeView;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.ForwardingNodes;
import io.quorumlb.node.core.report.NodeHealthEvaluator;
import io.quorumlb.node.core.report.SourceNatGaps;
import io.quorumlb.node.core.report.WitnessWarnings;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.peer.PeerLinks;
import io.quorumlb.node.peer.PeerRequest;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.node.wire.CountersCodec;
import io.quorumlb.proto.v1.DeparturePhase;
import io.quorumlb.proto.v1.GetCountersRequest;
import io.quorumlb.proto.v1.GetNodeMaintenanceRequest;
import io.quorumlb.proto.v1.GetNodeMaintenanceResponse;
import io.quorumlb.proto.v1.NodeCounters;
import io.quorumlb.proto.v1.NodeGateway;
import io.quorumlb.proto.v1.SetNodeMaintenanceRequest;
import io.quorumlb.proto.v1.SetNodeMaintenanceResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Handles SetNodeMaintenance and GetNodeMaintenance. */
public final class MaintenanceHandler {
    /** Short, because a waiting client polls again. */
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(1);

    private static final GetCountersRequest LISTENERS =
            GetCountersRequest.newBuilder().setListenersOnly(true).build();

    private final StateWatch watch;
    private final PeerLinks links;
    private final LongSupplier nanoTime;

    public MaintenanceHandler(StateWatch watch, PeerLinks links, LongSupplier nanoTime) {
        this.watch = watch;
        this.links = links;
        this.nanoTime = nanoTime;
    }

    public WritePlan set(SetNodeMaintenanceRequest request, Origin origin) {
        NodeState state = watch.current();
        NodeId node = NodeNames.find("node", request.getNode(), state.settings().nodes());
        MemberCommands.requireReason(request.getReason());
        var response = SetNodeMaintenanceResponse.newBuilder();
        if (request.getMaintenance() && state.settings().forwarders().contains(node)) {
            response.addAllWarnings(WitnessWarnings.blind(state, now()));
        }
        return WritePlan.of(command(state, node, request, origin), response.build());
    }

    private Command command(NodeState state, NodeId node, SetNodeMaintenanceRequest request, Origin origin) {
        String by = origin.author().map(author -> author.caller().name()).orElse("");
        if (!request.getMaintenance()) {
            return GatewayAssignment.skipHoldDown(state, node, now())
                    .orElseGet(() -> new Command.SetMaintenance(node, Service.IN, "", by, new TreeSet<>(), 0));
        }
        RemainingNodes remaining = RemainingNodes.without(state, node, now());
        Optional<String> objection =
                new DepartureGuards(state, node, now()).objection(DepartureGuards.Kind.MAINTENANCE);
        if (objection.isPresent() && !request.getForce()) {
            throw ApiErrors.rejected(new Outcome.Rejected(Cause.LIMIT, "node", objection.get()));
        }
        return new Command.SetMaintenance(
                node,
                Service.OUT,
                request.getReason(),
                by,
                remaining.staying(),
                request.getForce() ? 0 : remaining.required());
    }

    public GetNodeMaintenanceResponse get(GetNodeMaintenanceRequest request) {
        NodeState state = watch.current();
        NodeId node = NodeNames.find("node", request.getNode(), state.settings().nodes());
        NodeView view = ClusterViews.view(state, node, now());
        boolean witness = state.settings().membership().isWitness(node);
        Optional<String> gap = witness
                ? Optional.empty()
                : ForwardingNodes.of(state, now())
                        .missingListener(node, state.settings().forwarders());
        var response = GetNodeMaintenanceResponse.newBuilder()
                .setAnsweredBy(state.settings().self().value())
                .setNode(node.value())
                .setReachable(view.reachable())
                .setWitness(witness)
                .setUnproven(
                        Stream.concat(Stream.of(unverified(state, view)), SourceNatGaps.of(state, node, now()).stream())
                                .filter(text -> !text.isEmpty())
                                .collect(Collectors.joining("; ")))
                .setServing(gap.isEmpty()
                        && NodeHealthEvaluator.of(state, now()).stream()
                                .anyMatch(status -> status.node().equals(node) && status.serving()))
                .setLeader(state.leader().map(NodeId::value).orElse(""));
        state.cluster()
                .nodes()
                .maintenance(node)
                .ifPresent(maintenance -> response.setMaintenance(NodesCodec.toWire(node, maintenance)));
        view.record()
                .ifPresent(record -> response.setAnnounced(record.report().announced())
                        .setWithoutBgp(record.report().routes().withoutBgp())
                        .setNotAnnouncedReason(
                                record.report().announced()
                                        ? gap.orElse("")
                                        : record.report().notAnnouncedReason()));
        if (ClusterViews.isLeaving(state, node)) {
            Departure departure = Departure.of(state, node, now());
            response.setDeparturePhase(DeparturePhase.valueOf("DEPARTURE_PHASE_" + departure.phase()))
                    .setDepartureDetail(departure.detail());
        }
        gateways(state, node).forEach(response::addGateways);
        response.addAllIncompleteTables(RemainingNodes.incompleteTables(state, node, now()));
        response.addAllVips(VipListing.involving(state, node, now()));
        if (view.reachable() && !witness) {
            NodeCounters counters = node.equals(state.settings().self())
                    ? CountersCodec.toWire(state, LISTENERS, now())
                    : links.call(node, PeerRequest.counters(LISTENERS), PEER_TIMEOUT)
                            .join();
            if (counters.getAnswered()) {
                response.setPackets(counters.getListenersList().stream()
                                .mapToLong(listener -> listener.getReceived().getPackets()
                                        + listener.getReturned().getPackets())
                                .sum())
                        .setPacketsAgeMillis(counters.getAgeMillis());
            }
        }
        return response.build();
    }

    private static String unverified(NodeState state, NodeView view) {
        if (!view.reachable()) {
            return ClusterViews.describeUnreachable(view);
        }
        if (state.settings().membership().isWitness(view.node())) {
            return view.freshReport()
                    .flatMap(report -> ClusterViews.describeMissingVote(state, report))
                    .map("it "::concat)
                    .orElse("");
        }
        return Stream.concat(
                        state.cluster().model().pools().values().stream()
                                .flatMap(pool -> unverified(state, view, pool).stream()),
                        view
                                .freshReport()
                                .flatMap(report -> report.datapath()
                                        .table()
                                        .describeGap()
                                        .or(() -> ClusterViews.revisionGap(state.cluster(), report)))
                                .map(gap -> "it " + gap)
                                .stream())
                .collect(Collectors.joining("; "));
    }

    private static Optional<String> unverified(NodeState state, NodeView view, Pool pool) {
        long committed = state.cluster().generationNumber(pool.id());
        return ClusterViews.report(view, pool.id())
                .filter(report -> report.generation() == committed || ClusterViews.isAdjustingLoad(state, report))
                .map(report -> report.state() == InstallState.CONVERGED || ClusterViews.isAdjustingLoad(state, report)
                        ? Optional.<String>empty()
                        : Optional.of("pool %s: %s %s"
                                .formatted(pool.name(), report.state(), report.detail())
                                .strip()))
                .orElseGet(() -> Optional.of("pool %s: generation %d is pending".formatted(pool.name(), committed)));
    }

    private List<NodeGateway> gateways(NodeState state, NodeId node) {
        ClusterState cluster = state.cluster();
        return cluster.gateways().stream()
                .filter(gateway ->
                        gateway.home().equals(node) || cluster.ownerOf(gateway).equals(node))
                .map(gateway -> gateway(state, gateway))
                .toList();
    }

    private NodeGateway gateway(NodeState state, GatewayId gateway) {
        ClusterState cluster = state.cluster();
        SortedSet<IpAddress> addresses = cluster.addressesOf(gateway);
        NodeId owner = cluster.ownerOf(gateway);
        boolean responds = ClusterViews.view(state, owner, now())
                .freshReport()
                .filter(report -> report.gateways().servedGateways().containsAll(addresses))
                .isPresent();
        return NodeGateway.newBuilder()
                .setSegment(cluster.model()
                        .segments()
                        .find(gateway.segmentId())
                        .map(segment -> segment.name())
                        .orElse(""))
                .addAllAddresses(addresses.stream().map(IpAddress::toString).toList())
                .setHome(gateway.home().value())
                .setOwner(owner.value())
                .setAnswered(responds)
                .build();
    }

    private MonotonicTime now() {
        return new MonotonicTime(nanoTime.getAsLong());
    }
}
