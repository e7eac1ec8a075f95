package io.quorumlb.lbctl.output;

import io.quorumlb.proto.v1.GetClusterStatusResponse;
import io.quorumlb.proto.v1.HashAlgorithm;
import io.quorumlb.proto.v1.InstallState;
import io.quorumlb.proto.v1.NodeStatus;
import io.quorumlb.proto.v1.PoolReport;
import io.quorumlb.proto.v1.PoolStatus;
import io.quorumlb.proto.v1.SlotFunction;
import io.quorumlb.proto.v1.SourceNatReport;
import io.quorumlb.proto.v1.SwitchReport;
import io.quorumlb.proto.v1.TimedMember;
import io.quorumlb.proto.v1.Vip;
import io.quorumlb.service.NodeDisplays;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Shows the cluster status: verdict, nodes, each pool's state on each node, and problems. */
public final class ClusterStatusView implements View<GetClusterStatusResponse> {
    private static final int DIGEST_DIGITS = 16;
    private static final int FAILOVER_MILLIS_DEFAULT = 600;
    private static final int VIPS_MAX = 20;

    @Override
    public void show(GetClusterStatusResponse status, Page page) {
        page.line(new Cell(status.getVerdict(), status.getConverged() ? Cell.Tone.GOOD : Cell.Tone.BAD));
        page.line("cluster %s, reported by %s, revision %d%s%s%s"
                .formatted(
                        status.getClusterId(),
                        status.getAnsweredBy(),
                        status.getRevision(),
                        slotFunction(status),
                        failoverTime(status),
                        page.width() == Page.Width.WIDE ? ", feature level " + status.getFeatureLevel() : ""));
        if (!status.getFeatureLevelHeldBy().isEmpty()) {
            page.line(new Cell(
                    "feature level is held at %d: %s"
                            .formatted(status.getFeatureLevel(), status.getFeatureLevelHeldBy()),
                    Cell.Tone.WARNING));
        }
        status.getWarningsList().forEach(warning -> page.line(new Cell("warning: " + warning, Cell.Tone.WARNING)));
        page.blankLine().table(NodeTable.table(status.getNodesList(), page.width()));
        page.blankLine().table(pools(status));
        showForwarding(status, page);
        showVips(status, page);
        showEmptyPools(status, page);
        showHandovers(status, page);
        showHolds(status, page);
        showTimers(status, page);
        showUnprotected(status, page);
        showProblems(status, page);
        if (status.hasRedundancy()) {
            RedundancyText.show(status.getRedundancy(), page.blankLine());
        }
    }

    /** No warning, because the count rises during every restart. A node reports a problem if it lasts. */
    private static void showUnprotected(GetClusterStatusResponse status, Page page) {
        List<String> counts = new ArrayList<>();
        for (NodeStatus node : status.getNodesList()) {
            SourceNatReport report = node.getReport().getDatapath().getSourceNat();
            if (node.getReachable() && report.getUnprotectedConnections() > 0) {
                counts.add("%s on %s".formatted(unprotected(report), node.getNode()));
            }
        }
        if (!counts.isEmpty()) {
            page.blankLine().line("unprotected source NAT connections: " + String.join(", ", counts));
        }
    }

    /** Describes the number of a node's unprotected connections. A node reports 1 if it knows of none, but may have some. */
    public static String unprotected(SourceNatReport report) {
        long count = report.getUnprotectedConnections();
        return report.getUnknownReason().isEmpty()
                ? Long.toString(count)
                : "%s (%s)".formatted(count > 1 ? "at least " + count : "unknown", report.getUnknownReason());
    }

    /** Names only a time that an operator has set. */
    private static String failoverTime(GetClusterStatusResponse status) {
        int millis = status.getFailoverTimeMillis();
        return millis == 0 || millis == FAILOVER_MILLIS_DEFAULT ? "" : ", failover time %dms".formatted(millis);
    }

    private static String slotFunction(GetClusterStatusResponse status) {
        return status.getSlotFunction() == SlotFunction.SLOT_FUNCTION_UNSPECIFIED
                ? ""
                : ", slot function "
                        + EnumNames.lower(SlotFunction.class, status.getSlotFunctionValue())
                                .replace('_', '-');
    }

    /** Abbreviates a digest for display. */
    public static String shortDigest(String hex) {
        return hex.length() > DIGEST_DIGITS ? hex.substring(0, DIGEST_DIGITS) : hex;
    }

    private static Table pools(GetClusterStatusResponse status) {
        Table table = new Table(
                        "POOL",
                        "NODE",
                        ">GENERATION",
                        "ALGORITHM",
                        "EXPECTED",
                        "BUILT",
                        "INSTALLED",
                        "STATE",
                        ">AGE",
                        "DETAIL")
                .wideOnly("BUILT", "AGE", "DETAIL");
        for (PoolStatus pool : status.getPoolsList()) {
            String algorithm = EnumNames.lower(HashAlgorithm.class, pool.getAlgorithmValue());
            for (NodeStatus node : status.getNodesList()) {
                if (node.getWitness()) {
                    continue;
                }
                Optional<PoolReport> report = node.getReport().getPoolsList().stream()
                        .filter(candidate -> candidate.getPoolId() == pool.getId())
                        .findFirst();
                Cell name = Cell.of(pool.getName());
                Cell nodeName = Cell.of(node.getNode());
                report.map(found -> detail(pool, node, found))
                        .filter(detail -> !detail.isEmpty())
                        .ifPresent(detail -> table.note(
                                "pool %s on %s: %s".formatted(pool.getName(), node.getNode(), detail),
                                Cell.Tone.WARNING));
                report.ifPresentOrElse(
                        found -> table.row(
                                name,
                                nodeName,
                                Cell.of(found.getGeneration()),
                                Cell.of(algorithm),
                                Cell.of(shortDigest(found.getExpectedDigest())),
                                digestCell(found.getBuiltDigest(), found),
                                digestCell(found.getInstalledDigest(), found),
                                state(pool, node, found),
                                Cell.of(readBackAge(node)),
                                Cell.of(detail(pool, node, found))),
                        () -> table.row(
                                name,
                                nodeName,
                                Cell.of(""),
                                Cell.of(algorithm),
                                Cell.of(shortDigest(pool.getExpectedDigest())),
                                Cell.of(""),
                                Cell.of(""),
                                new Cell("UNREPORTED", Cell.Tone.BAD),
                                Cell.of(""),
                                Cell.of("no report for this pool from " + node.getNode())));
            }
        }
        return table;
    }

    /** Returns a digest, highlighted if it differs from the expected digest. */
    private static Cell digestCell(String digest, PoolReport report) {
        Cell cell = Cell.of(shortDigest(digest));
        return digest.equals(report.getExpectedDigest()) ? cell : cell.withTone(Cell.Tone.BAD);
    }

    /** Returns the time since the switch was read, including the age of the node's report. */
    private static String readBackAge(NodeStatus node) {
        SwitchReport datapath = node.getReport().getDatapath();
        return datapath.getConnected()
                ? DurationText.ofMillis(Integer.toUnsignedLong(node.getAgeMillis())
                        + Integer.toUnsignedLong(datapath.getReadBackAgeMillis()))
                : "";
    }

    private static Cell state(PoolStatus pool, NodeStatus node, PoolReport report) {
        boolean current = node.getReachable() && report.getGeneration() == pool.getGeneration();
        Cell.Tone tone = switch (report.getState()) {
            case INSTALL_STATE_CONVERGED -> current ? Cell.Tone.GOOD : Cell.Tone.WARNING;
            case INSTALL_STATE_INSTALLING,
                    INSTALL_STATE_WAITING_NEIGHBOUR,
                    INSTALL_STATE_LAGGING,
                    INSTALL_STATE_FROZEN -> Cell.Tone.WARNING;
            case INSTALL_STATE_UNSPECIFIED,
                    INSTALL_STATE_MISMATCH,
                    INSTALL_STATE_DIVERGED,
                    INSTALL_STATE_NOT_SERVING,
                    INSTALL_STATE_NO_SWITCH,
                    UNRECOGNIZED -> Cell.Tone.BAD;
        };
        return new Cell(EnumNames.upper(InstallState.class, report.getStateValue()), tone);
    }

    private static String detail(PoolStatus pool, NodeStatus node, PoolReport report) {
        StringBuilder detail = new StringBuilder();
        if (!node.getReachable()) {
            detail.append("as of ")
                    .append(DurationText.ofMillis(node.getAgeMillis()))
                    .append(" ago; ");
        }
        if (report.getGeneration() != pool.getGeneration()) {
            detail.append("committed generation is ")
                    .append(pool.getGeneration())
                    .append("; ");
        }
        detail.append(report.getDetail());
        String text = detail.toString();
        return text.endsWith("; ") ? text.substring(0, text.length() - 2) : text;
    }

    /** Names the pools of each mode, unless all have the default. */
    private static void showForwarding(GetClusterStatusResponse status, Page page) {
        if (status.getPoolsList().stream().allMatch(pool -> ForwardingText.isNat(pool.getForwardingValue()))) {
            return;
        }
        page.blankLine();
        status.getPoolsList().stream()
                .collect(Collectors.groupingBy(
                        pool -> ForwardingText.name(pool.getForwardingValue()),
                        TreeMap::new,
                        Collectors.mapping(PoolStatus::getName, Collectors.toList())))
                .forEach(
                        (mode, pools) -> page.line("pools with forwarding %s: %s".formatted(mode, NameList.of(pools))));
    }

    /** Shows the owned VIPs, those with a problem first, then those with a provisional holder. */
    private static void showVips(GetClusterStatusResponse status, Page page) {
        if (status.getVipsCount() == 0) {
            return;
        }
        page.blankLine()
                .table(VipTable.of(status.getVipsList().stream()
                        .sorted(Comparator.comparing((Vip vip) -> !NodeDisplays.hasProblem(vip))
                                .thenComparing(vip -> vip.getProvisionalHolder().isEmpty()))
                        .limit(VIPS_MAX)
                        .toList()));
        if (status.getVipsCount() > VIPS_MAX) {
            page.line("and %d more: see 'lbctl vip list'".formatted(status.getVipsCount() - VIPS_MAX));
        }
        String obstacles = takeoverObstacles(status);
        if (!obstacles.isEmpty()) {
            page.line("takeover without a quorum: " + obstacles);
        }
    }

    private static String takeoverObstacles(GetClusterStatusResponse status) {
        if (status.hasProvisionalTakeover() && !status.getProvisionalTakeover()) {
            return "turned off by 'lbctl cluster provisional-takeover'";
        }
        return status.getNodesList().stream()
                .filter(node -> node.getReachable()
                        && !node.getReport().getTakeover().getObstacle().isEmpty())
                .map(node ->
                        node.getNode() + " " + node.getReport().getTakeover().getObstacle())
                .collect(Collectors.joining("; "));
    }

    private static void showEmptyPools(GetClusterStatusResponse status, Page page) {
        List<PoolStatus> empty = status.getPoolsList().stream()
                .filter(pool -> pool.getEmptySince() != 0)
                .toList();
        if (empty.isEmpty()) {
            return;
        }
        page.blankLine();
        empty.forEach(pool -> page.line(new Cell(
                "pool %s has been empty since generation %s; its listeners apply their when-empty policy ('lbctl listener list')"
                        .formatted(pool.getName(), Long.toUnsignedString(pool.getEmptySince())),
                Cell.Tone.BAD)));
    }

    private static void showHandovers(GetClusterStatusResponse status, Page page) {
        String pools = status.getPoolsList().stream()
                .filter(pool -> status.getNodesList().stream()
                        .flatMap(node -> node.getReport().getPoolsList().stream())
                        .anyMatch(report -> report.getPoolId() == pool.getId() && report.getOlderConnections()))
                .map(PoolStatus::getName)
                .collect(Collectors.joining(", "));
        if (!pools.isEmpty()) {
            page.blankLine().line("pools with connections kept on their previous members: " + pools);
        }
    }

    private static void showHolds(GetClusterStatusResponse status, Page page) {
        boolean any = status.getNodesList().stream()
                .flatMap(node -> node.getReport().getPoolsList().stream())
                .anyMatch(report -> report.getHoldsCount() > 0);
        if (!any) {
            return;
        }
        page.blankLine().line(new Cell("changes held by guards (details: 'lbctl pool plan POOL'):", Cell.Tone.HEADING));
        for (PoolStatus pool : status.getPoolsList()) {
            for (NodeStatus node : status.getNodesList()) {
                node.getReport().getPoolsList().stream()
                        .filter(report -> report.getPoolId() == pool.getId())
                        .flatMap(report -> report.getHoldsList().stream())
                        .forEach(hold -> page.line(new Cell(
                                "pool %s: %s: %s".formatted(pool.getName(), hold.getCode(), hold.getDetail()),
                                Cell.Tone.WARNING)));
            }
        }
    }

    /** Shows member timers. Holds are highlighted, because they override the health checks. */
    private static void showTimers(GetClusterStatusResponse status, Page page) {
        if (status.getTimedMembersCount() == 0) {
            return;
        }
        page.blankLine().line(new Cell("active holds, drains and ramps:", Cell.Tone.HEADING));
        for (TimedMember member : status.getTimedMembersList()) {
            TimersText.describe(member.getTimers())
                    .forEach(phrase -> page.line(new Cell(
                            "%s/%s: %s".formatted(member.getPool(), member.getMember(), phrase),
                            member.getTimers().hasHold() ? Cell.Tone.BAD : Cell.Tone.WARNING)));
        }
    }

    private static void showProblems(GetClusterStatusResponse status, Page page) {
        boolean any =
                status.getNodesList().stream().anyMatch(node -> node.getReport().getProblemsCount() > 0);
        if (!any) {
            return;
        }
        page.blankLine().line(new Cell("problems:", Cell.Tone.HEADING));
        for (NodeStatus node : status.getNodesList()) {
            ConditionText.lines(node.getReport())
                    .forEach(problem -> page.line("%s: %s".formatted(node.getNode(), problem)));
        }
    }
}
