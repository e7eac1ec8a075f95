package io.quorumlb.ovs.pipeline;

import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedPool;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The flows of {@code nat} pools. Translation is stateless in both directions, so any node can forward any packet. */
final class NatFlows implements ForwardingFlows {
    private final SwitchIntent intent;
    private final FlowList flows;

    NatFlows(SwitchIntent intent, FlowList flows) {
        this.intent = intent;
        this.flows = flows;
    }

    /** Adds the flows that drop replies without ports. */
    @Override
    public void addShared() {
        for (IpFamily family : IpFamily.values()) {
            for (Protocol transport : Protocol.values()) {
                flows.add(
                        PipelineTable.UN_DNAT,
                        TrafficPriority.MALFORMED,
                        Headers.transport(family, transport).with(Headers.sourcePort(transport), 0),
                        Cookie.of(Cookie.Kind.MALFORMED, 0, 0));
            }
        }
    }

    @Override
    public void addPool(ServedPool pool, List<ServedListener> listeners) {
        SortedMap<Integer, SharedPorts> byPort = new TreeMap<>();
        for (ServedMember member : pool.members()) {
            SharedPorts shared = byPort.computeIfAbsent(member.port(), port -> new SharedPorts(pool, port, listeners));
            SegmentPort segment = intent.segments().get(member.segment());
            if (segment != null) {
                listeners.forEach(listener ->
                        NatMemberFlows.add(listener, pool.id(), member, segment.port(), shared, intent.zones(), flows));
            }
        }
    }
}
