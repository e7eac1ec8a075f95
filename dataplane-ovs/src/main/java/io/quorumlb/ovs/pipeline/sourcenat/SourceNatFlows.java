package io.quorumlb.ovs.pipeline.sourcenat;

import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Meter;
import io.quorumlb.ovs.flow.Nat;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.PoolStatus;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.Feature;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Registers;
import io.quorumlb.ovs.pipeline.limit.ControllerLimit;
import io.quorumlb.ovs.pipeline.match.ActionList;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.stream.Stream;

/**
 * The flows of {@code source_nat} pools. Each connection has two conntrack entries: the client-side one translates the
 * VIP to the member, and the member-side one translates the client to a source address. Only the first packet uses the
 * slot table. The flows report lasting connections to the controller, which copies both entries to the other nodes.
 */
public final class SourceNatFlows {
    /** The cookie of an untranslated SYN-ACK to a source address that this node has taken over. */
    public static final long PEER_HANDSHAKE = Cookie.of(Cookie.Kind.REPORT, 0, PipelineTable.CLIENT_REPLY.id());

    /** The cookie of a withheld packet that shows an ACK not to fit its young connection: the ACK, or a member's reset. */
    public static final long REJECTED_ACK = Cookie.of(Cookie.Kind.REPORT, 0, PipelineTable.CLIENT_HOP.id());

    /** The cookie of a withheld reset for a closed connection, whose client may have opened the next one at a peer. */
    public static final long RESET_AFTER_END = Cookie.of(Cookie.Kind.REPORT, 0, PipelineTable.SENDER.id());

    /** The registers that a repaired ICMPv6 error needs to continue. */
    public static final List<Field> EGRESS_REGISTERS = List.of(Field.REG2, Registers.OUT_PORT);

    /** Limits the reports of the userspace datapath. After a loss the controller lists the entries. */
    public static final Meter REPORT_METER = new Meter(0x5166, 40_000, 10_000);

    static final long COOKIE = Cookie.of(Cookie.Kind.SOURCE_NAT, 0, 0);
    static final long NO_CONNECTION = Cookie.of(Cookie.Kind.NO_CONNECTION, 0, 0);

    static final int HEADER_BYTES = 256;

    private final SwitchIntent intent;
    private final FlowList flows;
    private final boolean severalSources;

    public SourceNatFlows(SwitchIntent intent, FlowList flows) {
        this.intent = intent;
        this.flows = flows;
        severalSources = intent.segments().values().stream()
                .anyMatch(segment -> Stream.of(IpFamily.values())
                        .anyMatch(family ->
                                SourceNatState.sources(segment, family).size() > 1));
    }

    /**
     * Returns the actions with which table 8 looks up and translates a packet.
     *
     * @param next the table at which the packet continues if it opens a connection
     */
    public static List<Action> lookUp(SwitchIntent intent, ServedListener listener, PipelineTable next) {
        List<Action> actions = new ArrayList<>(List.of(new Action.SetField(SourceNatState.NEXT_TABLE, next.id())));
        if (SourceNatState.isSingleExchange(listener)) {
            actions.add(Registers.PATH.on(SourceNatState.SINGLE_EXCHANGE).set());
            if (intent.datapath() == DatapathType.SYSTEM) {
                actions.addAll(ShortZoneFlows.lookUp());
                return actions;
            }
        }
        actions.add(
                new Action.Conntrack(intent.zones().clientSide(), PipelineTable.CONNECTION.id()).with(Nat.EXISTING));
        return actions;
    }

    /**
     * Returns true if a listener's connections to a member of a pool continue. A listener that fails open sends new
     * connections to members that are down, and must keep them.
     */
    public static boolean keepsConnections(ServedListener listener, ServedPool pool, ServedMember member) {
        SortedSet<Integer> lost = listener.matchesUdp()
                ? pool.tracking().lostUdp()
                : pool.tracking().lostTcp();
        return !lost.contains(member.id()) || failsOpen(listener, pool);
    }

    /** Returns true if a listener sends new connections to a pool's members although they are down. */
    static boolean failsOpen(ServedListener listener, ServedPool pool) {
        return listener.poolId() == pool.id()
                && pool.status() == PoolStatus.EMPTY
                && listener.whenEmpty() instanceof EmptyPolicy.FailOpen;
    }

    /** Returns true if the controller learns of each of a listener's connections, even of the shortest. */
    public static boolean reportsEveryConnection(ServedListener listener) {
        return !SourceNatState.isSingleExchange(listener);
    }

    /** Returns the table at which an ICMPv6 error continues after its repair. */
    public static int tableAfterRepair(long cookie) {
        return Cookie.object(cookie);
    }

    /** Returns true if a packet-in of kind {@link Cookie.Kind#REPORT} describes the member side. */
    public static boolean reportsMemberSide(long cookie) {
        return Cookie.object(cookie) == PipelineTable.TRANSLATED.id();
    }

    /** Returns true for a packet-in that contradicts its connection's state, or responds to a probe. */
    public static boolean concernsDoubt(long cookie) {
        return Cookie.isKind(cookie, Cookie.Kind.REPORT)
                && (Cookie.object(cookie) == PipelineTable.UPKEEP.id()
                        || Cookie.object(cookie) == PipelineTable.REPLY_UPKEEP.id());
    }

    static long doubtCookie(PipelineTable table) {
        return Cookie.of(Cookie.Kind.REPORT, 0, table.id());
    }

    /** Returns the action that sends the headers of a packet in doubt to the controller. The packet continues. */
    static Action showController() {
        return toController(ControllerLimit.RELEASES).cloned();
    }

    /** Returns the actions that send a packet's headers to the controller. */
    static ActionList toController(Meter meter) {
        return new ActionList(new Action.ToMeter(meter.id()), new Action.Controller(HEADER_BYTES));
    }

    /** Returns the same actions within the limit of the packet's sender. */
    static ActionList toController(ControllerLimit limit) {
        return limit.bySource().then(new Action.Controller(HEADER_BYTES));
    }

    /** Adds the flows whose cookies name no pool. */
    public void addShared() {
        flows.addTables(Feature.SOURCE_NAT);
        new KnownRequestFlows(intent, severalSources, flows).add();
        SenderFlows.add(intent, flows);
        UnknownRequestFlows.add(intent, flows);
        SourcePortFlows.add(intent, severalSources, flows);
        SourceNatReplyFlows.addShared(intent, flows);
        PathCheckFlows.add(intent, flows);
        RetryFlows.addShared(intent, flows);
        if (intent.datapath() == DatapathType.SYSTEM) {
            ShortZoneFlows.add(intent, flows);
        }
    }

    /** Adds the flows between a pool's members and the listeners that reach it. */
    public void addPool(ServedPool pool, List<ServedListener> listeners) {
        new SourceNatMemberFlows(intent, pool, severalSources, flows).add(listeners);
    }
}
