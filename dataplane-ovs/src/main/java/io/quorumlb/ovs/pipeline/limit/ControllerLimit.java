package io.quorumlb.ovs.pipeline.limit;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.call;

import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Meter;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.match.ActionList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The rate limit of one kind of packet that the controller handles. The low bits of a client's address select one of
 * several groups. A packet passes its group's meter and then the total one, which has twice the rate, so a single
 * client leaves at least half of the limit to the other groups.
 *
 * <p>A hash of the address would make each megaflow match one address, and a flood from many addresses would then cause
 * an upcall per packet.
 */
public enum ControllerLimit {
    /** The packets that get a TCP reset or an ICMP port unreachable. A group's rate costs less than a tenth of a core. */
    REJECTIONS(0x5155, 1000, 200),
    /** ICMP errors, except those of {@link #PATH_MTU}. */
    ICMP_ERRORS(0x5156, 500, 200),
    /** Neighbour solicitations on the kernel datapath. A router solicits every half minute. */
    SOLICITATIONS(0x5157, 100, 100),
    /** "Too big" errors to a VIP. A client behind a link with a small MTU causes one per connection, or per path. */
    PATH_MTU(0x5158, 500, 200),
    /** The ICMPv6 errors of source NAT, which the userspace datapath damages. */
    ICMPV6_REPAIRS(0x5159, 500, 200),
    /** The packets of source NAT connections that are ended or in doubt, and the unknown ones of members. */
    RELEASES(0x5160, 10_000, 2000),
    /** The packets of source NAT handshakes that a member has refused or left unanswered. */
    RETRIES(0x5168, 10_000, 2000),
    /** The unknown source NAT packets of clients. Anyone can send those, so they must displace no others. */
    UNKNOWN_PACKETS(0x5164, 2000, 1000),
    /** The unknown source NAT packets that are relayed to the peers, whose controllers they do not reach. */
    RELAYS(0x5165, 20_000, 5000),
    /** Requests that exceed their tunnel's MTU. */
    TOO_BIG_FOR_TUNNEL(0x5170, 2000, 500),
    /** Fragments to a VIP. */
    REQUEST_FRAGMENTS(0x5180, 2000, 200),
    /** Fragments from the members of {@code nat} pools. */
    REPLY_FRAGMENTS(0x5181, 2000, 200),
    /** Fragments that a peer has passed on. */
    RELAYED_FRAGMENTS(0x5182, 2000, 200),
    /** Fragments to a source address, on the userspace datapath. Their client is unknown, so members form the groups. */
    SOURCE_FRAGMENTS(0x5183, 4000, 1000);

    static final int GROUP_BITS = 5;

    /** The number of groups. */
    public static final int GROUPS = 1 << GROUP_BITS;

    /** Holds the ID of a group's meter. Before table 123 has filled in the group, it has one of the next two flags. */
    static final Field SELECTOR = Field.REG13;

    static final int BY_SOURCE = 0x40;
    static final int BY_DESTINATION = 0x80;

    private final int id;
    private final int groupRate;
    private final int groupBurst;

    ControllerLimit(int id, int groupRate, int groupBurst) {
        this.id = id;
        this.groupRate = groupRate;
        this.groupBurst = groupBurst;
    }

    /** Returns the group of a client. */
    public static int groupOf(IpAddress client) {
        byte[] address = client.bytes();
        return address[address.length - 1] & (GROUPS - 1);
    }

    /** Returns the meter that all clients share. */
    public Meter total() {
        return new Meter(id, 2 * groupRate, 2 * groupBurst);
    }

    /** Returns the meters of the groups, in the order of the address bits. */
    public List<Meter> groups() {
        return IntStream.range(0, GROUPS)
                .mapToObj(group -> new Meter(id << Byte.SIZE | group, groupRate, groupBurst))
                .toList();
    }

    /** Returns the total meter and those of the groups. */
    public Stream<Meter> meters() {
        return Stream.concat(Stream.of(total()), groups().stream());
    }

    /** Returns the actions that limit the packets from clients. They overwrite {@code reg13}. */
    public ActionList bySource() {
        return actions(BY_SOURCE);
    }

    /** Returns the actions that limit the packets to clients. They overwrite {@code reg13}. */
    public ActionList byDestination() {
        return actions(BY_DESTINATION);
    }

    private ActionList actions(int address) {
        return new ActionList(
                new Action.SetField(SELECTOR, id << Byte.SIZE | address),
                call(PipelineTable.CLIENT_LIMIT),
                new Action.ToMeter(id));
    }
}
