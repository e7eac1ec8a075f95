package io.quorumlb.ovs.pipeline.sourcenat;

import static io.quorumlb.ovs.pipeline.layout.Registers.PATH;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.ANCHOR;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.SHORT_LIVED;

import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.match.ActionList;
import io.quorumlb.ovs.pipeline.priority.UnknownConnectionPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.PortReusePriority;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Table 61, in which the controller turns a listener's {@link PortReuse} on. Its flows are no part of the intent. */
public final class PortReuseFlows {
    /**
     * Stands for the replies and ICMP errors, which have no listener yet. With {@link PortReuse#SHORT_TIMEOUT} they try the
     * short zones first.
     */
    public static final int NO_LISTENER = 0;

    /** The destination port of an anchor. */
    public static final int ANCHOR_PORT = 0;

    /** A cookie's object has the listener, and above it the position in this list. */
    private static final List<PortReuse> CODES =
            List.of(PortReuse.ANCHORS, PortReuse.RETRY_WITHOUT_TIMESTAMP, PortReuse.SHORT_TIMEOUT);

    private static final int LISTENER_BITS = 16;

    private PortReuseFlows() {}

    /** Returns a listener's flow, which replaces its earlier one. */
    public static Flow flow(int listener, PortReuse reuse) {
        return new Flow(
                PortReusePriority.LISTENER.key(Match.of().with(Field.REG3, listener)),
                Cookie.of(Cookie.Kind.PORT_REUSE, 0, CODES.indexOf(reuse) << LISTENER_BITS | listener),
                List.of(Instruction.ApplyActions.of(PATH.on(reuse == PortReuse.SHORT_TIMEOUT ? SHORT_LIVED : ANCHOR)
                        .set())));
    }

    /** Applies a {@code ct} action to a request's anchor. The switch copies the packet only if the clone itself has it. */
    static Action onAnchor(Action conntrack) {
        return new ActionList(new Action.SetField(Field.TCP_DST, ANCHOR_PORT), conntrack).cloned();
    }

    /** Returns the listeners' settings from a dump of the table. */
    public static SortedMap<Integer, PortReuse> read(List<InstalledFlow> flows) {
        SortedMap<Integer, PortReuse> found = new TreeMap<>();
        for (InstalledFlow installed : flows) {
            int object = Cookie.object(installed.flow().cookie());
            int code = object >>> LISTENER_BITS;
            if (Cookie.isKind(installed.flow().cookie(), Cookie.Kind.PORT_REUSE) && code < CODES.size()) {
                found.put(object - (code << LISTENER_BITS), CODES.get(code));
            }
        }
        return found;
    }

    /** Returns true if a listener can have {@link PortReuse#SHORT_TIMEOUT}. */
    public static boolean allowsShortTimeout(ServedListener listener) {
        return SourceNatState.isSingleExchange(listener);
    }

    /** Returns true for the flows of table 52 that count the first packets of all connections. */
    public static boolean countsOpenings(FlowKey key) {
        return UnknownConnectionPriority.NEW.contains(key);
    }

    /** Returns the ports on which requests arrive. */
    public static Collection<Port> requestPorts(SwitchIntent intent) {
        return SourceNatState.ports(intent);
    }
}
