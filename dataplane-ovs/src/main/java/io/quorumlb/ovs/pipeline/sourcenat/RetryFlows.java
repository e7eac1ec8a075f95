package io.quorumlb.ovs.pipeline.sourcenat;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.call;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CARRIED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CLOSED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.COPIED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.KNOWN;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.LABEL_HIGH_CONTESTED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.LABEL_HIGH_PARKED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.RESET;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatFlows.COOKIE;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.inState;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.marked;

import io.quorumlb.maglev.HashFields;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.limit.ControllerLimit;
import io.quorumlb.ovs.pipeline.match.ActionList;
import io.quorumlb.ovs.pipeline.match.ConntrackMark;
import io.quorumlb.ovs.pipeline.match.ConntrackState;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.match.TcpFlags;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.ClientReplyPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.HandshakePriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.ReplyUpkeepPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.RetryLeasePriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.RetryMemberPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.UpkeepPriority;
import io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.Stage;
import java.util.List;
import java.util.Optional;

/**
 * Tables 66 to 68, and the flows that lead there: they pass the packets of a failing handshake to the controller, which
 * tries other members. A handshake that succeeds at once matches none of them.
 */
public final class RetryFlows {
    /** The cookie of a copy of a SYN that repeats an unanswered one. The original continues to its member. */
    public static final long REPEATED_SYN = Cookie.of(Cookie.Kind.REPORT, 0, PipelineTable.RETRY_MEMBER.id());

    /** The cookie of a member's response that is ready for its client, and withheld. {@code reg2} has the member. */
    public static final long WITHHELD = Cookie.of(Cookie.Kind.REPORT, 0, PipelineTable.HANDSHAKE.id());

    /** The cookie of a member's response that only the member side has translated. */
    public static final long TRIAL_RESPONSE = Cookie.of(Cookie.Kind.REPORT, 0, PipelineTable.RETRY_LEASE.id());

    /** The time for which the flows rely on the controller after a {@link #lease}. */
    public static final int LEASE_SECONDS = 3;

    /** Holds 1 if the packet's member has retries, and the lease lasts. */
    private static final Field RETRIED = Field.REG4;

    private static final Action WHOLE_PACKET = new Action.Controller(0xffff);

    private static final List<Action> DECIDE =
            List.of(new Action.SetField(RETRIED, 0), call(PipelineTable.RETRY_MEMBER), call(PipelineTable.HANDSHAKE));

    private final SwitchIntent intent;
    private final FlowList flows;
    private final boolean kernel;

    private RetryFlows(SwitchIntent intent, FlowList flows) {
        this.intent = intent;
        this.flows = flows;
        kernel = intent.datapath() == DatapathType.SYSTEM;
    }

    /**
     * Returns true if a listener's handshakes may move between a pool's members. Affinity and a hash without the ports
     * promise a client one member.
     */
    public static boolean retries(ServedListener listener, ServedPool pool) {
        return pool.forwarding() == Forwarding.SOURCE_NAT
                && pool.connectAttempts() > 1
                && pool.members().size() > 1
                && !pool.singlePrimary()
                && pool.affinity().isEmpty()
                && !listener.matchesUdp()
                && listener.hash() == HashFields.FIVE_TUPLE;
    }

    /** Returns true for the cookies of the packet-ins above. */
    public static boolean concernsRetry(long cookie) {
        return cookie == REPEATED_SYN || cookie == WITHHELD || cookie == TRIAL_RESPONSE;
    }

    /**
     * Returns the packet-out actions that grant or renew the lease. Unlike a flow modification, a repeated {@code learn}
     * does not make the switch revalidate its datapath flows.
     */
    public static List<Action> lease() {
        return List.of(
                new Action.SetField(RETRIED, 1),
                new Action.Learn(
                        RetryLeasePriority.LEASE.key(Match.of()),
                        COOKIE,
                        List.of(),
                        List.of(new Action.Move(RETRIED, RETRIED)),
                        LEASE_SECONDS,
                        Optional.empty()));
    }

    static void addShared(SwitchIntent intent, FlowList flows) {
        var retries = new RetryFlows(intent, flows);
        for (IpFamily family : IpFamily.values()) {
            retries.addRepeatedSyn(family);
            retries.addRefusals(family);
            retries.addContestedSynAck(family);
            retries.addTrialResponses(family);
        }
        flows.add(RetryMemberPriority.OTHER, Match.of(), COOKIE);
        flows.add(
                HandshakePriority.REFUSAL,
                Match.of().with(RETRIED, 1),
                WITHHELD,
                withhold().apply());
        flows.add(
                HandshakePriority.RESET,
                Match.of(),
                COOKIE,
                Instruction.ApplyActions.of(call(PipelineTable.CLIENT_HOP)));
    }

    static void add(ServedPool pool, ServedMember member, FlowList flows) {
        flows.add(
                RetryMemberPriority.MEMBER,
                Match.of().with(Field.REG2, member.id()),
                Cookie.of(Cookie.Kind.SOURCE_NAT, pool.id(), member.id()),
                Instruction.ApplyActions.of(call(PipelineTable.RETRY_LEASE)));
    }

    /** On the userspace datapath the first SYN passes table 57 too. On the kernel datapath table 58 checks the port. */
    private void addRepeatedSyn(IpFamily family) {
        Match unanswered = inState(marked(TcpFlags.syn(family), 0, 0), ConntrackState.NEW, 0);
        flows.add(
                UpkeepPriority.RETRY,
                kernel ? unanswered : Stage.NONE.of(unanswered),
                COOKIE,
                (kernel ? new ActionList(Stage.RETRY.set()) : new ActionList())
                        .then(DECIDE)
                        .apply());
        Match syn = TcpFlags.syn(family);
        Match parked = syn.with(labelled(LABEL_HIGH_PARKED));
        Action toMember = call(PipelineTable.SOURCE);
        flows.add(
                HandshakePriority.PARKED_SYN,
                parked.with(RETRIED, 1),
                Cookie.of(Cookie.Kind.RELEASE, 0, 0),
                ControllerLimit.RETRIES.bySource().then(WHOLE_PACKET).apply());
        Action contest = new Action.SetField(Field.CT_LABEL, LABEL_HIGH_CONTESTED, 0, LABEL_HIGH_CONTESTED, 0);
        flows.add(
                HandshakePriority.REPEATED_SYN,
                syn.with(RETRIED, 1),
                REPEATED_SYN,
                Instruction.ApplyActions.of(
                        ControllerLimit.RETRIES.bySource().then(WHOLE_PACKET).cloned(),
                        SourceNatState.commit(intent.zones().clientSide(), contest),
                        toMember));
        flows.add(
                HandshakePriority.ABANDONED_SYN,
                parked,
                COOKIE,
                Instruction.ApplyActions.of(Stage.NONE.set(), toMember));
        flows.add(HandshakePriority.SYN, syn, COOKIE, Instruction.ApplyActions.of(toMember));
    }

    private static Match.Term labelled(long highBit) {
        return new Match.Term(Field.CT_LABEL, highBit, 0, highBit, 0);
    }

    private void addRefusals(IpFamily family) {
        ActionList address = new ActionList(ConntrackMark.loadMember()).then(SourceNatState.toClient());
        flows.add(
                ReplyUpkeepPriority.REFUSAL,
                beforeAck(TcpFlags.rstWithAck(family)),
                COOKIE,
                address.then(SourceNatState.report(intent, CLOSED | RESET, 0))
                        .then(DECIDE)
                        .apply());
        Match related = ConntrackState.valid(unreachable(family), ConntrackState.RELATED | ConntrackState.REPLY);
        flows.add(
                ClientReplyPriority.ICMP_REFUSAL,
                Stage.NONE.of(beforeAck(related)),
                COOKIE,
                address.then(DECIDE).apply());
        flows.add(
                HandshakePriority.ICMP_ERROR,
                Headers.icmp(family),
                COOKIE,
                Instruction.ApplyActions.of(Stage.LOOKED_UP.set(), call(PipelineTable.CLIENT_REPLY)));
    }

    /** On the kernel datapath no flow can tell whether a SYN-ACK has passed, so the controller looks that up. */
    private Match beforeAck(Match packets) {
        Match young = marked(packets, 0, CARRIED | COPIED | CLOSED);
        return kernel ? young : young.with(SourceNatState.UNANSWERED);
    }

    private static Match unreachable(IpFamily family) {
        return switch (family) {
            case IPV4 -> Headers.icmp(family).with(Field.ICMPV4_TYPE, 3);
            case IPV6 -> Headers.icmp(family).with(Field.ICMPV6_TYPE, 1);
        };
    }

    /** The controller gets the SYN-ACKs of all members in one queue, and passes on only the first. */
    private void addContestedSynAck(IpFamily family) {
        ActionList actions = new ActionList(ConntrackMark.loadMember()).then(SourceNatState.toClient());
        if (!kernel) {
            actions = actions.then(
                    SourceNatState.commit(intent.zones().clientSide(), SourceNatState.setUnanswered(false)));
        }
        flows.add(
                ReplyUpkeepPriority.CONTESTED,
                marked(TcpFlags.synAck(family), 0, 0).with(labelled(LABEL_HIGH_CONTESTED)),
                WITHHELD,
                actions.then(withhold().actions()).apply());
    }

    private void addTrialResponses(IpFamily family) {
        for (Match response : List.of(TcpFlags.synAck(family), TcpFlags.rstWithAck(family), unreachable(family))) {
            flows.add(
                    ClientReplyPriority.TRIAL_RESPONSE,
                    response.with(Field.CT_MARK, 0, KNOWN),
                    TRIAL_RESPONSE,
                    withhold().apply());
        }
    }

    private static ActionList withhold() {
        return ControllerLimit.RETRIES.byDestination().then(WHOLE_PACKET);
    }
}
