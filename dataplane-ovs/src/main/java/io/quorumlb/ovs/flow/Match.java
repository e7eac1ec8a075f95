package io.quorumlb.ovs.flow;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An OpenFlow match: field conditions that must all hold. The form is canonical, so equivalent matches are equal.
 *
 * @param terms conditions in the order of {@link Field}, each field at most once; empty matches every packet
 * @param unrecognised OXM bytes, in hexadecimal, of further conditions that this program never writes; empty if none.
 *     They distinguish foreign flows and can be sent back to delete a flow
 */
public record Match(List<Term> terms, String unrecognised) implements Comparable<Match> {
    private static final Match ANY = new Match(List.of(), "");
    private static final long IPPROTO_ICMP = 1;
    private static final long IPPROTO_TCP = 6;
    private static final long IPPROTO_UDP = 17;
    private static final long IPPROTO_ICMPV6 = 58;
    private static final long ETH_TYPE_IPV4 = 0x0800;
    private static final long ETH_TYPE_IPV6 = 0x86dd;
    private static final long ETH_TYPE_ARP = 0x0806;

    /** Sorts the terms and rejects a duplicate field. */
    public Match {
        terms = List.copyOf(isAscending(terms) ? terms : sort(terms));
    }

    private static boolean isAscending(List<Term> terms) {
        for (int i = 1; i < terms.size(); i++) {
            if (terms.get(i - 1).field().compareTo(terms.get(i).field()) >= 0) {
                return false;
            }
        }
        return true;
    }

    private static List<Term> sort(List<Term> terms) {
        var sorted = new ArrayList<Term>(terms);
        Collections.sort(sorted);
        for (int i = 1; i < sorted.size(); i++) {
            if (sorted.get(i - 1).field() == sorted.get(i).field()) {
                throw new IllegalArgumentException(
                        "match has " + sorted.get(i).field().ovsName() + " twice; give each field once");
            }
        }
        return sorted;
    }

    /** Returns the match for all packets. */
    public static Match of() {
        return ANY;
    }

    /**
     * Returns this match with an additional exact condition.
     *
     * @param field must not be in this match yet
     * @param value must fit the field
     */
    public Match with(Field field, long value) {
        return with(field, value, field.fullMask());
    }

    /**
     * Returns this match with an additional masked condition.
     *
     * @param field must not be in this match yet
     * @param value must fit the field; bits outside the mask are cleared
     * @param mask bits to compare, not zero
     */
    public Match with(Field field, long value, long mask) {
        return with(new Term(field, value, mask));
    }

    /**
     * Returns this match with an additional condition.
     *
     * @param term its field must not be in this match yet
     */
    public Match with(Term term) {
        var longer = new Term[terms.size() + 1];
        int at = 0;
        for (; at < terms.size() && terms.get(at).field().compareTo(term.field()) < 0; at++) {
            longer[at] = terms.get(at);
        }
        longer[at] = term;
        for (; at < terms.size(); at++) {
            longer[at + 1] = terms.get(at);
        }
        return new Match(List.of(longer), unrecognised);
    }

    /** Returns the condition on a field, or empty if the field is a wildcard. */
    public Optional<Term> term(Field field) {
        for (Term term : terms) {
            if (term.field() == field) {
                return Optional.of(term);
            }
        }
        return Optional.empty();
    }

    private boolean isExactly(Field field, long value) {
        return term(field)
                .filter(term -> term.isExact() && term.value() == value)
                .isPresent();
    }

    // Written out because the generated record method uses method handles, which is slow at 100,000 flows.
    @Override
    public boolean equals(@Nullable Object other) {
        if (this == other) {
            return true;
        }
        return other instanceof Match same && terms.equals(same.terms) && unrecognised.equals(same.unrecognised);
    }

    @Override
    public int hashCode() {
        return terms.hashCode() * 31 + unrecognised.hashCode();
    }

    @Override
    public int compareTo(Match other) {
        int common = Math.min(terms.size(), other.terms.size());
        for (int i = 0; i < common; i++) {
            int order = terms.get(i).compareTo(other.terms.get(i));
            if (order != 0) {
                return order;
            }
        }
        int order = Integer.compare(terms.size(), other.terms.size());
        return order != 0 ? order : unrecognised.compareTo(other.unrecognised);
    }

    /** Returns the match in {@code ovs-ofctl} syntax, for example {@code tcp,nw_dst=10.99.0.10,tcp_dst=80}. */
    @Override
    public String toString() {
        String protocol = protocolName();
        boolean protocolNamesIpProto = !protocol.isEmpty() && !protocol.startsWith("ip") && !protocol.equals("arp");
        var parts = new ArrayList<String>();
        for (Term term : terms) {
            if (term.field() == Field.ETH_TYPE && !protocol.isEmpty()) {
                parts.add(protocol);
            } else if (term.field() != Field.IP_PROTO || !protocolNamesIpProto) {
                parts.add(term.toString());
            }
        }
        if (!unrecognised.isEmpty()) {
            parts.add("oxm(" + unrecognised + ")");
        }
        return String.join(",", parts);
    }

    private String protocolName() {
        if (isExactly(Field.ETH_TYPE, ETH_TYPE_ARP)) {
            return "arp";
        }
        if (isExactly(Field.ETH_TYPE, ETH_TYPE_IPV4)) {
            return transportName(IPPROTO_ICMP).orElse("ip");
        }
        if (isExactly(Field.ETH_TYPE, ETH_TYPE_IPV6)) {
            return transportName(IPPROTO_ICMPV6).map(name -> name + "6").orElse("ipv6");
        }
        return "";
    }

    private Optional<String> transportName(long icmp) {
        return isExactly(Field.IP_PROTO, IPPROTO_TCP)
                ? Optional.of("tcp")
                : isExactly(Field.IP_PROTO, IPPROTO_UDP)
                        ? Optional.of("udp")
                        : isExactly(Field.IP_PROTO, icmp) ? Optional.of("icmp") : Optional.empty();
    }

    /**
     * A condition on one field: the masked field equals the value.
     *
     * @param field field to compare
     * @param high high word of the value, zero for a field of at most 64 bits; bits outside the mask are cleared
     * @param value low word of the value; bits outside the mask are cleared
     * @param maskHigh high word of the mask, within the field
     * @param mask low word of the mask, within the field; at least one mask word is not zero
     */
    public record Term(Field field, long high, long value, long maskHigh, long mask) implements Comparable<Term> {
        /** Checks widths and clears the bits that are not compared. */
        public Term {
            field.check("match value", high, value);
            field.check("match mask", maskHigh, mask);
            if (mask == 0 && maskHigh == 0) {
                throw new IllegalArgumentException(
                        field.ovsName() + ": match mask must not be zero; leave the field out instead");
            }
            high &= maskHigh;
            value &= mask;
        }

        /** Creates a condition on a field of at most 64 bits. */
        public Term(Field field, long value, long mask) {
            this(field, 0, value, 0, mask);
        }

        /** Returns an exact condition on a field of more than 64 bits. */
        public static Term wide(Field field, long high, long low) {
            return new Term(field, high, low, field.fullMaskHigh(), field.fullMask());
        }

        /** Returns whether the whole field is compared. */
        public boolean isExact() {
            return mask == field.fullMask() && maskHigh == field.fullMaskHigh();
        }

        @Override
        public boolean equals(@Nullable Object other) {
            if (this == other) {
                return true;
            }
            return other instanceof Term same
                    && field == same.field
                    && value == same.value
                    && mask == same.mask
                    && high == same.high
                    && maskHigh == same.maskHigh;
        }

        @Override
        public int hashCode() {
            return (Long.hashCode(value) * 31 + Long.hashCode(mask ^ high ^ maskHigh)) * 31 + field.hashCode();
        }

        @Override
        public int compareTo(Term other) {
            int order = field.compareTo(other.field);
            if (order == 0) {
                order = compareUnsigned128(high, value, other.high, other.value);
            }
            return order != 0 ? order : compareUnsigned128(maskHigh, mask, other.maskHigh, other.mask);
        }

        private static int compareUnsigned128(long high, long low, long otherHigh, long otherLow) {
            int order = Long.compareUnsigned(high, otherHigh);
            return order != 0 ? order : Long.compareUnsigned(low, otherLow);
        }

        @Override
        public String toString() {
            return field.ovsName() + "=" + field.format(high, value, maskHigh, mask);
        }
    }
}
