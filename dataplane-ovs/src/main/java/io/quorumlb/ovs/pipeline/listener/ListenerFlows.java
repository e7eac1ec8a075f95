package io.quorumlb.ovs.pipeline.listener;

import static io.quorumlb.ovs.pipeline.layout.ConnectionState.FLAGS;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.INTERCEPT;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.LISTENER_LEARNING;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.PREVIOUS_MAPPING;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.REMEMBER;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.SHARED_PORT;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.goTo;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.admission.ConnectionRateFlows;
import io.quorumlb.ovs.pipeline.affinity.AffinityFlows;
import io.quorumlb.ovs.pipeline.filter.SourceFilterFlows;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.Feature;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;
import io.quorumlb.ovs.pipeline.listener.Priorities.ListenerPriority;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.match.PortBlocks;
import io.quorumlb.ovs.pipeline.sharedport.SharedPortTrackingFlows;
import io.quorumlb.ovs.pipeline.slot.SlotSets;
import io.quorumlb.ovs.pipeline.sourcenat.RelayCountFlows;
import io.quorumlb.ovs.pipeline.sourcenat.SourceNatFlows;
import io.quorumlb.ovs.pipeline.tracking.RouteFlows;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Table 8: selects the listener for a packet. The most specific listener wins: a single port, then ranges from the
 * innermost outwards, then all ports of a protocol, then all protocols.
 */
public final class ListenerFlows {
    private ListenerFlows() {}

    /** Adds table 8 with all listeners. */
    public static void add(SwitchIntent intent, FlowList flows) {
        flows.addTables(Feature.LISTENER);
        SortedMap<Integer, Integer> depths = depths(intent.listeners());
        intent.listeners().forEach(listener -> add(intent, listener, depths, flows));
        ConnectionRateFlows.addShared(intent, flows);
        for (IpFamily family : IpFamily.values()) {
            for (Protocol transport : Protocol.values()) {
                // Port 0 means that the packet was truncated before its ports.
                flows.add(
                        ListenerPriority.MALFORMED,
                        Headers.transport(family, transport).with(Headers.destinationPort(transport), 0),
                        Cookie.of(Cookie.Kind.MALFORMED, 0, 0));
            }
            flows.add(ListenerPriority.UNKNOWN_PORT, Headers.ip(family), Cookie.of(Cookie.Kind.UNKNOWN_PORT, 0, 0));
        }
    }

    /** Adds the flows of the given listeners only. */
    public static void add(SwitchIntent intent, List<ServedListener> listeners, FlowList flows) {
        if (!listeners.isEmpty()) {
            SortedMap<Integer, Integer> depths = depths(intent.listeners());
            listeners.forEach(listener -> add(intent, listener, depths, flows));
        }
    }

    private static void add(
            SwitchIntent intent, ServedListener listener, SortedMap<Integer, Integer> depths, FlowList flows) {
        Instruction[] instructions = instructions(intent, listener);
        forEachMatch(
                listener,
                depths.getOrDefault(listener.id(), 0),
                (match, priority) -> flows.add(
                        priority,
                        intent.filters()
                                .of(listener)
                                .map(filter -> SourceFilterFlows.guard(filter, listener, priority, match, flows))
                                .orElse(match),
                        Cookie.of(Cookie.Kind.LISTENER, listener.poolId(), listener.id()),
                        instructions));
        if (intent.usesPreviousMapping(listener)) {
            int slots = SlotSets.activeSet(intent, listener);
            RouteFlows.addCurrentMapping(listener, slots, nextTable(listener, slots), flows);
        }
        if (intent.forwardingOf(listener) == Forwarding.SOURCE_NAT) {
            RelayCountFlows.add(intent, listener, flows);
        }
        if (listener.limitsConnections()) {
            ConnectionRateFlows.add(intent, listener, instructions, flows);
        }
    }

    private static Instruction[] instructions(SwitchIntent intent, ServedListener listener) {
        int slots = SlotSets.activeSet(intent, listener);
        PipelineTable next =
                intent.usesPreviousMapping(listener) ? PipelineTable.SLOT_FUNCTION : nextTable(listener, slots);
        List<Action> actions = new ArrayList<>(
                List.of(new Action.SetField(Field.REG0, slots), new Action.SetField(Field.REG3, listener.id())));
        flags(intent, listener).ifPresent(actions::add);
        if (intent.forwardingOf(listener) != Forwarding.SOURCE_NAT) {
            return new Instruction[] {new Instruction.ApplyActions(actions), goTo(next)};
        }
        actions.addAll(AffinityFlows.refresh(intent, slots));
        actions.addAll(SourceNatFlows.lookUp(intent, listener, next));
        return new Instruction[] {new Instruction.ApplyActions(actions)};
    }

    /** Returns the flags that a listener's flow sets; empty if it needs none. */
    public static Optional<Action> flags(SwitchIntent intent, ServedListener listener) {
        long shared = SharedPortTrackingFlows.alwaysTracked(intent, listener) ? INTERCEPT | SHARED_PORT : 0;
        boolean remembers = listener.remembered()
                && intent.replication().isPresent()
                && intent.forwardingOf(listener) != Forwarding.SOURCE_NAT;
        long flags = shared | (remembers ? INTERCEPT | REMEMBER : 0);
        if (intent.usesPreviousMapping(listener)) {
            boolean learning = listener.handover().orElseThrow().learning();
            flags |= INTERCEPT | PREVIOUS_MAPPING | (learning ? LISTENER_LEARNING : 0);
        }
        return flags == 0 ? Optional.empty() : Optional.of(FLAGS.on(flags).set());
    }

    /** Visits the matches for a listener's packets, with their priority. */
    private static void forEachMatch(ServedListener listener, int depth, BiConsumer<Match, Priority> action) {
        IpAddress vip = listener.vip();
        IpFamily family = vip.family();
        switch (listener.traffic()) {
            case Traffic.Ports(Protocol transport, PortRange(int first, int last), var _) -> {
                Priority priority = first == last ? ListenerPriority.SINGLE_PORT : rangePriority(depth);
                Match toVip = Headers.to(Headers.transport(family, transport), vip);
                for (PortBlocks.Block block : PortBlocks.of(first, last)) {
                    action.accept(toVip.with(Headers.destinationPort(transport), block.port(), block.mask()), priority);
                }
            }
            case Traffic.AllPorts(Protocol transport) ->
                action.accept(Headers.to(Headers.transport(family, transport), vip), ListenerPriority.ALL_PORTS);
            case Traffic.Everything() ->
                action.accept(Headers.to(Headers.ip(family), vip), ListenerPriority.ALL_PROTOCOLS);
        }
    }

    /** Returns the priority of a port range that lies within {@code depth} others. */
    private static Priority rangePriority(int depth) {
        int limit = ListenerPriority.PORT_RANGE.levels() - 1;
        if (depth > limit) {
            throw new IllegalArgumentException(
                    "a port range is nested in %d others, the limit is %d".formatted(depth, limit));
        }
        return ListenerPriority.PORT_RANGE.plus(depth);
    }

    /** A rejected client opens no connection, so it does not count against the listener's rate. */
    public static PipelineTable nextTable(ServedListener listener, int slots) {
        PipelineTable next = SlotSets.nextTable(slots);
        return next == PipelineTable.SLOT_FUNCTION && listener.limitsConnections()
                ? PipelineTable.CONNECTION_RATE
                : next;
    }

    /** A listener's port range. */
    private record Range(ServedListener listener, Protocol transport, int first, int last) {
        private static final Comparator<Range> OUTER_FIRST = Comparator.comparing((Range range) -> range.listener.vip())
                .thenComparing(Range::transport)
                .thenComparingInt(Range::first)
                .thenComparingInt(range -> -range.last)
                .thenComparingInt(range -> range.listener.id());

        boolean isBefore(Range other) {
            return !listener.vip().equals(other.listener.vip()) || transport != other.transport || last < other.first;
        }
    }

    /**
     * Returns the nesting depth of each range, by listener ID.
     *
     * @throws IllegalArgumentException if two ranges are equal or overlap partially
     */
    private static SortedMap<Integer, Integer> depths(List<ServedListener> listeners) {
        List<Range> ranges = listeners.stream()
                .filter(listener -> listener.singlePort().isEmpty())
                .flatMap(listener -> listener.traffic()
                                        instanceof Traffic.Ports(var transport, PortRange(int first, int last), var _)
                                && first != last
                        ? List.of(new Range(listener, transport, first, last)).stream()
                        : List.<Range>of().stream())
                .sorted(Range.OUTER_FIRST)
                .toList();
        SortedMap<Integer, Integer> depths = new TreeMap<>();
        Deque<Range> enclosing = new ArrayDeque<>();
        for (Range range : ranges) {
            while (!enclosing.isEmpty() && enclosing.getLast().isBefore(range)) {
                enclosing.removeLast();
            }
            if (!enclosing.isEmpty()) {
                Range outer = enclosing.getLast();
                boolean equal = outer.first == range.first && outer.last == range.last;
                if (equal || range.last > outer.last) {
                    throw new IllegalArgumentException(
                            "listeners %d (ports %d-%d) and %d (ports %d-%d) of %s overlap: neither range is strictly inside the other"
                                    .formatted(
                                            outer.listener.id(),
                                            outer.first,
                                            outer.last,
                                            range.listener.id(),
                                            range.first,
                                            range.last,
                                            range.listener.vip()));
                }
            }
            depths.put(range.listener.id(), enclosing.size());
            enclosing.addLast(range);
        }
        return depths;
    }
}
