package io.quorumlb.node.core.install.state;

import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * This node's traffic counters, mapped to the configured objects.
 *
 * @param age the time since the flow dump
 * @param listeners all listeners by ID, including idle ones
 * @param vips the sum over the listeners of each VIP
 * @param members each pair of listener and member by their IDs, including idle ones
 * @param drops the dropped packets by cause; causes that never occurred may be absent
 * @param echoed the ICMP echo requests that the switch answered
 * @param leaving the members that keep their connections but receive no new ones
 * @param copies the copies of connections
 */
public record TrafficView(
        Duration age,
        List<OfListener> listeners,
        SortedMap<IpAddress, OfVip> vips,
        List<OfMember> members,
        List<OfDrop> drops,
        RatedCount echoed,
        List<OfLeaving> leaving,
        Copies copies) {
    public TrafficView {
        vips = Collections.unmodifiableSortedMap(new TreeMap<>(vips));
        listeners = List.copyOf(listeners);
        members = List.copyOf(members);
        drops = List.copyOf(drops);
        leaving = List.copyOf(leaving);
    }

    /**
     * The copies of connections that the switch has handled.
     *
     * @param made the copies that packets caused, each counted once for all peers
     * @param dropped those of them that exceeded the rate limit
     * @param received the copies from peers, including those of their sweeps
     */
    public record Copies(long made, long dropped, long received) {}

    /**
     * The traffic of a listener.
     *
     * @param listener the listener
     * @param received packets from clients
     * @param returned replies to clients
     * @param opened the number of new connections; empty without source NAT
     */
    public record OfListener(
            Listener listener, RatedCount received, RatedCount filtered, RatedCount returned, OptionalLong opened) {}

    /**
     * The traffic of a VIP, excluding packets that match none of its listeners.
     *
     * @param received packets from clients
     * @param returned replies to clients
     */
    public record OfVip(RatedCount received, RatedCount returned) {
        public OfVip plus(OfVip other) {
            return new OfVip(received.plus(other.received), returned.plus(other.returned));
        }
    }

    /**
     * The traffic between a listener and a member.
     *
     * @param listener the listener
     * @param member the member
     * @param forwarded packets to the member
     * @param returned replies from the member
     * @param opened the number of new connections; empty without source NAT
     */
    public record OfMember(
            Listener listener, Member member, RatedCount forwarded, RatedCount returned, OptionalLong opened) {}

    /**
     * The packets dropped for one cause at one place.
     *
     * @param drop the cause and place
     * @param pool the pool's name; empty if the drop concerns no pool
     * @param member the member's name; empty if the drop concerns no member
     * @param dropped the count
     */
    public record OfDrop(FlowCounterKey.Dropped drop, String pool, String member, RatedCount dropped) {}

    /**
     * The remaining connections of a member that receives no new ones.
     *
     * @param member the member
     * @param connections the TCP connections that were active since it left the table and have not closed
     */
    public record OfLeaving(Member member, long connections) {}
}
