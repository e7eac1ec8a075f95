package io.quorumlb.node.api.cluster;

import io.quorumlb.proto.v1.ConnectionTableReport;
import io.quorumlb.proto.v1.ConnectionTableState;
import io.quorumlb.proto.v1.GetClusterStatusResponse;
import io.quorumlb.proto.v1.InstallState;
import io.quorumlb.proto.v1.LaggingPool;
import io.quorumlb.proto.v1.NodeReport;
import io.quorumlb.proto.v1.NodeStatus;
import io.quorumlb.proto.v1.PoolReport;
import io.quorumlb.proto.v1.PoolStatus;
import io.quorumlb.service.NodeDisplays.Forwarding;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Describes the problems of nodes that need an operator. Without a leader, the lost quorum stands for its effects. */
final class NodeProblems {
    private static final int POOLS_MAX = 5;

    /** The conditions that the status of a service or a VIP shows. */
    private static final Set<String> SHOWN_ELSEWHERE = Set.of("pool-empty", "second-primary", "vip-conflict");

    private static final Set<String> EFFECTS_OF_NO_QUORUM = Set.of("no-leader", "no-lease");

    private final GetClusterStatusResponse status;
    private final Map<Integer, PoolStatus> pools;
    private final boolean leaderless;

    NodeProblems(GetClusterStatusResponse status) {
        this.status = status;
        pools = status.getPoolsList().stream().collect(Collectors.toMap(PoolStatus::getId, pool -> pool));
        leaderless = status.getLeaderlessMillis() > 0;
    }

    /** Returns one message per problem. Maintenance explains the absence of a node. */
    List<String> of(NodeStatus node) {
        if (!node.getReachable()) {
            return node.hasMaintenance() ? List.of() : List.of(silence(node));
        }
        NodeReport report = node.getReport();
        List<String> problems = new ArrayList<>();
        switch (Forwarding.of(node)) {
            case NOT_FORWARDING ->
                problems.add(
                        report.getNotAnnouncedReason().isEmpty()
                                ? "it takes no traffic"
                                : report.getNotAnnouncedReason());
            case PARTLY_FORWARDING -> problems.add(report.getRoutes().getGaps(0).getReason());
            case MAINTENANCE, WITNESS, FORWARDING, IDLE -> {}
        }
        if (!node.hasMaintenance()) {
            problems.addAll(ofPools(report));
        }
        ConnectionTableReport table = report.getDatapath().getConnectionTable();
        if (!table.getReason().isEmpty()
                && !(leaderless && table.getState() == ConnectionTableState.CONNECTION_TABLE_STATE_UNCONFIRMED)) {
            problems.add("connection table %s because %s"
                    .formatted(label(table.getState(), "CONNECTION_TABLE_STATE_"), table.getReason()));
        }
        problems.addAll(conditions(node.getNode()));
        return problems;
    }

    private static String silence(NodeStatus node) {
        long seconds = Integer.toUnsignedLong(node.getAgeMillis()) / 1_000;
        if (!node.getHeard()) {
            return "never seen";
        }
        return "no report for "
                + (seconds < 120 ? seconds + " s" : seconds < 7_200 ? seconds / 60 + " min" : seconds / 3_600 + " h");
    }

    /**
     * Returns the conditions that concern a node, whoever reports them, without the effects of a lost node.
     *
     * @param node empty for the cluster
     */
    List<String> conditions(String node) {
        Set<String> lost = status.getNodesList().stream()
                .filter(other -> !other.getReachable())
                .map(other -> "node/" + other.getNode())
                .collect(Collectors.toSet());
        return status.getNodesList().stream()
                .filter(NodeStatus::getReachable)
                .flatMap(reporter -> reporter.getReport().getConditionsList().stream())
                .filter(condition -> condition.getSubject().getNode().equals(node)
                        && !lost.contains(condition.getSubject().getObject())
                        && !SHOWN_ELSEWHERE.contains(condition.getCode())
                        && !(leaderless && EFFECTS_OF_NO_QUORUM.contains(condition.getCode())))
                .map(condition -> "%s [%s]".formatted(condition.getText(), condition.getCode()))
                .distinct()
                .toList();
    }

    /** Groups the first unverified pools by their reason. */
    private List<String> ofPools(NodeReport report) {
        Map<String, List<String>> names = new LinkedHashMap<>();
        report.getPoolsList().stream()
                .filter(installed -> !leaderless || installed.getState() != InstallState.INSTALL_STATE_FROZEN)
                .flatMap(installed -> Optional.ofNullable(pools.get(installed.getPoolId()))
                        .flatMap(pool -> obstacle(report, installed, pool).map(why -> Map.entry(why, pool.getName())))
                        .stream())
                .limit(POOLS_MAX)
                .forEach(pool -> names.computeIfAbsent(pool.getKey(), _ -> new ArrayList<>())
                        .add(pool.getValue()));
        return names.entrySet().stream()
                .map(group -> "%s %s: %s"
                        .formatted(
                                group.getValue().size() == 1 ? "pool" : "pools",
                                String.join(", ", group.getValue()),
                                group.getKey()))
                .toList();
    }

    /** Returns the generation that a node has verified, or the obstacle. */
    static String verification(NodeReport report, PoolStatus pool) {
        return report.getPoolsList().stream()
                .filter(installed -> installed.getPoolId() == pool.getId())
                .findFirst()
                .map(installed -> obstacle(report, installed, pool).orElse("generation " + pool.getGeneration()))
                .orElse("no report yet");
    }

    private static Optional<String> obstacle(NodeReport report, PoolReport installed, PoolStatus pool) {
        if (installed.getState() != InstallState.INSTALL_STATE_CONVERGED) {
            return Optional.of(label(installed.getState(), "INSTALL_STATE_")
                    + (installed.getDetail().isEmpty() ? "" : ", " + installed.getDetail()));
        }
        if (installed.getGeneration() != pool.getGeneration()) {
            return Optional.of("has generation %d, not %d".formatted(installed.getGeneration(), pool.getGeneration()));
        }
        return report.getDatapath().getVerifiedRevision().getLaggingPoolsList().stream()
                .filter(lagging -> lagging.getPoolId() == pool.getId())
                .map(LaggingPool::getReason)
                .findFirst();
    }

    private static String label(Enum<?> value, String prefix) {
        return value.name().replace(prefix, "").toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
