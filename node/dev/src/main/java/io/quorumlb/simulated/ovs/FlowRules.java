package io.quorumlb.simulated.ovs;

import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import java.util.Optional;

/** The validity checks that a switch applies to a flow. */
public final class FlowRules {
    private static final long ETH_TYPE_IPV4 = 0x0800;
    private static final long ETH_TYPE_IPV6 = 0x86dd;
    private static final long ETH_TYPE_ARP = 0x0806;
    private static final long ETH_TYPE_NSH = 0x894f;
    private static final int IPPROTO_ICMPV6 = 58;
    private static final int SOLICITATION = 135;
    private static final int ADVERTISEMENT = 136;

    private FlowRules() {}

    /** Returns the OpenFlow error with which the switch rejects a flow; empty if the flow is valid. */
    public static Optional<String> validate(Flow flow) {
        Match match = flow.key().match();
        for (Match.Term term : match.terms()) {
            if (!hasPrerequisites(match, term.field())) {
                return Optional.of("BAD_MATCH/OFPBMC_BAD_PREREQ");
            }
        }
        for (Instruction instruction : flow.instructions()) {
            switch (instruction) {
                case Instruction.GotoTable(int target) -> {
                    if (target <= flow.key().table()) {
                        return Optional.of("BAD_INSTRUCTION/OFPBIC_BAD_TABLE_ID");
                    }
                }
                case Instruction.ApplyActions(var actions) -> {
                    for (Action action : actions) {
                        if (!isConsistent(match, action)) {
                            return Optional.of("BAD_ACTION/OFPBAC_MATCH_INCONSISTENT");
                        }
                    }
                }
                case Instruction.Unrecognised unknown ->
                    throw new IllegalArgumentException("the simulated switch does not support " + unknown);
            }
        }
        return Optional.empty();
    }

    private static boolean isConsistent(Match match, Action action) {
        return switch (action) {
            case Action.SetField set -> hasPrerequisites(match, set.field());
            case Action.Move move ->
                hasPrerequisites(match, move.source()) && hasPrerequisites(match, move.destination());
            case Action.Push(Field field) -> hasPrerequisites(match, field);
            case Action.Pop(Field field) -> hasPrerequisites(match, field);
            case Action.PopVlan _ ->
                match.term(Field.VLAN_VID).filter(term -> term.value() != 0).isPresent();
            case Action.DecTtl _ -> hasPrerequisites(match, Field.IP_TTL);
            case Action.Output _,
                    Action.InPort _,
                    Action.Controller _,
                    Action.ToMeter _,
                    Action.ToGroup _,
                    Action.Resubmit _,
                    Action.Multipath _,
                    Action.Learn _,
                    Action.Clone _,
                    Action.Encap _,
                    Action.CheckLarger _,
                    Action.Decap _,
                    Action.Conntrack _,
                    Action.ConntrackClear _ -> true;
            case Action.Unrecognised unknown ->
                throw new IllegalArgumentException("the simulated switch does not support " + unknown);
        };
    }

    /** Returns true if every matching packet has the field. */
    private static boolean hasPrerequisites(Match match, Field field) {
        return switch (field) {
            case IN_PORT,
                    ETH_DST,
                    ETH_SRC,
                    ETH_TYPE,
                    VLAN_VID,
                    REG0,
                    REG1,
                    REG2,
                    REG3,
                    REG4,
                    REG5,
                    REG6,
                    REG7,
                    PKT_MARK,
                    TUN_ID,
                    TUN_SRC,
                    TUN_DST,
                    REG12,
                    REG13,
                    REG14,
                    REG15,
                    XXREG2,
                    CT_STATE,
                    CT_MARK,
                    CT_LABEL -> true;
            case DP_HASH, CT_IPV4_SRC, CT_IPV4_DST, CT_IPV6_SRC, CT_IPV6_DST, CT_TP_SRC, CT_TP_DST -> false;
            case NSH_SPI, NSH_SI, NSH_C1, NSH_C2, NSH_C3, NSH_C4 -> matchesExactly(match, Field.ETH_TYPE, ETH_TYPE_NSH);
            case IP_PROTO, IP_FRAG, IP_TTL ->
                matchesExactly(match, Field.ETH_TYPE, ETH_TYPE_IPV4)
                        || matchesExactly(match, Field.ETH_TYPE, ETH_TYPE_IPV6);
            case IPV4_SRC, IPV4_DST -> matchesExactly(match, Field.ETH_TYPE, ETH_TYPE_IPV4);
            case IPV6_SRC, IPV6_DST -> matchesExactly(match, Field.ETH_TYPE, ETH_TYPE_IPV6);
            case TCP_SRC, TCP_DST, TCP_FLAGS -> ip(match, 6);
            case UDP_SRC, UDP_DST -> ip(match, 17);
            case ICMPV4_TYPE, ICMPV4_CODE -> matchesExactly(match, Field.ETH_TYPE, ETH_TYPE_IPV4) && ip(match, 1);
            case ICMPV6_TYPE, ICMPV6_CODE -> icmpv6(match);
            case ND_TARGET, ND_RESERVED, ND_OPTIONS_TYPE ->
                neighbour(match, SOLICITATION) || neighbour(match, ADVERTISEMENT);
            case ND_SLL -> neighbour(match, SOLICITATION);
            case ND_TLL -> neighbour(match, ADVERTISEMENT);
            case ARP_OP, ARP_SPA, ARP_TPA, ARP_SHA, ARP_THA -> matchesExactly(match, Field.ETH_TYPE, ETH_TYPE_ARP);
        };
    }

    private static boolean ip(Match match, long protocol) {
        return hasPrerequisites(match, Field.IP_PROTO) && matchesExactly(match, Field.IP_PROTO, protocol);
    }

    private static boolean icmpv6(Match match) {
        return matchesExactly(match, Field.ETH_TYPE, ETH_TYPE_IPV6) && ip(match, IPPROTO_ICMPV6);
    }

    /** As in Open vSwitch, an unmatched ICMPv6 code counts as zero. */
    private static boolean neighbour(Match match, long type) {
        return icmpv6(match)
                && matchesExactly(match, Field.ICMPV6_TYPE, type)
                && (match.term(Field.ICMPV6_CODE).isEmpty() || matchesExactly(match, Field.ICMPV6_CODE, 0));
    }

    private static boolean matchesExactly(Match match, Field field, long value) {
        return match.term(field)
                .filter(term -> term.isExact() && term.value() == value)
                .isPresent();
    }
}
