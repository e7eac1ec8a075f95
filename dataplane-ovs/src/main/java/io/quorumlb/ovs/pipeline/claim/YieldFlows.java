package io.quorumlb.ovs.pipeline.claim;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.goTo;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.packet.VipClaim;
import io.quorumlb.ovs.pipeline.claim.Priorities.ClaimRevisionPriority;
import io.quorumlb.ovs.pipeline.claim.Priorities.ClaimSenderPriority;
import io.quorumlb.ovs.pipeline.claim.Priorities.YieldPriority;
import io.quorumlb.ovs.pipeline.ingress.ResponderFlows;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SegmentVip;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.Feature;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.priority.IngressPriority;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Tables 1 to 3: make a stale owner stop responding for a VIP, without its controller. A {@link VipClaim} from a peer's
 * MAC address with a higher revision makes the switch learn a flow that drops the requests for the VIP.
 *
 * <p>Registers: {@code reg4} the revision with which this node owns the VIP, {@code reg5} the claimed revision.
 */
public final class YieldFlows {
    private static final int OBJECT_MASK = 0xff_ffff;
    private static final int GOLDEN_RATIO = 0x9e37_79b1;

    private static final long COOKIE = Cookie.of(Cookie.Kind.CLAIM, 0, 0);

    private YieldFlows() {}

    /** Adds the flows of a segment. */
    public static void add(SegmentPort segment, FlowList flows) {
        if (!segment.sources().isEmpty()) {
            addSources(segment, flows);
        }
        if (segment.vips().isEmpty()) {
            return;
        }
        flows.addTables(Feature.CLAIM);
        Port port = segment.port();
        for (MacAddress peer : segment.peers()) {
            flows.add(
                    ClaimSenderPriority.PEER,
                    Match.of().with(Field.IN_PORT, port.number()).with(Field.ETH_SRC, peer.value()),
                    COOKIE,
                    goTo(PipelineTable.CLAIM_REVISION));
        }
        addComparison(flows);
        segment.vips().forEach((vip, ownership) -> {
            if (ownership.owner()) {
                flows.addForVip(vip, () -> addVip(port, vip, ownership.revision(), flows));
            }
            if (ownership.owner() && segment.yielded().contains(vip)) {
                // The learned flow is part of the desired state, so that no repair removes it.
                flows.add(learn(vip, ownership.revision()).learned());
            }
        });
    }

    /** Returns the VIPs for which the switch has yielded its present ownership. */
    public static SortedSet<IpAddress> yielded(SortedMap<IpAddress, SegmentVip> vips, SwitchSnapshot snapshot) {
        SortedSet<IpAddress> yielded = new TreeSet<>();
        FlowKey first = IngressPriority.YIELDED.key(Match.of());
        if (snapshot.shared().withPriority(first.table(), first.priority()).isEmpty()) {
            return yielded;
        }
        vips.forEach((vip, ownership) -> {
            if (ownership.owner()) {
                Action.Learn learn = learn(vip, ownership.revision());
                InstalledFlow found = snapshot.shared().get(learn.key());
                if (found != null && found.flow().cookie() == learn.cookie()) {
                    yielded.add(vip);
                }
            }
        });
        return yielded;
    }

    /**
     * A claim to the node's first gateway or source address ends the responses for all of them. It needs no revision: only
     * a node that has left the cluster gets one, and a running controller removes the learned flows.
     */
    private static void addSources(SegmentPort segment, FlowList flows) {
        Match claim = claim(segment.port(), segment.sources().first());
        var learnAll = Instruction.ApplyActions.of(
                segment.sources().stream().map(source -> learn(source, 0)).toArray(Action[]::new));
        segment.peers()
                .forEach(peer ->
                        flows.add(IngressPriority.CLAIM, claim.with(Field.ETH_SRC, peer.value()), COOKIE, learnAll));
    }

    private static Match claim(Port port, IpAddress address) {
        return requestFor(address)
                .with(Field.IN_PORT, port.number())
                .with(Field.ETH_DST, port.mac().value())
                .with(Headers.term(address.family() == IpFamily.IPV4 ? Field.ARP_SPA : Field.IPV6_SRC, address));
    }

    private static void addVip(Port port, IpAddress vip, long revision, FlowList flows) {
        boolean ipv4 = vip.family() == IpFamily.IPV4;
        flows.add(
                IngressPriority.CLAIM,
                claim(port, vip),
                COOKIE,
                Instruction.ApplyActions.of(
                        new Action.SetField(Field.REG4, revision),
                        new Action.Move(
                                ipv4 ? Field.ARP_THA : Field.IPV6_DST, 0, Field.REG5, 0, VipClaim.REVISION_BITS)),
                goTo(PipelineTable.CLAIM_SENDER));
        flows.add(YieldPriority.OWNED_VIP, requestFor(vip), COOKIE, Instruction.ApplyActions.of(learn(vip, revision)));
    }

    /** OpenFlow cannot compare two fields. The highest bit in which they differ decides; equal revisions miss. */
    private static void addComparison(FlowList flows) {
        for (int bit = 0; bit < VipClaim.REVISION_BITS; bit++) {
            long mask = 1L << bit;
            flows.add(
                    ClaimRevisionPriority.DIFFERING_BIT.plus(bit),
                    Match.of().with(Field.REG4, 0, mask).with(Field.REG5, mask, mask),
                    COOKIE,
                    goTo(PipelineTable.YIELD));
            flows.add(
                    ClaimRevisionPriority.DIFFERING_BIT.plus(bit),
                    Match.of().with(Field.REG4, mask, mask).with(Field.REG5, 0, mask),
                    Cookie.of(Cookie.Kind.NOT_OURS, 0, 0));
        }
    }

    /**
     * The cookie depends on the VIP and the revision. The switch therefore deletes the learned flow in the bundle that
     * ends or renews this ownership, even if no flow dump has shown it yet.
     */
    private static Action.Learn learn(IpAddress vip, long revision) {
        int address = (Arrays.hashCode(vip.bytes()) * GOLDEN_RATIO) >>> Byte.SIZE;
        return new Action.Learn(
                IngressPriority.YIELDED.key(requestFor(vip)),
                Cookie.of(Cookie.Kind.YIELD, 0, (address + (int) revision) & OBJECT_MASK));
    }

    /** Matches ARP requests or neighbour solicitations for the address. */
    private static Match requestFor(IpAddress vip) {
        return switch (vip) {
            case Ipv4Address _ ->
                Headers.arp().with(Field.ARP_OP, ResponderFlows.ARP_REQUEST).with(Headers.term(Field.ARP_TPA, vip));
            case Ipv6Address _ ->
                Headers.icmp(IpFamily.IPV6)
                        .with(Field.ICMPV6_TYPE, ResponderFlows.ND_NEIGHBOR_SOLICIT)
                        .with(Field.ICMPV6_CODE, 0)
                        .with(Headers.term(Field.ND_TARGET, vip));
        };
    }
}
