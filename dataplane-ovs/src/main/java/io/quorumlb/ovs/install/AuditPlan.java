package io.quorumlb.ovs.install;

import io.quorumlb.ovs.flow.FlowSet;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.PoolFlows;
import io.quorumlb.ovs.flow.PrefixFlows;
import io.quorumlb.ovs.flow.SlotFlows;
import io.quorumlb.ovs.openflow.FlowFilter;
import io.quorumlb.ovs.openflow.TableStatistics;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Chooses the flow dumps of each audit, and hands them out in parts, so that a change never waits for the dump of a large
 * table. An audit reads the counters of the tables that have seen packets, and now and then a block of pools. Not
 * thread-safe.
 */
final class AuditPlan {
    /** One in this many audits also dumps a block of pools, in case the monitor missed a change. */
    static final int AUDITS_PER_BLOCK = 15;

    /** The estimated number of flows in one part. */
    static final int PART_FLOWS = 1024;

    private static final long EXACT = -1;

    /** In these tables, the flows of single VIPs count only rare drops. */
    private static final Set<Integer> VIP_TABLES = Set.of(PipelineTable.INGRESS.id(), PipelineTable.ECHO.id());

    private record Request(FlowFilter filter, long flows) {}

    private final Deque<Request> requests = new ArrayDeque<>();

    /** For each of the VIP tables, the number of audits that it takes to dump all flows that have seen packets. */
    private final Map<Integer, Integer> turnsLeft = new HashMap<>();

    private long audits;

    // The switch counts a lookup just before it counts the packet for the flow, so a table is dumped once more after
    // its statistics have settled.
    private Set<TableStatistics> lastStatistics = Set.of();
    private Set<TableStatistics> earlierStatistics = Set.of();

    /** Returns true while an audit has parts left. */
    boolean isRunning() {
        return !requests.isEmpty();
    }

    /** Ends the running audit, because a full dump replaces it. */
    void cancel() {
        requests.clear();
    }

    /** Plans the next audit. */
    void start(List<TableStatistics> tables, FlowSet known) {
        audits++;
        for (TableStatistics table : tables) {
            boolean active = !lastStatistics.contains(table) || !earlierStatistics.contains(table);
            if (VIP_TABLES.contains(table.table()) && table.flows() > PART_FLOWS) {
                addInTurn(table, active);
            } else if (active) {
                addCounters(table, known);
            }
        }
        earlierStatistics = lastStatistics;
        lastStatistics = Set.copyOf(tables);
        if (audits % AUDITS_PER_BLOCK == 0) {
            addBlock(audits / AUDITS_PER_BLOCK, tables, known);
        }
    }

    /** Removes and returns the requests of the next part. */
    List<FlowFilter> nextPart() {
        List<FlowFilter> filters = new ArrayList<>();
        long flows = 0;
        while (isRunning() && (filters.isEmpty() || flows + requests.getFirst().flows() <= PART_FLOWS)) {
            flows += requests.getFirst().flows();
            filters.add(requests.removeFirst().filter());
        }
        return filters;
    }

    /** Leaves out the slot and prefix flows, whose counters are not used. */
    private void addCounters(TableStatistics table, FlowSet known) {
        if (table.table() == SlotFlows.TABLE) {
            for (InstalledFlow installed : known.inTable(SlotFlows.TABLE)) {
                requests.add(new Request(
                        new FlowFilter(SlotFlows.TABLE, installed.flow().cookie(), EXACT), 1));
            }
        } else if (table.table() != PrefixFlows.TABLE) {
            addSlices(new FlowFilter(table.table(), 0, 0), table.flows());
        }
    }

    /** Dumps the flows that the VIPs share, and those of some of the VIPs. */
    private void addInTurn(TableStatistics table, boolean active) {
        int slices = slices(table.flows());
        int left = active ? slices : turnsLeft.getOrDefault(table.table(), 0);
        if (active) {
            requests.add(new Request(new FlowFilter(table.table(), 0, Cookie.OBJECT_MASK), 0));
        }
        if (left > 0) {
            requests.add(
                    new Request(new FlowFilter(table.table(), audits % slices, slices - 1), table.flows() / slices));
            turnsLeft.put(table.table(), left - 1);
        }
    }

    /** Dumps one of the blocks of pools that have flows, each in turn. */
    private void addBlock(long turn, List<TableStatistics> tables, FlowSet known) {
        List<Long> blocks =
                known.pools().stream().map(AuditPlan::blockOf).distinct().toList();
        if (blocks.isEmpty()) {
            return;
        }
        long block = blocks.get(Math.floorMod(turn, blocks.size()));
        List<PoolFlows> pools =
                known.pools().stream().filter(pool -> blockOf(pool) == block).toList();
        // A request for all tables would also select the client entries.
        for (TableStatistics table : tables) {
            addSlices(
                    new FlowFilter(table.table(), block, Cookie.BLOCK_MASK),
                    pools.stream()
                            .mapToLong(
                                    pool -> pool.others().inTable(table.table()).size()
                                            + (table.table() == SlotFlows.TABLE
                                                    ? pool.slots().size()
                                                    : 0))
                            .sum());
        }
    }

    private static long blockOf(PoolFlows pool) {
        return Cookie.ofPool(pool.pool()) & Cookie.BLOCK_MASK;
    }

    /** Divides a request by the last bits of the cookie, which belong to a slot, member, listener or VIP. */
    private void addSlices(FlowFilter filter, long flows) {
        int slices = slices(flows);
        for (int slice = 0; slice < slices; slice++) {
            requests.add(new Request(
                    new FlowFilter(filter.table(), filter.value() | slice, filter.mask() | (slices - 1)),
                    flows / slices));
        }
    }

    /** Returns a power of two. */
    private static int slices(long flows) {
        return flows <= PART_FLOWS ? 1 : 2 * Integer.highestOneBit((int) ((flows - 1) / PART_FLOWS));
    }
}
