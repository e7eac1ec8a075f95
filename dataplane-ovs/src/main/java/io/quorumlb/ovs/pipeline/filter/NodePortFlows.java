package io.quorumlb.ovs.pipeline.filter;

import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.pipeline.intent.NodePorts;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.priority.MemberPriority;
import java.util.List;
import java.util.Optional;

/**
 * Table 13: drops the packets that a port range would send to one of the {@link NodePorts}. They would come from the
 * cluster's own addresses, and so pass the firewall that protects those ports.
 */
public final class NodePortFlows {
    private NodePortFlows() {}

    /** With direct server return a packet keeps the VIP as its destination, and no node listens there. */
    public static void addPool(SwitchIntent intent, ServedPool pool, List<ServedListener> listeners, FlowList flows) {
        if (pool.forwarding().returnsDirectly()) {
            return;
        }
        for (ServedListener listener : listeners) {
            if (listener.singlePort().isEmpty()
                    && !listener.traffic().transport().equals(Optional.of(Protocol.UDP))) {
                pool.members().stream()
                        .filter(member -> isNode(intent, member))
                        .forEach(member -> add(intent, pool, listener, member, flows));
            }
        }
    }

    /** The MAC address identifies a forwarder by any of its IP addresses. */
    private static boolean isNode(SwitchIntent intent, ServedMember member) {
        SegmentPort segment = intent.segments().get(member.segment());
        return intent.links().nodePorts().addresses().contains(member.address())
                || (segment != null
                        && member.mac()
                                .filter(mac -> mac.equals(segment.port().mac())
                                        || segment.peers().contains(mac))
                                .isPresent());
    }

    private static void add(
            SwitchIntent intent, ServedPool pool, ServedListener listener, ServedMember member, FlowList flows) {
        PortRange range = listener.traffic().ports();
        for (int port : intent.links().nodePorts().ports()) {
            if (port >= range.first() && port <= range.last()) {
                flows.add(
                        MemberPriority.NODE_PORT,
                        Headers.transport(member.address().family(), Protocol.TCP)
                                .with(Field.REG2, member.id())
                                .with(Field.REG3, listener.id())
                                .with(Field.TCP_DST, port),
                        Cookie.of(Cookie.Kind.UNKNOWN_PORT, pool.id(), 0));
            }
        }
    }
}
