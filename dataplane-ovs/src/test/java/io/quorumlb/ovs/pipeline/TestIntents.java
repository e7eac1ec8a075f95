package io.quorumlb.ovs.pipeline;

import io.quorumlb.maglev.Digest;
import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Nat;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;

/** Builds intents with defaults, so that a test specifies only the relevant fields. */
public final class TestIntents {
    private TestIntents() {}

    /** Returns an intent for the datapath in user space, by the hash that every switch has. */
    public static SwitchIntent intent(
            Port uplink,
            SortedMap<IpFamily, MacAddress> nextHops,
            SortedMap<String, SegmentPort> segments,
            List<ServedListener> listeners,
            List<ServedPool> pools,
            SortedSet<IpAddress> routers) {
        return intent(uplink, nextHops, segments, listeners, pools, routers, DatapathType.NETDEV);
    }

    /** Returns an intent for a datapath, by the hash that every switch has. */
    public static SwitchIntent intent(
            Port uplink,
            SortedMap<IpFamily, MacAddress> nextHops,
            SortedMap<String, SegmentPort> segments,
            List<ServedListener> listeners,
            List<ServedPool> pools,
            SortedSet<IpAddress> routers,
            DatapathType datapath) {
        return new SwitchIntent(
                uplink, nextHops, segments, listeners, pools, routers, SlotFunction.MULTIPATH, datapath);
    }

    /** Returns a listener that takes each connection for itself, and whose packets are dropped while the pool is empty. */
    public static ServedListener listener(int id, int pool, IpAddress vip, Traffic traffic) {
        return new ServedListener(
                id, pool, vip, traffic, HashFields.FIVE_TUPLE, new EmptyPolicy.Drop(), Optional.empty(), false);
    }

    /** Returns a pool whose listeners use its slots, and need no others. */
    public static ServedPool pool(int id, long generation, Digest digest, SlotTable table, List<ServedMember> members) {
        return new ServedPool(
                id, generation, digest, table, members, Optional.empty(), SwitchIntent.PoolStatus.SERVING);
    }

    /** Returns the flows with the port range of source NAT, which is too large to fill in a test, set to one port. */
    public static List<Flow> withSourcePort(List<Flow> flows, int port) {
        return withSourcePorts(flows, port, port);
    }

    /** Returns the flows with another port range of source NAT. */
    public static List<Flow> withSourcePorts(List<Flow> flows, int first, int last) {
        return flows.stream()
                .map(flow -> new Flow(
                        flow.key(),
                        flow.cookie(),
                        flow.instructions().stream()
                                .map(instruction -> instruction instanceof Instruction.ApplyActions(var actions)
                                        ? new Instruction.ApplyActions(withSourcePorts(first, last, actions))
                                        : instruction)
                                .toList()))
                .toList();
    }

    private static List<Action> withSourcePorts(int first, int last, List<Action> actions) {
        return actions.stream()
                .map(action -> switch (action) {
                    case Action.Clone(var inner) -> new Action.Clone(withSourcePorts(first, last, inner));
                    case Action.Conntrack track ->
                        track.nat()
                                .filter(nat -> nat.side() == Nat.Side.SOURCE)
                                .map(nat -> track.with(Nat.source(nat.address().orElseThrow(), first, last)))
                                .orElse(track);
                    default -> action;
                })
                .toList();
    }
}
