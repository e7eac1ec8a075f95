package io.quorumlb.ovs.pipeline.egress;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.Frontend;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.priority.EgressPriority;
import io.quorumlb.ovs.pipeline.priority.IngressPriority;
import java.util.Optional;

/**
 * Sends the requests of a single-primary pool to the {@linkplain LeaseUpdate lease gate}. No flow leads them to a member,
 * so no cached, queued or restored flow can.
 */
final class LeaseFlows {
    private LeaseFlows() {}

    /** Returns true if a pool's requests pass the gate. */
    static boolean isGated(ServedPool pool) {
        return pool.singlePrimary() && pool.forwarding() == Forwarding.SOURCE_NAT;
    }

    /** Adds the flows that send one listener's requests for a member to the gate, and count those that it returns. */
    static void add(
            SwitchIntent intent, ServedPool pool, ServedListener listener, ServedMember member, FlowList flows) {
        var frontend = new Frontend(
                listener.vip(),
                listener.traffic().transport().orElseThrow(),
                listener.traffic().ports(),
                listener.except());
        Match requests = Headers.transport(listener.vip().family(), frontend.protocol())
                .with(Field.REG2, member.id())
                .with(Field.REG3, listener.id());
        long dropped = Cookie.of(Cookie.Kind.NO_LEASE, pool.id(), member.id());
        Optional<Integer> gate = intent.links().leasePort();
        if (gate.isEmpty()) {
            flows.add(EgressPriority.MEMBER, requests, dropped);
            return;
        }
        long tag = frontend.tag(member.id(), member.address()).value();
        flows.add(
                EgressPriority.MEMBER,
                requests,
                Cookie.of(Cookie.Kind.LEASE, pool.id(), member.id()),
                Instruction.ApplyActions.of(
                        new Action.SetField(Field.ETH_SRC, tag),
                        new Action.SetField(
                                Field.ETH_DST, member.mac().orElseThrow().value()),
                        new Action.Output(gate.get())));
        flows.add(
                IngressPriority.NO_LEASE,
                Match.of().with(Field.IN_PORT, gate.get()).with(Field.ETH_SRC, tag),
                dropped);
    }
}
