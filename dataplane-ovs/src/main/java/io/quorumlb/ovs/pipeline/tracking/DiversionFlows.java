package io.quorumlb.ovs.pipeline.tracking;

import static io.quorumlb.ovs.pipeline.layout.ConnectionState.ADOPTABLE;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.ANY_OPERATION;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.CLOSE;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.CLOSED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.COUNTED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.DIVERTED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.ESTABLISH;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.ESTABLISHED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.FLAGS;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.KNOWN;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.MARK;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.MARK_FLAGS;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.MEMBER;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.OPERATION;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.OWNER;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.PREVIOUS;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.RELEASED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.UDP;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.WRITE;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.call;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.goTo;

import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.PoolTracking;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.ConnectionState;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.match.ActionList;
import io.quorumlb.ovs.pipeline.match.RegisterFlags;
import io.quorumlb.ovs.pipeline.match.TcpFlags;
import io.quorumlb.ovs.pipeline.priority.DiversionPriority;
import io.quorumlb.ovs.pipeline.priority.MemberPriority;
import io.quorumlb.ovs.pipeline.slot.SlotSets;
import io.quorumlb.ovs.pipeline.tracking.Priorities.ComparisonPriority;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Tables 84 and 85: handle the packets that go to another member than their slot's owner. They keep a handover open,
 * and are released to the owner if their member is lost.
 */
final class DiversionFlows {
    private DiversionFlows() {}

    static void addShared(FlowList flows) {
        long cookie = ConnectionState.sharedCookie();
        Instruction next = goTo(PipelineTable.DIVERSION);
        // OpenFlow cannot compare two registers, so each bit in which they can differ has two flows.
        for (int position = 0; position < ConnectionEntry.MEMBER_BITS; position++) {
            long bit = 1L << position;
            for (long chosen : new long[] {0, bit}) {
                flows.add(
                        ComparisonPriority.DIFFERING_BIT.plus(position),
                        Match.of().with(MEMBER, chosen, bit).with(OWNER, chosen ^ bit, bit),
                        cookie,
                        Instruction.ApplyActions.of(FLAGS.on(DIVERTED).set()),
                        next);
            }
        }
        flows.add(ComparisonPriority.EQUAL, Match.of(), cookie, next);
        flows.add(
                DiversionPriority.NO_MEMBER,
                Match.of().with(MEMBER, 0),
                cookie,
                Instruction.ApplyActions.of(RouteFlows.dropOrReject()));
        flows.add(DiversionPriority.OTHER, Match.of(), cookie, forward());
        // The member has left the pool, or the entry belongs to another listener.
        flows.add(MemberPriority.RELEASE, FLAGS.on(DIVERTED).match(), cookie, release());
    }

    static void addPool(ServedPool pool, PoolTracking tracking, FlowList flows) {
        long cookie = Cookie.of(Cookie.Kind.CONNECTION, pool.id(), 0);
        tracking.lostTcp()
                .forEach(member -> flows.add(
                        DiversionPriority.LOST_MEMBER,
                        FLAGS.on(DIVERTED).off(UDP).in(to(member)),
                        cookie,
                        release()));
        for (int member : tracking.lostUdp()) {
            flows.add(DiversionPriority.LOST_MEMBER, FLAGS.on(DIVERTED | UDP).in(to(member)), cookie, release());
            if (!tracking.lostTcp().contains(member)) {
                releaseHandshakes(member, cookie, flows);
            }
            if (!tracking.learning().isEmpty()) {
                flows.add(
                        DiversionPriority.LOST_UDP_ENTRY,
                        FLAGS.on(DIVERTED | UDP | KNOWN).in(to(member)),
                        cookie,
                        restart());
            }
        }
        if (tracking.epoch() != 0) {
            draining(pool, tracking).forEach(member -> countConnections(pool.id(), member, flows));
            flows.add(
                    DiversionPriority.OLDER,
                    FLAGS.on(DIVERTED).in(SlotSets.ofPool(pool.id())),
                    Cookie.of(Cookie.Kind.HANDOVER, pool.id(), 0),
                    forward());
        } else {
            // The entry is left from before a handover.
            RegisterFlags stale = FLAGS.on(DIVERTED | ConnectionState.SHARED_PORT);
            for (RegisterFlags unremembered :
                    List.of(stale.off(UDP), stale.on(UDP).off(ConnectionState.REMEMBER))) {
                flows.add(
                        DiversionPriority.STALE_ENTRY, unremembered.in(SlotSets.ofPool(pool.id())), cookie, release());
            }
        }
    }

    /** A failed member may keep its connections, but a client must not repeat its SYN to it until the host timeout. */
    private static void releaseHandshakes(int member, long cookie, FlowList flows) {
        for (IpFamily family : IpFamily.values()) {
            flows.add(
                    DiversionPriority.LOST_MEMBER,
                    FLAGS.on(DIVERTED | KNOWN)
                            .off(UDP | ESTABLISHED)
                            .in(TcpFlags.syn(family).with(MEMBER, member)),
                    cookie,
                    release());
        }
    }

    /** Returns the members that keep connections and get no new ones. */
    private static SortedSet<Integer> draining(ServedPool pool, PoolTracking tracking) {
        SortedSet<Integer> members =
                pool.members().stream().map(ServedMember::id).collect(Collectors.toCollection(TreeSet::new));
        for (int slot = 0; slot < pool.table().slots(); slot++) {
            members.remove(pool.table().owner(slot));
        }
        members.removeAll(tracking.lostTcp());
        return members;
    }

    /**
     * Counts each TCP connection of a draining member once when the switch first sees it, and once when it ends. An
     * older connection gets an entry for that purpose. The packet then passes the table again.
     */
    private static void countConnections(int poolId, int member, FlowList flows) {
        long cookie = Cookie.of(Cookie.Kind.HANDOVER, poolId, member);
        Action again = call(PipelineTable.DIVERSION);
        flows.add(
                DiversionPriority.ENDED,
                OPERATION.on(CLOSE).in(FLAGS.on(COUNTED).in(to(member))),
                cookie,
                Instruction.ApplyActions.of(FLAGS.off(COUNTED).set(), again));
        flows.add(
                DiversionPriority.SEEN,
                FLAGS.on(KNOWN | ESTABLISHED).off(UDP | COUNTED | CLOSED).in(to(member)),
                cookie,
                Instruction.ApplyActions.of(
                        FLAGS.on(COUNTED).set(), OPERATION.on(WRITE | MARK).set(), again));
        flows.add(
                DiversionPriority.SEEN,
                FLAGS.on(ADOPTABLE).off(KNOWN | COUNTED).in(to(member)),
                cookie,
                Instruction.ApplyActions.of(
                        FLAGS.on(ESTABLISHED | COUNTED).set(), ConnectionState.write(ESTABLISH), again));
    }

    private static Match to(int member) {
        return Match.of().with(MEMBER, member);
    }

    private static Instruction forward() {
        return Instruction.ApplyActions.of(
                new Action.ConntrackClear(), call(PipelineTable.WRITE), call(PipelineTable.MEMBER));
    }

    /** Starts again as if the connection had no entry and the slot no previous owner. */
    private static Instruction release() {
        return restart(new Action.SetField(PREVIOUS, 0));
    }

    /** Runs the actions, and starts again as if the connection had no entry. */
    private static Instruction restart(Action... more) {
        return new ActionList(new Action.Move(OWNER, MEMBER))
                .then(List.of(more))
                .then(
                        FLAGS.off(KNOWN | DIVERTED | ADOPTABLE | MARK_FLAGS)
                                .on(RELEASED)
                                .set(),
                        OPERATION.off(ANY_OPERATION).set(),
                        call(PipelineTable.POOL))
                .apply();
    }
}
