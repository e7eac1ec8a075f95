package io.quorumlb.ovs.pipeline.lease;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.call;
import static io.quorumlb.ovs.pipeline.layout.Registers.LEASED;
import static io.quorumlb.ovs.pipeline.layout.Registers.LEASE_CHECKED;
import static io.quorumlb.ovs.pipeline.layout.Registers.PATH;

import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.Feature;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;
import io.quorumlb.ovs.pipeline.lease.Priorities.LeasePriority;
import java.time.Duration;
import java.util.List;

/**
 * The flows of the lease. A <em>clock</em> has a hard timeout and a nonce that is never used again. A <em>grant</em>
 * sends a member's packets to the clock with one nonce, and only packets that find that clock may pass.
 *
 * <p>The controller starts the clock before it confirms who the primaries are, and writes their grants afterwards. So
 * however long it pauses in between, a grant ends at most {@link #DURATION} after that confirmation began.
 */
public final class LeaseFlows {
    /** The hard timeout of a clock. */
    public static final Duration DURATION = Duration.ofSeconds(3);

    private static final Field INCARNATION = Field.REG4;
    private static final Field NUMBER = Field.REG5;
    private static final Flow.Lifetime LIFETIME = new Flow.Lifetime(0, Math.toIntExact(DURATION.toSeconds()));

    /**
     * Identifies a clock.
     *
     * @param incarnation the controller's; its low 32 bits count
     * @param number counts the clocks of that controller from 1
     */
    public record Nonce(long incarnation, long number) {
        private long first() {
            return incarnation & INCARNATION.fullMask();
        }

        /** Never 0, which stands for the lookup of a grant. */
        private long second() {
            return (number - 1) % NUMBER.fullMask() + 1;
        }
    }

    private LeaseFlows() {}

    /** Returns a clock. It must be written only once, because writing it again restarts its timeout. */
    public static Flow clock(Nonce nonce) {
        return flow(
                LeasePriority.CLOCK.key(
                        Match.of().with(INCARNATION, nonce.first()).with(NUMBER, nonce.second())),
                0,
                PATH.on(LEASED).set());
    }

    /** Returns the grant of a member, which replaces its earlier one. */
    public static Flow grant(Nonce nonce, int member) {
        return flow(
                LeasePriority.GRANT.key(Match.of().with(Field.REG2, member).with(NUMBER, 0)),
                member,
                new Action.SetField(INCARNATION, nonce.first()),
                new Action.SetField(NUMBER, nonce.second()),
                call(PipelineTable.LEASE));
    }

    /**
     * Adds the flows that drop a primary's packets in one table unless it has a running lease. They precede the
     * member's own flows there.
     */
    public static void addGate(Priority priority, int pool, int member, FlowList flows) {
        flows.addTables(Feature.LEASE);
        Match packets = Match.of().with(Field.REG2, member);
        Action clearNumber = new Action.SetField(NUMBER, 0);
        flows.add(
                priority,
                PATH.off(LEASE_CHECKED).in(packets),
                Cookie.of(Cookie.Kind.LEASE, pool, member),
                Instruction.ApplyActions.of(
                        PATH.on(LEASE_CHECKED).set(),
                        clearNumber,
                        call(PipelineTable.LEASE),
                        // A nonce that stayed in the registers would change the datapath flows with every renewal.
                        new Action.SetField(INCARNATION, 0),
                        clearNumber,
                        call(priority.table())));
        flows.add(
                priority,
                PATH.on(LEASE_CHECKED).off(LEASED).in(packets),
                Cookie.of(Cookie.Kind.NO_LEASE, pool, member));
    }

    private static Flow flow(FlowKey key, int member, Action... actions) {
        return new Flow(
                key, Cookie.of(Cookie.Kind.LEASE, 0, member), List.of(Instruction.ApplyActions.of(actions)), LIFETIME);
    }
}
