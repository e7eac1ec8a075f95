package io.quorumlb.node.core;

import io.quorumlb.net.LeaseUpdate;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.FlowMap;
import io.quorumlb.ovs.flow.Group;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.InstalledMeter;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.hash.Fingerprint;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** An in-memory switch that outlives its controllers and can fail on request. */
public final class FakeSwitch {
    final SortedMap<FlowKey, Flow> flows = new TreeMap<>();
    final SortedMap<String, SwitchPort> ports = new TreeMap<>();
    final SortedMap<Integer, Group> groups = new TreeMap<>();

    final SortedMap<Integer, InstalledMeter> meters = new TreeMap<>();

    /** Packets of a hundred bytes that rows have counted; others none. */
    final SortedMap<FlowKey, Long> packets = new TreeMap<>();

    /** What its hashes give. */
    Fingerprint fingerprint = Fingerprint.predicted();

    /** Keys that the switch silently does not take. */
    final TreeSet<FlowKey> refusesSilently = new TreeSet<>();

    /** False while it does not tell whether packets follow a change. */
    boolean confirms = true;

    /** True while it refuses every change. */
    boolean refuses;

    /** False while it cannot be reached. */
    boolean reachable = true;

    public FakeSwitch(List<String> portNames) {
        for (String name : portNames) {
            int number = ports.size() + 1;
            ports.put(name, new SwitchPort(number, name, new MacAddress(number)));
        }
        ports.put(LeaseUpdate.SWITCH_PORT, new SwitchPort(73, LeaseUpdate.SWITCH_PORT, new MacAddress(73)));
    }

    /** Returns a switch of its own with the same rows, which fails in nothing. */
    FakeSwitch copy() {
        var copy = new FakeSwitch(List.of());
        copy.flows.putAll(flows);
        copy.ports.putAll(ports);
        copy.groups.putAll(groups);
        copy.meters.putAll(meters);
        copy.packets.putAll(packets);
        return copy;
    }

    NodeEvent readBack(long flowModsSent) {
        return reachable
                ? new NodeEvent.SwitchRead(snapshot(), flowModsSent)
                : new NodeEvent.SwitchFailed("br-lb.mgmt: connection refused");
    }

    NodeEvent readBack(SortedSet<Integer> pools, long flowModsSent) {
        if (!reachable) {
            return new NodeEvent.SwitchFailed("br-lb.mgmt: connection refused");
        }
        return new NodeEvent.PoolsRead(pools, snapshot().only(pools), flowModsSent);
    }

    private SwitchSnapshot snapshot() {
        List<InstalledFlow> own = new ArrayList<>();
        List<InstalledFlow> foreign = new ArrayList<>();
        flows.forEach((key, flow) -> {
            long counted = packets.getOrDefault(key, 0L);
            boolean ours = (flow.cookie() & Cookie.OWNER_MASK) == Cookie.OWNER;
            (ours ? own : foreign).add(new InstalledFlow(flow, counted, 100 * counted));
        });
        return new SwitchSnapshot(FlowMap.of(own, held -> held.flow().key()), foreign, ports, groups, meters);
    }

    NodeEvent change(FlowDelta delta) {
        if (!reachable) {
            return new NodeEvent.ChangeUnconfirmed("br-lb.mgmt: connection refused");
        }
        if (refuses) {
            return new NodeEvent.ChangeUnconfirmed("refused");
        }
        delta.putGroups().forEach(group -> groups.put(group.id(), group));
        delta.deleteGroups().forEach(groups::remove);
        delta.putMeters().forEach(meter -> meters.put(meter.id(), new InstalledMeter(Optional.of(meter), 0, 0)));
        delta.deleteMeters().forEach(meters::remove);
        delta.delete().forEach(flows::remove);
        delta.add().stream()
                .filter(flow -> !refusesSilently.contains(flow.key()))
                .forEach(flow -> flows.put(flow.key(), flow));
        return confirms ? new NodeEvent.SwitchChanged() : new NodeEvent.ChangeUnconfirmed("not verified active");
    }
}
