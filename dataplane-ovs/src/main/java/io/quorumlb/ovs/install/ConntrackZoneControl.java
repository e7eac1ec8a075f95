package io.quorumlb.ovs.install;

import io.quorumlb.linux.datapath.KernelConntrack;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.FlowSet;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.openflow.OpenFlowConnection;
import io.quorumlb.ovs.openflow.OpenFlowException;
import io.quorumlb.ovs.pipeline.counter.TrackedConnections;
import io.quorumlb.ovs.unixctl.UnixControl;
import io.quorumlb.ovs.unixctl.UnixControlException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the conntrack zones that a bridge's flows use. A zone is configured and flushed before the first flow uses
 * it, and flushed again after the last one. The zones of the connection table and of source NAT are configured, but never
 * flushed: the controller deletes their stale entries. Zones outside the node's own range are never touched. Not thread-safe,
 * except for {@link #count}.
 */
final class ConntrackZoneControl {
    private static final Duration COUNT_TIMEOUT = Duration.ofMillis(500);
    private static final Logger LOG = LoggerFactory.getLogger(ConntrackZoneControl.class);

    /** Stands for the zones of the connection table, whose flows take their zone from a register. */
    private static final int TABLE = Action.Conntrack.ZONE_IN_REGISTER;

    private final OvsBridge bridge;
    private final ConntrackZones zones;

    /** The zones of each installed flow that uses any. */
    private final Map<FlowKey, List<Integer>> users = new HashMap<>();

    /** The number of uses of each zone that is in use. */
    private NavigableMap<Integer, Integer> uses = new TreeMap<>();
    /**
     * Zones that this process has flushed since their use began. Flows that another client deleted get their entries
     * back.
     */
    private final SortedSet<Integer> clean = new TreeSet<>();

    ConntrackZoneControl(OvsBridge bridge, ConntrackZones zones) {
        this.bridge = bridge;
        this.zones = zones;
    }

    /** Supplies the control socket, connecting if necessary. */
    @FunctionalInterface
    interface Control {
        UnixControl open() throws UnixControlException;
    }

    /**
     * The effect of a flow change on the zones.
     *
     * @param users the zones of each changed flow that uses or used any
     * @param uses the number of uses of each zone after the change
     * @param released zones that no flow uses after the change
     */
    record Change(
            Map<FlowKey, List<Integer>> users, NavigableMap<Integer, Integer> uses, SortedSet<Integer> released) {}

    /** Records a complete dump of the node's flows. */
    void onFlowDump(FlowSet flows) {
        users.clear();
        uses = new TreeMap<>();
        for (InstalledFlow installed : flows.withoutSlots()) {
            record(installed.flow().key(), zonesOf(installed.flow()), users, uses);
        }
    }

    /** Configures the zones in use again. A switch that restarts may get its flows back, but not these settings. */
    void onNewConnection(Control control) {
        SortedSet<Integer> used = uses.navigableKeySet();
        if (!used.isEmpty()) {
            configure(control, limits(used));
        }
    }

    /** Prepares the zones that a change starts to use: entries of an earlier handover would misdirect connections. */
    Change begin(FlowDelta delta, Control control, OpenFlowConnection flows) throws OpenFlowException {
        SortedSet<Integer> before = uses.navigableKeySet();
        Map<FlowKey, List<Integer>> changed = new HashMap<>();
        NavigableMap<Integer, Integer> next = new TreeMap<>(uses);
        delta.delete().forEach(key -> record(key, List.of(), changed, next));
        delta.add().forEach(flow -> record(flow.key(), zonesOf(flow), changed, next));
        SortedSet<Integer> after = next.navigableKeySet();
        SortedSet<Integer> acquired = without(after, before);
        if (!acquired.isEmpty()) {
            configure(control, limits(acquired));
        }
        for (int zone : without(acquired, clean)) {
            // On the kernel datapath, NAT entries and reply entries outlive a restart of the switch.
            boolean holdsReplies = zone == zones.established() && after.contains(TABLE);
            if (!isSourceNat(zone) && !holdsReplies && !holdsTable(zone, after)) {
                flows.flushZone(zone);
            }
            clean.add(zone);
        }
        SortedSet<Integer> released = without(before, after);
        // Cleared here because the change may be committed without reaching end().
        clean.removeAll(released);
        // The controller needs the entries of source NAT to reset their connections.
        released.removeIf(zone -> holdsTable(zone, after) || isSourceNat(zone));
        return new Change(changed, next, released);
    }

    private boolean isSourceNat(int zone) {
        return List.of(zones.clientSide(), zones.memberSide(), zones.shortClientSide(), zones.shortMemberSide())
                .contains(zone);
    }

    /** Without a configured range, a few high pool IDs share their zones with the table. */
    private boolean holdsTable(int zone, SortedSet<Integer> inUse) {
        return zone == TABLE
                || (inUse.contains(TABLE) && zones.table(DatapathType.NETDEV).contains(zone));
    }

    /** Flushes the zones that a committed change has released. */
    void end(Change change, OpenFlowConnection flows) throws OpenFlowException {
        change.users().forEach((key, used) -> users.compute(key, (_, _) -> used.isEmpty() ? null : used));
        uses = change.uses();
        for (int zone : change.released()) {
            flows.flushZone(zone);
        }
    }

    /** Returns the number of entries per zone; none if the switch does not respond within half a second. */
    TrackedConnections count() {
        try (var control = UnixControl.open(bridge.controlSocket(), COUNT_TIMEOUT)) {
            String datapath = datapath(control);
            var counted = TrackedConnections.parse(zones, control.call("dpctl/ct-get-limits", datapath));
            return isKernel(datapath) ? withKernelUsage(counted) : counted;
        } catch (UnixControlException _) {
            return TrackedConnections.parse(zones, "");
        }
    }

    private static TrackedConnections withKernelUsage(TrackedConnections counted) {
        try {
            long max = KernelConntrack.entriesMax();
            return max == 0
                    ? counted
                    : counted.with(new TrackedConnections.Usage(max, (double) KernelConntrack.entries() / max));
        } catch (IOException _) {
            return counted;
        }
    }

    private static boolean isKernel(String datapath) {
        return datapath.startsWith(DatapathType.SYSTEM.ovsName());
    }

    /** Records that the flow with a key now uses these zones instead of its former ones. */
    private void record(
            FlowKey key, List<Integer> used, Map<FlowKey, List<Integer>> changed, Map<Integer, Integer> counts) {
        List<Integer> former = changed.getOrDefault(key, users.getOrDefault(key, List.of()));
        if (!former.equals(used)) {
            former.forEach(zone -> counts.computeIfPresent(zone, (_, count) -> count == 1 ? null : count - 1));
            used.forEach(zone -> counts.merge(zone, 1, Integer::sum));
            changed.put(key, used);
        }
    }

    private List<Integer> zonesOf(Flow flow) {
        List<Integer> used = new ArrayList<>();
        for (Instruction instruction : flow.instructions()) {
            if (instruction instanceof Instruction.ApplyActions(var actions)) {
                addZones(actions, used);
            }
        }
        return used;
    }

    private void addZones(List<Action> actions, List<Integer> used) {
        for (Action action : actions) {
            if (action instanceof Action.Conntrack track && (track.zone() == TABLE || zones.contains(track.zone()))) {
                used.add(track.zone());
            } else if (action instanceof Action.Clone(var inner)) {
                addZones(inner, used);
            }
        }
    }

    private static SortedSet<Integer> without(SortedSet<Integer> all, SortedSet<Integer> some) {
        SortedSet<Integer> rest = new TreeSet<>(all);
        rest.removeAll(some);
        return rest;
    }

    private String datapath(UnixControl control) throws UnixControlException {
        String type =
                BridgeTypes.parse(control.call("dpif/show"), bridge.name()).datapath();
        return type + "@ovs-" + type;
    }

    /** Returns the entry limits of zones on the userspace datapath. */
    private SortedMap<Integer, Integer> limits(SortedSet<Integer> acquired) {
        SortedMap<Integer, Integer> limits = new TreeMap<>();
        for (int zone : acquired) {
            if (zone == TABLE) {
                zones.table(DatapathType.NETDEV).forEach(shard -> limits.put(shard, TrackedConnections.SHARD_MAX));
            } else {
                limits.putIfAbsent(
                        zone, isSourceNat(zone) ? TrackedConnections.SOURCE_NAT_MAX : TrackedConnections.MAX);
            }
        }
        return limits;
    }

    /** A failure only logs a warning: the flows matter more, because they take dead members out of the table. */
    private void configure(Control control, SortedMap<Integer, Integer> limits) {
        try {
            UnixControl open = control.open();
            String datapath = datapath(open);
            if (isKernel(datapath)) {
                // Linux needs neither setting, and with a limit it would scan the zone for each new connection.
                return;
            }
            // Conntrack sees one direction only. Each start of the switch turns the check on again.
            var _ = open.call("dpctl/ct-disable-tcp-seq-chk", datapath);
            setLimits(open, datapath, limits);
        } catch (UnixControlException failed) {
            LOG.warn(
                    "event=conntrack-not-configured connections may break in zones {}: {}",
                    limits.keySet(),
                    failed.getMessage());
        }
    }

    /** From Open vSwitch 3.3, this command is rejected once the database has a limit for any zone of the datapath. */
    private void setLimits(UnixControl control, String datapath, SortedMap<Integer, Integer> limits) {
        try {
            List<String> arguments = new ArrayList<>(List.of(datapath));
            limits.forEach((zone, limit) -> arguments.add("zone=%d,limit=%d".formatted(zone, limit)));
            var _ = control.call("dpctl/ct-set-limits", arguments.toArray(String[]::new));
        } catch (UnixControlException failed) {
            LOG.warn(
                    "event=conntrack-limit-not-set zones {} keep the switch's default limit; 'ovs-vsctl set-zone-limit'"
                            + " sets a limit: {}",
                    limits.keySet(),
                    failed.getMessage());
        }
    }
}
