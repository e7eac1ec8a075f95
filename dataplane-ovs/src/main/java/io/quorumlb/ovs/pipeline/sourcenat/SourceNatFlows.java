package io.quorumlb.ovs.pipeline.sourcenat;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.goTo;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.Meter;
import io.quorumlb.ovs.flow.Nat;
import io.quorumlb.ovs.pipeline.ingress.ResponderFlows;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.Feature;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;
import io.quorumlb.ovs.pipeline.layout.Registers;
import io.quorumlb.ovs.pipeline.match.ActionList;
import io.quorumlb.ovs.pipeline.match.ConntrackMark;
import io.quorumlb.ovs.pipeline.match.ConntrackState;
import io.quorumlb.ovs.pipeline.match.HeaderStack;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.priority.DrainPriority;
import io.quorumlb.ovs.pipeline.priority.MemberPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.KnownMemberPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.NewConnectionPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.PortCheckPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.ReleasePriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.SourcePriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.TranslatedPriority;
import io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.Stage;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The flows of {@code source_nat} pools. Each connection has two conntrack entries: the client-side one translates the
 * VIP to the member, and the member-side one translates the client to one of this node's source addresses. Only the
 * first packet uses the slot table. The connection table records the translation, so that any switch can continue it.
 *
 * <p>This class builds the request flows that all pools share.
 */
public final class SourceNatFlows {
    /** The register for {@link #TRACED}. */
    public static final Field STAGE = Registers.PATH.register();

    /** The value of {@link #STAGE} that keeps a traced packet from being copied to the peers. */
    public static final long TRACED = SourceNatState.TRACED;

    /** The registers that a repaired ICMPv6 error needs to continue. */
    public static final List<Field> EGRESS_REGISTERS = List.of(Field.REG2, Registers.OUT_PORT);

    /** Each packet costs the controller and the switch a few messages, and ends one connection. */
    public static final Meter RELEASE_METER = new Meter(0x5160, 2000, 1000);

    static final long COOKIE = Cookie.of(Cookie.Kind.SOURCE_NAT, 0, 0);
    static final long NO_CONNECTION = Cookie.of(Cookie.Kind.NO_CONNECTION, 0, 0);

    private static final int FIRST_PORT = 1024;
    private static final int LAST_PORT = 65_535;
    private static final int WHOLE_PACKET = 0xffff;
    private static final int HEADER_BYTES = 256;

    private final SwitchIntent intent;
    private final FlowList flows;
    private final int clientSide;
    private final int memberSide;
    private final boolean severalSources;

    public SourceNatFlows(SwitchIntent intent, FlowList flows) {
        this.intent = intent;
        this.flows = flows;
        clientSide = intent.zones().clientSide();
        memberSide = intent.zones().memberSide();
        severalSources = intent.segments().values().stream()
                .anyMatch(segment -> Stream.of(IpFamily.values())
                        .anyMatch(family ->
                                SourceNatState.sources(segment, family).size() > 1));
    }

    /**
     * Returns the actions with which table 8 looks up a packet's connection.
     *
     * @param next the table at which the packet continues if it opens a connection
     */
    public static List<Action> lookUp(SwitchIntent intent, PipelineTable next) {
        return List.of(
                new Action.SetField(SourceNatState.NEXT_TABLE, next.id()),
                new Action.Conntrack(intent.zones().clientSide(), PipelineTable.CONNECTION.id()));
    }

    /** Returns the table at which an ICMPv6 error continues after its repair. */
    public static int tableAfterRepair(long cookie) {
        return Cookie.object(cookie);
    }

    /** Returns true if a released connection's packet-in is the untranslated one, which names the client-side entry. */
    public static boolean releasesClientSide(long cookie) {
        return Cookie.object(cookie) == PipelineTable.KNOWN_MEMBER.id();
    }

    /** Adds the flows whose cookies name no pool. */
    public void addShared() {
        flows.addTables(Feature.SOURCE_NAT);
        new SourceNatLookupFlows(intent, severalSources, flows).add();
        addNewConnections();
        addTranslationChecks();
        for (IpFamily family : IpFamily.values()) {
            addRelease(family);
            intent.segments().values().forEach(segment -> addSources(segment, family));
            if (intent.datapath() == DatapathType.SYSTEM) {
                addRetryCheck(family);
                addFirstDatagramCheck(family);
            } else {
                StaleTranslationFlows.add(intent.zones(), family, flows);
                flows.add(
                        MemberPriority.FIRST_DATAGRAM,
                        Stage.FIRST.of(Headers.transport(family, Protocol.UDP)),
                        COOKIE,
                        new ActionList(SourceNatRecordFlows.begin(family, Protocol.UDP))
                                .then(Stage.NONE.set(), new Action.Resubmit(PipelineTable.MEMBER.id()))
                                .apply());
            }
        }
        List<ServedListener> listeners = intent.listeners().stream()
                .filter(listener -> intent.forwardingOf(listener) == Forwarding.SOURCE_NAT)
                .toList();
        SourceNatRecordFlows.add(intent, flows);
        new SourceNatCopyFlows(intent, flows).add(listeners);
        SourceNatErrorFlows.add(intent, listeners, flows);
        SourceNatReplyFlows.addShared(intent, listeners, flows);
    }

    /** Adds the flows between a pool's members and the listeners that reach it. */
    public void addPool(ServedPool pool, List<ServedListener> listeners) {
        new SourceNatMemberFlows(intent, pool, severalSources, flows).add(listeners);
    }

    /** Sends a connection's first packet on to the listener's rate limit, slot function or reject flow. */
    private void addNewConnections() {
        for (PipelineTable next : PipelineTable.values()) {
            if (next.id() > PipelineTable.LISTENER.id() && next.id() <= PipelineTable.SLOTS.id()) {
                add(
                        NewConnectionPriority.NEXT_TABLE,
                        Match.of().with(SourceNatState.NEXT_TABLE, next.id()),
                        Stage.FIRST.set(),
                        new Action.ConntrackClear(),
                        new Action.Resubmit(next.id()));
            }
        }
    }

    /** The userspace datapath passes a packet on untranslated if its zone is full or no port is free. */
    private void addTranslationChecks() {
        flows.add(
                SourcePriority.ZONE_FULL,
                Match.of()
                        .with(
                                Field.CT_STATE,
                                ConntrackState.TRACKED,
                                ConntrackState.TRACKED | ConntrackState.DESTINATION_TRANSLATED),
                Cookie.of(Cookie.Kind.CONNTRACK_FULL, 0, 0));
        flows.add(SourcePriority.NO_SOURCE, Match.of(), Cookie.of(Cookie.Kind.NO_SOURCE_PORT, 0, 0));
        add(
                TranslatedPriority.FORWARD,
                ConntrackState.valid(Match.of(), ConntrackState.SOURCE_TRANSLATED),
                new Action.Resubmit(PipelineTable.TTL.id()));
        flows.add(TranslatedPriority.INVALID, ConntrackState.invalid(Match.of()), NO_CONNECTION);
        for (IpFamily family : IpFamily.values()) {
            flows.add(TranslatedPriority.ICMP, Headers.icmp(family), NO_CONNECTION);
        }
        if (intent.datapath() == DatapathType.NETDEV) {
            flows.add(
                    TranslatedPriority.ICMPV6_REPAIR,
                    ConntrackState.valid(Headers.icmp(IpFamily.IPV6), ConntrackState.SOURCE_TRANSLATED),
                    Cookie.of(Cookie.Kind.ICMP_REPAIR, 0, PipelineTable.TTL.id()),
                    new Instruction.ApplyActions(ResponderFlows.errorToController()));
        }
    }

    /**
     * A connection's member has no flow if it is down or deleted. No action can delete a conntrack entry, so the
     * controller gets the packet before and after its translation, and deletes both.
     */
    private void addRelease(IpFamily family) {
        for (Protocol transport : Protocol.values()) {
            flows.add(
                    KnownMemberPriority.RELEASE,
                    Headers.transport(family, transport),
                    Cookie.of(Cookie.Kind.RELEASE, 0, PipelineTable.KNOWN_MEMBER.id()),
                    Instruction.ApplyActions.of(
                            new Action.ToMeter(RELEASE_METER.id()),
                            new Action.Controller(WHOLE_PACKET),
                            new Action.Conntrack(clientSide, Action.Conntrack.NO_RECIRCULATION).with(Nat.EXISTING)),
                    goTo(PipelineTable.RELEASE));
        }
        flows.add(
                ReleasePriority.REPORT,
                Headers.ip(family),
                Cookie.of(Cookie.Kind.RELEASE, 0, PipelineTable.RELEASE.id()),
                Instruction.ApplyActions.of(new Action.Controller(HEADER_BYTES)));
    }

    /**
     * Translates the source. Every packet commits, which allocates a port if an earlier packet found none. The slot
     * selects the address, because a separate hash would cost an upcall per connection.
     */
    private void addSources(SegmentPort segment, IpFamily family) {
        List<IpAddress> sources = SourceNatState.sources(segment, family);
        Match toSegment =
                Headers.ip(family).with(Registers.OUT_PORT, segment.port().number());
        int buckets = sources.size() > 1 ? 1 << SourceNatState.BUCKET_BITS : sources.size();
        for (int bucket = 0; bucket < buckets; bucket++) {
            add(
                    SourcePriority.TRANSLATE,
                    buckets == 1 ? toSegment : toSegment.with(Field.REG1, bucket),
                    new Action.SetField(Field.REG1, 0),
                    translateSource(sources.get(bucket % sources.size()), PipelineTable.TRANSLATED.id()));
        }
        // A recorded connection has its port, which saves the recirculation for the check.
        for (Match packets : sources.isEmpty() ? List.<Match>of() : SourceNatState.midstream(family)) {
            add(
                    SourcePriority.RECORDED,
                    Registers.PATH
                            .on(SourceNatState.NATIVE)
                            .in(packets)
                            .with(Registers.OUT_PORT, segment.port().number()),
                    translateSource(sources.getFirst(), Action.Conntrack.NO_RECIRCULATION),
                    new Action.Resubmit(PipelineTable.TTL.id()));
        }
    }

    private Action translateSource(IpAddress source, int next) {
        return new Action.Conntrack(memberSide, next, true, List.of(ConntrackMark.set(SourceNatState.KNOWN)))
                .with(Nat.source(source, FIRST_PORT, LAST_PORT));
    }

    /**
     * Linux drops a packet that finds no port inside the {@code ct} action, where no flow can count it. A retransmitted
     * SYN without a member-side entry shows that this happened to the previous one. It is counted and tries again.
     */
    private void addRetryCheck(IpFamily family) {
        Match tcp = Headers.transport(family, Protocol.TCP);
        flows.add(
                DrainPriority.RETRY,
                ConntrackState.valid(tcp, ConntrackState.NEW),
                COOKIE,
                Instruction.ApplyActions.of(Stage.RETRY.set()),
                goTo(PipelineTable.KNOWN_MEMBER));
        add(SourcePriority.RETRY, Stage.RETRY.of(tcp), Stage.RETRY_CHECKED.set(), checkMemberSide());
        Action again = new Action.Resubmit(PipelineTable.SOURCE.id());
        add(
                PortCheckPriority.RETRY_WITHOUT_PORT,
                withoutEntry(Stage.RETRY_CHECKED.of(tcp)),
                new Action.Resubmit(PipelineTable.TRANSLATED.id()),
                new Action.ConntrackClear(),
                again);
        add(PortCheckPriority.RETRY_WITH_PORT, Stage.RETRY_CHECKED.of(tcp), new Action.ConntrackClear(), again);
    }

    /**
     * UDP has no retransmission, so a copy of the first datagram follows the original. The original commits both sides
     * in one action list; a client-side entry without a member-side one therefore proves the drop. The original waits in an
     * upcall, so the copy reads its headers and thereby queues behind it.
     */
    private void addFirstDatagramCheck(IpFamily family) {
        Match udp = Headers.transport(family, Protocol.UDP);
        List<Action> pop = HeaderStack.pop(family, Protocol.UDP);
        flows.add(
                MemberPriority.FIRST_DATAGRAM,
                Stage.FIRST.of(udp),
                COOKIE,
                new ActionList(Stage.FORKED.set(), SourceNatState.slotToBucket(severalSources))
                        .then(SourceNatRecordFlows.begin(family, Protocol.UDP))
                        .then(new Action.Conntrack(clientSide, PipelineTable.MEMBER.id()))
                        .then(pop)
                        .then(Stage.COPY_QUEUED
                                .flags()
                                .off(SourceNatState.RECORD)
                                .set())
                        // Linux repeats the previous result unless a lookup in another zone comes between.
                        .then(checkMemberSide())
                        .apply());
        flows.add(
                PortCheckPriority.QUEUED_COPY,
                Stage.COPY_QUEUED.of(udp),
                COOKIE,
                new ActionList(HeaderStack.push(family, Protocol.UDP))
                        .then(pop)
                        .then(Stage.FORKED.set(), new Action.Conntrack(clientSide, PipelineTable.PORT_CHECK.id()))
                        .apply());
        add(
                PortCheckPriority.COPY_WITH_CLIENT_SIDE,
                SourceNatState.known(Stage.FORKED.of(udp)),
                Stage.COPY_CHECKED.set(),
                SourceNatState.commit(clientSide).with(new Nat(Nat.Side.DESTINATION, Optional.empty(), 0, 0)),
                checkMemberSide());
        flows.add(
                PortCheckPriority.COPY_WITHOUT_PORT,
                withoutEntry(Stage.COPY_CHECKED.of(udp)),
                COOKIE,
                goTo(PipelineTable.TRANSLATED));
        flows.add(PortCheckPriority.OTHER_COPY, udp, COOKIE);
    }

    private Action checkMemberSide() {
        return new Action.Conntrack(memberSide, PipelineTable.PORT_CHECK.id());
    }

    private static Match withoutEntry(Match packets) {
        return packets.with(Field.CT_MARK, 0, SourceNatState.KNOWN);
    }

    private void add(Priority priority, Match match, Action... actions) {
        flows.add(priority, match, COOKIE, Instruction.ApplyActions.of(actions));
    }
}
