package io.quorumlb.ovs.pipeline.admission;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.goTo;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.Meter;
import io.quorumlb.ovs.pipeline.admission.Priorities.ConnectionRatePriority;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.Feature;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;
import io.quorumlb.ovs.pipeline.match.ActionList;
import io.quorumlb.ovs.pipeline.match.ConntrackMark;
import io.quorumlb.ovs.pipeline.match.Headers;
import java.util.List;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Table 9: limits a listener's new connections per second with a meter. A TCP connection is new with its SYN. A UDP flow
 * is new while conntrack does not know it, and is recorded once the meter has passed a datagram. All other packets
 * bypass the meter. The {@linkplain ClientRateFlows limit per client} comes first, so that a client's excess takes nothing from the meter.
 */
public final class ConnectionRateFlows {
    private static final int SYN = 0x02;
    private static final int ACK = 0x10;

    /** In {@code reg14}. The conntrack state cannot show this, because source NAT may have tracked the packet. */
    private static final int LOOKED_UP = 1 << 1;

    /** In the conntrack mark. */
    private static final long ADMITTED = 1L << 28;

    private final ServedListener listener;
    private final FlowList flows;

    private ConnectionRateFlows(ServedListener listener, FlowList flows) {
        this.listener = listener;
        this.flows = flows;
    }

    /** Returns the desired meters, by ID. Each allows a burst of one second's connections. */
    public static SortedMap<Integer, Meter> meters(SwitchIntent intent) {
        SortedMap<Integer, Meter> meters = new TreeMap<>();
        for (ServedListener listener : intent.listeners()) {
            if (listener.connectionRate() > 0) {
                int id = meterOf(listener.id());
                meters.put(id, new Meter(id, listener.connectionRate(), listener.connectionRate()));
            }
        }
        return meters;
    }

    /** Returns the ID of a listener's meter. */
    public static int meterOf(int listenerId) {
        return Cookie.GROUP_OWNER | listenerId;
    }

    /** Returns the ID of the meter that a flow belongs to; empty if it is not a flow of this table. */
    public static OptionalInt meterOf(Flow flow) {
        return Cookie.isKind(flow.cookie(), Cookie.Kind.CONNECTION_RATE)
                ? OptionalInt.of(meterOf(Cookie.object(flow.cookie())))
                : OptionalInt.empty();
    }

    /** Adds the tables if a listener has a limit. */
    public static void addShared(SwitchIntent intent, FlowList flows) {
        if (intent.listeners().stream().anyMatch(ServedListener::limitsConnections)) {
            flows.addTables(Feature.ADMISSION, List.of(PipelineTable.CONNECTION_RATE));
            ClientRateFlows.addShared(intent, flows);
        }
    }

    /**
     * Adds the flows of a listener that has a limit.
     *
     * @param instructions those of the listener's flow in table 8
     */
    public static void add(SwitchIntent intent, ServedListener listener, Instruction[] instructions, FlowList flows) {
        var rate = new ConnectionRateFlows(listener, flows);
        boolean perClient = ClientRateFlows.isLimited(intent, listener);
        boolean metered = listener.connectionRate() > 0;
        var meter = metered ? new ActionList(new Action.ToMeter(meterOf(listener.id()))) : new ActionList();
        if (listener.traffic().transport().orElse(Protocol.TCP) == Protocol.TCP) {
            Match syn = rate.packets(Protocol.TCP).with(Field.TCP_FLAGS, SYN, SYN | ACK);
            if (perClient) {
                ClientRateFlows.addCheck(listener, syn, flows);
            }
            if (metered) {
                rate.pass(ConnectionRatePriority.NEW_CONNECTION, syn, meter);
            }
        }
        if (listener.matchesUdp()) {
            if (perClient) {
                ClientRateFlows.addCheck(listener, rate.packets(Protocol.UDP), flows);
            }
            // Source NAT sends only new flows here, unless they can overflow to a tunnel.
            if (metered
                    || intent.forwardingOf(listener) != Forwarding.SOURCE_NAT
                    || listener.fallback().isPresent()) {
                rate.addUdp(intent.zones().admitted(), meter);
            }
        }
        if (perClient) {
            ClientRateFlows.addResult(listener, instructions, flows);
        }
        rate.pass(ConnectionRatePriority.OTHER, Match.of().with(Field.REG3, listener.id()), new ActionList());
    }

    private void addUdp(int zone, ActionList meter) {
        Match udp = packets(Protocol.UDP);
        add(
                ConnectionRatePriority.UDP_LOOKUP,
                udp.with(Field.REG14, 0, LOOKED_UP),
                Instruction.ApplyActions.of(
                        new Action.SetField(Field.REG14, LOOKED_UP, LOOKED_UP),
                        new Action.Conntrack(zone, PipelineTable.CONNECTION_RATE.id())));
        pass(
                ConnectionRatePriority.KNOWN_FLOW,
                udp.with(Field.CT_MARK, ADMITTED, ADMITTED),
                new ActionList(new Action.ConntrackClear()));
        pass(
                ConnectionRatePriority.NEW_CONNECTION,
                udp,
                meter.then(new Action.Conntrack(
                        zone, Action.Conntrack.NO_RECIRCULATION, true, List.of(ConntrackMark.set(ADMITTED)))));
    }

    private Match packets(Protocol transport) {
        return Headers.transport(listener.vip().family(), transport).with(Field.REG3, listener.id());
    }

    private void pass(Priority priority, Match match, ActionList actions) {
        add(priority, match, actions.apply(), goTo(PipelineTable.SLOT_FUNCTION));
    }

    private void add(Priority priority, Match match, Instruction... instructions) {
        flows.add(
                priority,
                match,
                Cookie.of(Cookie.Kind.CONNECTION_RATE, listener.poolId(), listener.id()),
                instructions);
    }
}
