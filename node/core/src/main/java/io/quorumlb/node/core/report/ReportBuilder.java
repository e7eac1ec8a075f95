package io.quorumlb.node.core.report;

import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.ownership.NodeLink;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.PoolHandover;
import io.quorumlb.maglev.Digest;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.forwarding.DigestAgreement;
import io.quorumlb.node.core.forwarding.SwitchIntents;
import io.quorumlb.node.core.forwarding.state.RouteState;
import io.quorumlb.node.core.gateway.PeerPathProbe;
import io.quorumlb.node.core.install.state.BuiltTable;
import io.quorumlb.node.core.install.state.SwitchSetup;
import io.quorumlb.node.core.install.state.SwitchState;
import io.quorumlb.node.core.network.AddressRedirects;
import io.quorumlb.node.core.report.state.Defect;
import io.quorumlb.node.core.report.state.GatewayReport;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.report.state.PoolReport;
import io.quorumlb.node.core.report.state.SwitchReport;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.flow.SwitchDatabase;
import io.quorumlb.ovs.pipeline.SlotSets;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedPool;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Builds the report that a node publishes about itself. */
public final class ReportBuilder {
    /** Keeps the report small on an interface with many addresses. */
    private static final int UPLINK_ADDRESSES_MAX = 64;

    /** A connection that is idle for longer does not prolong a handover of the released flows. */
    private static final Duration SILENCE = Duration.ofHours(1);

    private ReportBuilder() {}

    public static NodeReport report(NodeState state, MonotonicTime now) {
        SortedMap<NodeId, Duration> peers = new TreeMap<>();
        state.gossip().peers().forEach((node, held) -> held.age(now).ifPresent(age -> peers.put(node, age)));
        RouteState announcement = state.announcement();
        return new NodeReport(
                state.leadership(),
                state.appliedIndex(),
                state.committed().known(),
                datapath(state, now),
                pools(state, now),
                announcement.announced(),
                announcement.announced() ? "" : announcement.notAnnouncedReason(),
                announcement.report(),
                state.service().wantsOut(),
                state.service().returning(),
                peers,
                gateways(state),
                state.certificates().known(),
                state.settings().featureLevel(),
                state.settings().disk(),
                NodeProblems.of(state).messages(),
                state.defectsInEffect());
    }

    private static GatewayReport gateways(NodeState state) {
        SortedSet<IpAddress> answersFor = new TreeSet<>();
        if (state.log().caughtUp()) {
            state.datapath().verified().stream()
                    .flatMap(verified -> verified.segments().values().stream())
                    .forEach(segment -> answersFor.addAll(segment.gateways()));
            answersFor.removeIf(address -> AddressRedirects.attachmentOf(
                            state.settings(), state.cluster().model(), address)
                    .filter(link ->
                            !AddressRedirects.reachesSwitch(state.network().view(), link, address))
                    .isPresent());
        }
        return new GatewayReport(
                PeerPathProbe.localAddresses(state.settings(), state.network().view()),
                PeerPathProbe.answering(state),
                answersFor,
                uplinkAddresses(state),
                links(state),
                state.gateways().vips().report());
    }

    private static SortedMap<String, NodeLink> links(NodeState state) {
        SortedMap<String, NodeLink> links = new TreeMap<>();
        state.settings()
                .segments()
                .forEach((segment, attachment) -> state.network()
                        .view()
                        .map(view -> view.interfaces().get(attachment.interfaceName()))
                        .ifPresent(own -> links.put(segment, new NodeLink(own.mac(), attachment.shared()))));
        return links;
    }

    private static SortedSet<IpAddress> uplinkAddresses(NodeState state) {
        return state.network().view().stream()
                .flatMap(view ->
                        Optional.ofNullable(
                                view.interfaces().get(state.settings().uplink().interfaceName()))
                                .stream())
                .flatMap(link -> link.addresses().stream())
                .filter(IpAddress::routable)
                .limit(UPLINK_ADDRESSES_MAX)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static SwitchReport datapath(NodeState state, MonotonicTime now) {
        SwitchState datapath = state.datapath();
        return new SwitchReport(
                datapath.snapshot().isPresent(),
                datapath.dump().isUntried(),
                datapath.dump().failure(),
                datapath.setup().database().map(SwitchDatabase::version).orElse(""),
                datapath.setup().database().map(SwitchSetup::datapath).orElse(""),
                datapath.snapshot().map(snapshot -> snapshot.foreign().size()).orElse(0),
                datapath.repairs().counts(),
                datapath.repairs().contested().isPresent(),
                datapath.dump().flowModsSent(),
                datapath.dump().failClosed(),
                datapath.outage().restarts(),
                datapath.outage().last(),
                datapath.snapshot().isPresent() ? now.since(datapath.dump().at()) : Duration.ZERO,
                state.fingerprint().known(),
                datapath.table().report());
    }

    private static List<PoolReport> pools(NodeState state, MonotonicTime now) {
        SortedMap<Integer, ServedPool> verified = state.datapath().comparison().verifiedPools();
        return state.cluster().model().pools().values().stream()
                .map(pool -> pool(state, pool, Optional.ofNullable(verified.get(pool.id())), now))
                .toList();
    }

    public static PoolReport pool(NodeState state, Pool pool, MonotonicTime now) {
        return pool(
                state,
                pool,
                Optional.ofNullable(
                        state.datapath().comparison().verifiedPools().get(pool.id())),
                now);
    }

    private static PoolReport pool(NodeState state, Pool pool, Optional<ServedPool> inSwitch, MonotonicTime now) {
        SwitchState datapath = state.datapath();
        Optional<PoolGeneration> generation = state.cluster().generation(pool.id());
        // A table built from an earlier generation is irrelevant to this one.
        Optional<BuiltTable> built = Optional.ofNullable(datapath.built().get(pool.id()))
                .filter(table -> generation.equals(Optional.of(table.generation())));
        Optional<Digest> installed =
                Optional.ofNullable(datapath.dump().installed().get(pool.id()));
        Optional<Digest> expected = generation.map(PoolGeneration::expected);
        InstallState verified = installState(state, pool, inSwitch, generation, built, installed);
        InstallState install = verified == InstallState.CONVERGED ? service(state, now) : verified;
        return new PoolReport(
                pool.id(),
                state.cluster().generationNumber(pool.id()),
                expected,
                built.map(BuiltTable::digest),
                installed,
                install,
                datapath.quarantine()
                        .of(Defect.Scope.POOL, pool.id())
                        .map(defect -> Defects.describe(state.cluster().model(), defect))
                        .orElseGet(() -> detail(state, install, built)),
                state.planning().pool(pool.id()).holds(),
                Optional.ofNullable(datapath.dump().installed().get(SlotSets.failOpen(pool.id()))),
                built.flatMap(BuiltTable::upgradeTable).map(BuiltTable.UpgradeTable::digest),
                hasOlderConnections(state, pool, now),
                datapath.handovers().installedRevision(pool.id()));
    }

    private static boolean hasOlderConnections(NodeState state, Pool pool, MonotonicTime now) {
        PoolHandover handover = state.cluster().handovers().pools().get(pool.id());
        if (handover != null) {
            return !state.datapath().handovers().isQuiet(pool.id(), handover);
        }
        return state.cluster().isInHandover(pool.id())
                && Optional.ofNullable(state.counters().olderActiveAt().get(pool.id()))
                        .filter(activeAt -> now.since(activeAt).compareTo(SILENCE) >= 0)
                        .isEmpty();
    }

    private static InstallState installState(
            NodeState state,
            Pool pool,
            Optional<ServedPool> verified,
            Optional<PoolGeneration> generation,
            Optional<BuiltTable> built,
            Optional<Digest> installed) {
        SwitchState datapath = state.datapath();
        if (datapath.snapshot().isEmpty()) {
            return InstallState.NO_SWITCH;
        }
        if (!state.log().caughtUp()) {
            return InstallState.LAGGING;
        }
        if (generation.isEmpty()) {
            return datapath.verified().isPresent() ? InstallState.CONVERGED : InstallState.INSTALLING;
        }
        if (built.isPresent() && !built.get().asExpected()) {
            return DigestAgreement.diverged(state, pool, generation.get()).isPresent()
                    ? InstallState.DIVERGED
                    : InstallState.MISMATCH;
        }
        if (verified.map(ServedPool::generation)
                        .equals(Optional.of(generation.get().number()))
                && isFailOpenVerified(datapath, pool.id(), verified)
                && installed.equals(Optional.of(generation.get().expected()))) {
            return InstallState.CONVERGED;
        }
        ServedPool serving = datapath.serving().get(pool.id());
        boolean held =
                serving == null || serving.generation() != generation.get().number();
        return built.isPresent() && held ? InstallState.WAITING_NEIGHBOUR : InstallState.INSTALLING;
    }

    /**
     * Returns the state of a verified pool. A node may hold the table and still be out of service or without a leader.
     */
    private static InstallState service(NodeState state, MonotonicTime now) {
        if (!state.cluster().inService(state.settings().self())) {
            return InstallState.NOT_SERVING;
        }
        return state.log().frozen(now) ? InstallState.FROZEN : InstallState.CONVERGED;
    }

    /** The fail-open table can change without a new generation, when a member that is down is drained. */
    private static boolean isFailOpenVerified(SwitchState datapath, int poolId, Optional<ServedPool> verified) {
        Optional<SlotTable> desired =
                Optional.ofNullable(datapath.serving().get(poolId)).flatMap(ServedPool::failOpen);
        return verified.flatMap(ServedPool::failOpen).equals(desired);
    }

    private static String detail(NodeState state, InstallState install, Optional<BuiltTable> built) {
        return switch (install) {
            case NO_SWITCH -> state.datapath().dump().failure();
            case LAGGING -> "has not caught up with the Raft log yet";
            case MISMATCH, DIVERGED ->
                "built %s"
                        .formatted(built.map(table -> table.digest().toString()).orElse("nothing"));
            case WAITING_NEIGHBOUR ->
                built.map(table -> waitingFor(state, table)).orElse("");
            case NOT_SERVING ->
                state.cluster().outOfService().getOrDefault(state.settings().self(), "");
            case FROZEN -> "no Raft leader; forwarding with the last generation";
            case INSTALLING ->
                state.fingerprint().accepted()
                        ? ""
                        : state.fingerprint().problem().isEmpty()
                                ? "waiting for the hash fingerprints of this switch and its peers"
                                : state.fingerprint().problem();
            case CONVERGED -> "";
        };
    }

    private static String waitingFor(NodeState state, BuiltTable table) {
        var step = new StepContext(state, state.steppedAt());
        Optional<ServedPool> before = Optional.ofNullable(
                state.datapath().serving().get(table.generation().poolId()));
        List<ServedMember> missing =
                SwitchIntents.withoutMac(SwitchIntents.served(step, table, before, new TreeMap<>()), table);
        // All addresses may have been resolved since the table was last evaluated.
        return missing.isEmpty()
                ? ""
                : "no MAC address for %s"
                        .formatted(missing.stream()
                                .map(member -> unresolved(state.cluster().model(), member))
                                .distinct()
                                .toList());
    }

    /** Names the address that does not resolve: for a member behind a router, that is the router. */
    private static String unresolved(Model model, ServedMember member) {
        IpAddress nextHop =
                model.members().find(member.id()).map(model::nextHop).orElse(member.address());
        return nextHop.equals(member.address()) ? nextHop.toString() : "router " + nextHop;
    }
}
