package io.quorumlb.node.core.report;

import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.PoolHandover;
import io.quorumlb.maglev.Digest;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.forwarding.DigestAgreement;
import io.quorumlb.node.core.forwarding.ServedPools;
import io.quorumlb.node.core.install.state.BuiltTable;
import io.quorumlb.node.core.install.state.SwitchState;
import io.quorumlb.node.core.network.NeighbourResolution;
import io.quorumlb.node.core.report.state.Defect;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.core.report.state.PoolReport;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.slot.SlotSets;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** Builds a node's report on one pool. A new input must also be tracked by {@link PoolReports}. */
public final class PoolReportBuilder {

    private PoolReportBuilder() {}

    /** Returns the report, without reusing an earlier one. */
    public static PoolReport build(NodeState state, Pool pool, MonotonicTime now) {
        SwitchState datapath = state.datapath();
        Optional<ServedPool> inSwitch = datapath.comparison().verifiedPool(pool.id());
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
                hasOlderConnections(state, pool),
                datapath.handovers().installedRevision(pool.id()));
    }

    private static boolean hasOlderConnections(NodeState state, Pool pool) {
        PoolHandover handover = state.cluster().handovers().pools().get(pool.id());
        return handover != null && !state.datapath().handovers().isQuiet(pool.id(), handover);
    }

    private static InstallState installState(
            NodeState state,
            Pool pool,
            Optional<ServedPool> verified,
            Optional<PoolGeneration> generation,
            Optional<BuiltTable> built,
            Optional<Digest> installed) {
        SwitchState datapath = state.datapath();
        boolean witness = state.settings().isWitness();
        if (datapath.snapshot().isEmpty() && !witness) {
            return InstallState.NO_SWITCH;
        }
        if (!state.log().caughtUp()) {
            return InstallState.LAGGING;
        }
        if (generation.isEmpty()) {
            return witness || datapath.verified().isPresent() ? InstallState.CONVERGED : InstallState.INSTALLING;
        }
        if (built.isPresent() && !built.get().asExpected()) {
            return DigestAgreement.diverged(state, pool, generation.get()).isPresent()
                    ? InstallState.DIVERGED
                    : InstallState.MISMATCH;
        }
        if (witness) {
            return built.isPresent() ? InstallState.CONVERGED : InstallState.LAGGING;
        }
        if (verified.map(ServedPool::generation)
                        .equals(Optional.of(generation.get().number()))
                && isFailOpenVerified(datapath, pool.id(), verified)
                && datapath.lease().enforces(generation.get())
                && installed.equals(Optional.of(generation.get().expected()))) {
            return InstallState.CONVERGED;
        }
        ServedPool serving = datapath.serving().get(pool.id());
        boolean held =
                serving == null || serving.generation() != generation.get().number();
        boolean lacksGrant =
                generation.get().primacy().filter(primacy -> primacy.unleased()).isPresent()
                        && !datapath.lease().isGranted(generation.get());
        return built.isPresent() && held && !lacksGrant ? InstallState.WAITING_NEIGHBOUR : InstallState.INSTALLING;
    }

    /**
     * Returns the state of a verified pool. A node may hold the table and still be out of service or without a leader.
     */
    static InstallState service(NodeState state, MonotonicTime now) {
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
        List<ServedMember> missing = ServedPools.withoutMac(
                ServedPools.of(state.cluster(), NeighbourResolution.memberMacs(step), table, before, new TreeMap<>()),
                table);
        Optional<String> unattached = missing.stream()
                .map(ServedMember::segment)
                .filter(segment ->
                        !segment.isEmpty() && !state.settings().segments().containsKey(segment))
                .findFirst();
        if (unattached.isPresent()) {
            return "no link to segment " + unattached.get();
        }
        // All addresses may have been resolved since the table was last evaluated.
        return missing.isEmpty()
                ? ""
                : "no MAC address for %s"
                        .formatted(missing.stream()
                                .map(member -> unresolved(state, member))
                                .distinct()
                                .toList());
    }

    /** Names the address that does not resolve: for a member behind a router, that is the router. */
    private static String unresolved(NodeState state, ServedMember member) {
        Model model = state.cluster().model();
        IpAddress nextHop = model.members()
                .find(member.id())
                .map(found -> model.nextHop(found, state.settings().nextHops()))
                .orElse(member.address());
        return nextHop.equals(member.address()) ? nextHop.toString() : "router " + nextHop;
    }
}
