package io.quorumlb.node.api.cluster;

import io.quorumlb.proto.v1.GetClusterStatusResponse;
import io.quorumlb.proto.v1.InstallState;
import io.quorumlb.proto.v1.LaggingPool;
import io.quorumlb.proto.v1.NodeReport;
import io.quorumlb.proto.v1.NodeStatus;
import io.quorumlb.proto.v1.PoolReport;
import io.quorumlb.proto.v1.PoolStatus;
import io.quorumlb.proto.v1.VerifiedRevision;
import io.quorumlb.proto.v1.Vip;
import io.quorumlb.service.NodeDisplays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Abridges a GetClusterStatus response to its problems, so that its size does not depend on the configuration. */
public final class BriefStatus {
    private static final int LISTED_MAX = 5;

    private BriefStatus() {}

    /**
     * Returns the brief form.
     *
     * @param pool the name of a pool to keep even if it is verified; may be unknown or empty
     */
    public static GetClusterStatusResponse of(GetClusterStatusResponse full, String pool) {
        Map<Integer, PoolStatus> pools =
                full.getPoolsList().stream().collect(Collectors.toMap(PoolStatus::getId, status -> status));
        var brief =
                full.toBuilder().clearPools().clearVips().clearTimedMembers().setPoolCount(pools.size());
        Set<Integer> named = new HashSet<>();
        var problems = new NodeProblems(full);
        Optional<PoolStatus> requested = full.getPoolsList().stream()
                .filter(status -> status.getName().equals(pool))
                .findFirst();
        brief.addAllProblems(problems.conditions("")).setRedundancyText(NodeDisplays.state(full.getRedundancy()));
        for (NodeStatus.Builder node : brief.getNodesBuilderList()) {
            node.addAllProblems(problems.of(node.build())).setState(NodeDisplays.state(node.build()));
            requested.ifPresent(
                    status -> node.setPoolVerification(NodeProblems.verification(node.getReport(), status)));
            List<String> owned = full.getVipsList().stream()
                    .filter(vip -> vip.getOwner().equals(node.getNode()))
                    .map(Vip::getAddress)
                    .toList();
            node.addAllOwnedVips(owned.subList(0, Math.min(owned.size(), LISTED_MAX)))
                    .setOwnedVipCount(owned.size());
            if (node.hasReport()) {
                abridge(node, pools, pool);
                node.getReport().getPoolsList().forEach(report -> named.add(report.getPoolId()));
            }
        }
        full.getPoolsList().stream()
                .filter(status ->
                        named.contains(status.getId()) || status.getName().equals(pool))
                .forEach(brief::addPools);
        full.getVipsList().stream()
                .filter(vip -> NodeDisplays.hasProblem(vip)
                        || !vip.getProvisionalHolder().isEmpty())
                .sorted(Comparator.comparing(vip -> !NodeDisplays.hasProblem(vip)))
                .limit(LISTED_MAX)
                .forEach(vip -> brief.addVips(vip.toBuilder().setDisplay(NodeDisplays.state(vip))));
        return brief.build();
    }

    private static void abridge(NodeStatus.Builder node, Map<Integer, PoolStatus> pools, String requested) {
        NodeReport full = node.getReport();
        List<LaggingPool> laggingPools =
                full.getDatapath().getVerifiedRevision().getLaggingPoolsList();
        Set<Integer> lagging = laggingPools.stream().map(LaggingPool::getPoolId).collect(Collectors.toSet());
        NodeReport.Builder report =
                node.getReportBuilder().clearPools().clearPeers().clearVips();
        if (report.hasTakeover()) {
            report.getTakeoverBuilder().clearHeld();
        }
        Set<Integer> kept = new HashSet<>();
        int verified = 0;
        int unverified = 0;
        for (PoolReport installed : full.getPoolsList()) {
            PoolStatus pool = pools.get(installed.getPoolId());
            if (pool == null) {
                continue;
            }
            boolean current = installed.getState() == InstallState.INSTALL_STATE_CONVERGED
                    && installed.getGeneration() == pool.getGeneration()
                    && !lagging.contains(pool.getId());
            verified += current ? 1 : 0;
            unverified += current ? 0 : 1;
            if (pool.getName().equals(requested) || (!current && unverified <= LISTED_MAX)) {
                report.addPools(installed);
                kept.add(pool.getId());
            }
        }
        if (!laggingPools.isEmpty()) {
            VerifiedRevision.Builder revision =
                    report.getDatapathBuilder().getVerifiedRevisionBuilder().clearLaggingPools();
            laggingPools.stream()
                    .filter(pool -> kept.contains(pool.getPoolId()))
                    .forEach(revision::addLaggingPools);
        }
        node.setVerifiedPools(verified);
    }
}
