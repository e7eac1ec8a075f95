package io.quorumlb.ovs.install;

import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.FlowMap;
import io.quorumlb.ovs.flow.FlowSelection;
import io.quorumlb.ovs.flow.FlowSet;
import io.quorumlb.ovs.flow.Group;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.InstalledMeter;
import io.quorumlb.ovs.flow.PoolFlows;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.openflow.FlowFilter;
import io.quorumlb.ovs.openflow.FlowQuery;
import io.quorumlb.ovs.openflow.OpenFlowConnection;
import io.quorumlb.ovs.openflow.OpenFlowException;
import io.quorumlb.ovs.openflow.SwitchDump;
import io.quorumlb.ovs.openflow.TableStatistics;
import io.quorumlb.ovs.pipeline.affinity.ClientEntries;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads a switch over one connection. After a full dump it dumps only what can have changed: the flows that this
 * connection has written, and the counters of the tables that have seen packets. Every flow in a result comes from a
 * dump, never from a change that was sent.
 *
 * <p>An earlier dump stays valid while the flow monitor is silent, the switch's flow count agrees, and the pools that
 * are dumped in turn show no difference. Otherwise the next read is a full dump. Not thread-safe.
 */
final class SwitchReader {
    private static final FlowDelta NO_CHANGE = new FlowDelta(List.of(), List.of());
    private static final SwitchSnapshot EMPTY =
            new SwitchSnapshot(FlowMap.empty(), List.of(), new TreeMap<>(), new TreeMap<>());

    private final OpenFlowConnection connection;
    private final CookieOwner owner;
    private final Consumer<FlowSet> onFullDump;

    private final AuditPlan audit = new AuditPlan();

    private SwitchSnapshot known = EMPTY;
    private boolean valid;
    private long foreignChanges;
    private long dumpedFlows;

    /** The last change, until it has been read back. */
    private FlowDelta unread = NO_CHANGE;

    /** Whether the switch may hold client entries. */
    private boolean learnsClients = true;

    /**
     * Creates a reader that knows nothing of the switch.
     *
     * @param onFullDump receives our flows whenever they may differ by more than this connection's changes
     */
    SwitchReader(OpenFlowConnection connection, CookieOwner owner, Consumer<FlowSet> onFullDump) {
        this.connection = connection;
        this.owner = owner;
        this.onFullDump = onFullDump;
    }

    /** Records a change that is about to be sent. */
    void onChange(FlowDelta delta) {
        valid &= unread.isEmpty();
        unread = delta;
        learnsClients |= delta.add().stream().anyMatch(ClientEntries::isLearning);
    }

    /** Returns our flows as last read. */
    FlowSet flows() {
        return known.own();
    }

    /** Returns the number of flows that the switch has listed for this reader. */
    long dumpedFlows() {
        return dumpedFlows;
    }

    /** Makes the next read of the whole switch a full dump. */
    void invalidate() {
        valid = false;
    }

    /** Returns all flows with current counters, and the ports, groups and meters. */
    SwitchSnapshot readAll() throws OpenFlowException {
        Optional<SwitchSnapshot> complete;
        do {
            complete = readPart();
        } while (complete.isEmpty());
        return complete.get();
    }

    /** Takes one step of {@link #readAll}. Returns empty if more are needed; changes may come in between. */
    Optional<SwitchSnapshot> readPart() throws OpenFlowException {
        if (isValid() && (!audit.isRunning() || !unread.isEmpty())) {
            List<TableStatistics> tables = readChange(known.own());
            if (isValid() && !audit.isRunning()) {
                audit.start(tables, known.own());
            }
        }
        if (isValid()) {
            auditPart();
        }
        if (!isValid()) {
            dumpAll();
        }
        return audit.isRunning() ? Optional.empty() : Optional.of(known);
    }

    /** Returns the flows of some pools. Whatever the last change did not write may date from an earlier read. */
    SwitchSnapshot read(SortedSet<Integer> pools) throws OpenFlowException {
        FlowDelta change = unread;
        if (isValid()) {
            var _ = readChange(known.own().only(pools));
        }
        if (!isValid()) {
            readWithPorts(DumpSelections.ofPools(pools, known.own()));
        } else if (change.changesMeters()
                || !change.putGroups().isEmpty()
                || !change.deleteGroups().isEmpty()) {
            readWithPorts(FlowSelection.NOTHING);
        }
        return known.only(pools);
    }

    private boolean isValid() {
        return valid && connection.isMonitored() && connection.foreignChanges() == foreignChanges;
    }

    /**
     * Dumps the flows that the last change wrote, and returns the statistics of the monitored tables.
     *
     * @param replaced the flows that the change may have replaced or deleted; any other shows up in the flow count
     */
    private List<TableStatistics> readChange(FlowSet replaced) throws OpenFlowException {
        FlowQuery query = DumpSelections.suitsSingleFlows(unread) ? readSingleFlows(replaced) : readCookies(replaced);
        unread = NO_CHANGE;
        List<TableStatistics> tables = query.tables().stream()
                .filter(table -> !FlowKey.isTransient(table.table()) && table.table() < FlowKey.TABLE_MAX)
                .toList();
        valid &= tables.stream().mapToLong(TableStatistics::flows).sum()
                == (long) known.own().size() + known.foreign().size();
        return tables;
    }

    private FlowQuery readCookies(FlowSet replaced) throws OpenFlowException {
        FlowSelection written = DumpSelections.covering(replaced.cookiesTouchedBy(unread), known.own());
        FlowQuery query = connection.query(DumpSelections.filters(written));
        replace(written, query.flows());
        return query;
    }

    private FlowQuery readSingleFlows(FlowSet replaced) throws OpenFlowException {
        SortedSet<FlowKey> keys = unread.keys();
        FlowSet old = keys.isEmpty() ? FlowSet.EMPTY : replaced.withKeys(keys);
        FlowQuery query = connection.query(
                Stream.concat(unread.add().stream(), old.withoutSlots().stream().map(InstalledFlow::flow))
                        .map(DumpSelections::filter)
                        .distinct()
                        .toList());
        dumpedFlows += query.flows().size();
        if (!keys.isEmpty()) {
            // Two requests can list the same flow.
            FlowMap<InstalledFlow> dumped = FlowMap.of(
                            query.flows(), installed -> installed.flow().key())
                    .filtered(installed -> keys.contains(installed.flow().key()));
            setFlows(known.own().replace(old, dumped.values()), known.foreign());
        }
        return query;
    }

    private void auditPart() throws OpenFlowException {
        List<FlowFilter> filters = audit.nextPart();
        // A part that fails must not be skipped.
        valid = false;
        if (audit.isRunning()) {
            valid = updateCounters(connection.query(filters).flows());
        } else {
            SwitchDump dump = connection.read(filters);
            replacePorts(dump, connection.readMeters());
            valid = updateCounters(dump.flows());
        }
    }

    /** Returns false if a dumped flow is not a known one. A missing flow shows in the flow count. */
    private boolean updateCounters(List<InstalledFlow> dumped) {
        dumpedFlows += dumped.size();
        Map<FlowKey, InstalledFlow> counted = new HashMap<>();
        Set<Flow> foreign = known.foreign().stream().map(InstalledFlow::flow).collect(Collectors.toSet());
        for (InstalledFlow installed : dumped) {
            Flow flow = installed.flow();
            PoolFlows pool = known.own().pool(Cookie.pool(flow.cookie()));
            InstalledFlow old = pool.find(flow.key());
            if (old == null || !old.flow().equals(flow)) {
                if (!foreign.contains(flow)) {
                    return false;
                }
            } else if ((old.packets() != installed.packets() || old.bytes() != installed.bytes())
                    && pool.others().containsKey(flow.key())) {
                counted.put(flow.key(), new InstalledFlow(old.flow(), installed.packets(), installed.bytes()));
            }
        }
        if (!counted.isEmpty()) {
            setFlows(known.own().replace(FlowSet.EMPTY, counted.values()), known.foreign());
        }
        return true;
    }

    private void dumpAll() throws OpenFlowException {
        valid = false;
        audit.cancel();
        foreignChanges = connection.foreignChanges();
        // One request is cheaper than one per table, but would list every client entry.
        SwitchDump dump = connection.read(learnsClients ? FlowFilter.WITHOUT_CLIENTS : List.of(FlowFilter.ANY));
        replace(FlowSelection.ofCookies(List.of(0L), 0), dump.flows());
        replacePorts(dump, connection.readMeters());
        learnsClients = ClientEntries.areLearned(known);
        unread = NO_CHANGE;
        valid = true;
        onFullDump.accept(known.own());
    }

    private void readWithPorts(FlowSelection selection) throws OpenFlowException {
        SwitchDump dump = connection.read(DumpSelections.filters(selection));
        replace(selection, dump.flows());
        replacePorts(dump, connection.readMeters());
    }

    private void replace(FlowSelection selection, List<InstalledFlow> dumped) {
        dumpedFlows += dumped.size();
        List<InstalledFlow> ours = new ArrayList<>(dumped.size());
        List<InstalledFlow> foreign = new ArrayList<>(known.foreign());
        foreign.removeIf(selection::contains);
        for (InstalledFlow installed : dumped) {
            if (!FlowKey.isTransient(installed.flow().key().table())) {
                (owner.owns(installed.flow().cookie()) ? ours : foreign).add(installed);
            }
        }
        // The order must not depend on which tables were dumped last.
        foreign.sort(Comparator.comparingInt(installed -> installed.flow().key().table()));
        setFlows(known.own().replace(selection, ours), foreign);
    }

    private void setFlows(FlowSet own, List<InstalledFlow> foreign) {
        known = new SwitchSnapshot(own, foreign, known.ports(), known.groups(), known.meters(), known.otherMeters());
    }

    /** Replaces the ports, groups and meters. */
    private void replacePorts(SwitchDump dump, SortedMap<Integer, InstalledMeter> allMeters) {
        var ports = new TreeMap<String, SwitchPort>();
        dump.ports().forEach(port -> ports.put(port.name(), new SwitchPort(port.number(), port.name(), port.mac())));
        var groups = new TreeMap<Integer, Group>();
        dump.groups().stream()
                .filter(group -> owner.ownsGroup(group.id()))
                .forEach(group -> groups.put(group.id(), group));
        var meters = new TreeMap<Integer, InstalledMeter>();
        var otherMeters = new TreeMap<Integer, InstalledMeter>();
        allMeters.forEach((id, meter) -> (owner.ownsMeter(id) ? meters : otherMeters).put(id, meter));
        known = new SwitchSnapshot(known.own(), known.foreign(), ports, groups, meters, otherMeters);
    }
}
