package io.quorumlb.ovs.pipeline.trace;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.listener.ListenerSelection;
import java.util.List;

/**
 * The source of a member's reply as the client sees it, after table 15.
 *
 * @param address VIP
 * @param port the listener's port; meaningless for a protocol without ports
 */
public record ReplySource(IpAddress address, int port) {
    /**
     * Returns the sources for a member's packet: none if it is not a reply, several if listeners share the member port.
     *
     * @param protocol IP protocol number
     * @param member address of the member
     * @param port source port
     */
    public static List<ReplySource> of(SwitchIntent intent, int protocol, IpAddress member, int port) {
        List<ServedListener> matching = intent.pools().stream()
                .filter(pool -> pool.forwarding() == Forwarding.NAT)
                .flatMap(pool -> pool.members().stream()
                        .filter(known -> known.address().equals(member))
                        .flatMap(known -> intent.listeners().stream()
                                .filter(listener -> matchesReply(listener, pool, known, protocol, port))))
                .toList();
        int narrowest = matching.stream()
                .mapToInt(listener -> ListenerSelection.width(listener.traffic()))
                .min()
                .orElse(0);
        return matching.stream()
                .filter(listener -> ListenerSelection.width(listener.traffic()) == narrowest)
                .map(listener -> new ReplySource(listener.vip(), port(listener.traffic(), port)))
                .distinct()
                .toList();
    }

    private static boolean matchesReply(
            ServedListener listener, ServedPool pool, ServedMember member, int protocol, int port) {
        Traffic traffic = listener.traffic();
        boolean sameProtocol = traffic.transport()
                .filter(transport -> transport.number() != protocol)
                .isEmpty();
        return sameProtocol
                && listener.reaches(pool.id())
                && (traffic instanceof Traffic.Everything
                        || traffic.repliesFrom(member.port()).contains(new PortRange(port, port)));
    }

    private static int port(Traffic traffic, int port) {
        return traffic instanceof Traffic.Ports(var _, PortRange(int first, int last), var _) && first == last
                ? first
                : port;
    }
}
