package io.quorumlb.ovs.pipeline.slot;

import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.SlotMark;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.Priority;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.priority.SlotFunctionPriority;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * The parts of table 10 that read the {@link SlotMark}. A megaflow matches only the bits that a flow reads, so no flow
 * may read or write the whole mark.
 *
 * <p>Each port that needs the nftables rule has a flow that drops its unmarked packets. These flows also tell the
 * controller where the rule belongs, so it can maintain the rule for adopted flows, without any committed state.
 */
public final class SlotMarkFlows {
    private SlotMarkFlows() {}

    /** Adds the flows that drop unmarked packets, if a listener's current or previous mapping reads the mark. */
    public static void addShared(SwitchIntent intent, FlowList flows) {
        SortedSet<Integer> ports = new TreeSet<>();
        for (ServedListener listener : intent.listeners()) {
            if (intent.slotFunctionOf(listener) == SlotFunction.PACKET_MARK
                    || listener.handover()
                            .filter(handover -> handover.previousFunction() == SlotFunction.PACKET_MARK)
                            .isPresent()) {
                ports.add(intent.portOf(listener.vip()).number());
                intent.overflowPortOf(listener.vip()).ifPresent(ports::add);
                // A nat pool serves no client in another segment, so its replies need not pay for the rule.
                if (intent.forwardingOf(listener) != Forwarding.NAT || intent.returnsDirectly(listener)) {
                    intent.segments().values().stream()
                            .map(SegmentPort::port)
                            .filter(port -> !port.shared())
                            .forEach(port -> ports.add(port.number()));
                }
            }
        }
        for (int port : ports) {
            flows.add(new Flow(unmarked(port), Cookie.of(Cookie.Kind.NO_MARK, 0, 0), List.of()));
        }
    }

    /** Returns the key of the flow that drops a port's unmarked packets. */
    public static FlowKey unmarked(int port) {
        return SlotFunctionPriority.UNMARKED.key(
                Match.of().with(Field.IN_PORT, Integer.toUnsignedLong(port)).with(Field.PKT_MARK, 0, SlotMark.MARKER));
    }

    /** Returns the port of such a flow; empty for any other flow. */
    public static Optional<Integer> portOf(FlowKey key) {
        return SlotFunctionPriority.UNMARKED.contains(key)
                ? key.match().term(Field.IN_PORT).map(term -> (int) term.value())
                : Optional.empty();
    }

    /**
     * Passes on the keys and actions of the flows that copy a listener's slot from the mark. A listener has one VIP, so
     * the source hash also serves {@link HashFields#ADDRESSES}.
     *
     * @param priority a range of two
     * @param packets selects the listener's packets
     */
    static void forEachFlow(
            Priority priority,
            Match packets,
            ServedListener listener,
            HashFields hash,
            int slots,
            BiConsumer<FlowKey, List<Action>> sink) {
        IpFamily family = listener.vip().family();
        Match marked = packets.with(Headers.ip(family).term(Field.ETH_TYPE).orElseThrow())
                .with(Field.PKT_MARK, SlotMark.MARKER, SlotMark.MARKER);
        int bits = Integer.numberOfTrailingZeros(slots);
        List<Action> byConnection = copy(SlotMark.CONNECTION_SHIFT, bits);
        boolean anyProtocol = listener.traffic().transport().isEmpty();
        sink.accept(
                priority.key(marked),
                hash == HashFields.FIVE_TUPLE && !anyProtocol ? byConnection : bySource(family, bits));
        if (hash == HashFields.FIVE_TUPLE && anyProtocol) {
            // The rule takes the first four bytes of any protocol for ports.
            for (int protocol : List.of(Tuple.TCP, Tuple.UDP, Tuple.SCTP)) {
                sink.accept(priority.plus(1).key(marked.with(Field.IP_PROTO, protocol)), byConnection);
            }
        }
    }

    /** The largest table needs one bit more than the mark has room for. It is the address's lowest bit. */
    private static List<Action> bySource(IpFamily family, int bits) {
        List<Action> actions = new ArrayList<>(copy(0, Math.min(bits, SlotMark.SOURCE_BITS)));
        if (bits > SlotMark.SOURCE_BITS) {
            actions.add(new Action.Move(Headers.source(family), 0, Field.REG1, SlotMark.SOURCE_BITS, 1));
        }
        return actions;
    }

    private static List<Action> copy(int from, int bits) {
        return List.of(new Action.SetField(Field.REG1, 0), new Action.Move(Field.PKT_MARK, from, Field.REG1, 0, bits));
    }
}
