package io.quorumlb.ovs.flow;

import io.quorumlb.net.Cidr;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.net.PrefixSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The flows that look a source address up in prefix lists, stored as the prefixes alone. Flow objects exist only while
 * a difference is sent or a dump is read, so large lists do not slow down other changes.
 *
 * @param byCookie the prefixes of each list; the low 16 bits of a cookie are the list's ID
 */
public record PrefixFlows(SortedMap<Long, PrefixSet> byCookie) {
    public static final PrefixFlows NONE = new PrefixFlows(new TreeMap<>());
    public static final int TABLE = 121;

    /** Holds the list's ID in {@link #LIST_BITS}, and receives the result. */
    public static final Field REGISTER = Field.REG6;

    public static final int LIST_BITS = 0xffff;

    /** Set if the list contains the address. */
    public static final int LISTED = 1 << 16;

    /** The priority of all these flows. */
    public static final int PRIORITY = 100;

    private static final int ETH_TYPE_IPV4 = 0x0800;
    private static final int ETH_TYPE_IPV6 = 0x86dd;
    private static final List<Instruction> INSTRUCTIONS =
            List.of(Instruction.ApplyActions.of(new Action.SetField(REGISTER, LISTED, LISTED)));

    /** Omits empty lists, which have no flows. */
    public PrefixFlows {
        byCookie = new TreeMap<>(byCookie);
        byCookie.values().removeIf(prefixes -> prefixes.size() == 0);
        byCookie = Collections.unmodifiableSortedMap(byCookie);
    }

    private static Flow flow(long cookie, Cidr prefix) {
        int length = prefix.length();
        Match match = Match.of()
                .with(Field.ETH_TYPE, prefix.network() instanceof Ipv4Address ? ETH_TYPE_IPV4 : ETH_TYPE_IPV6)
                .with(REGISTER, cookie & LIST_BITS, LIST_BITS);
        if (length > 0) {
            match = match.with(
                    switch (prefix.network()) {
                        case Ipv4Address(int bits) ->
                            new Match.Term(
                                    Field.IPV4_SRC, Integer.toUnsignedLong(bits), Cidr.mask(length) >>> Integer.SIZE);
                        case Ipv6Address(long high, long low) ->
                            new Match.Term(Field.IPV6_SRC, high, low, Cidr.mask(length), Cidr.mask(length - Long.SIZE));
                    });
        }
        return new Flow(new FlowKey(TABLE, PRIORITY, match), cookie, INSTRUCTIONS);
    }

    /** Returns the only prefix whose flow can have this key. */
    private static Optional<Cidr> prefixOf(FlowKey key) {
        if (key.table() != TABLE) {
            return Optional.empty();
        }
        boolean ipv4 = key.match()
                .term(Field.ETH_TYPE)
                .filter(type -> type.value() == ETH_TYPE_IPV4)
                .isPresent();
        Optional<Match.Term> source = key.match().term(ipv4 ? Field.IPV4_SRC : Field.IPV6_SRC);
        long high = source.map(Match.Term::high).orElse(0L);
        long low = source.map(Match.Term::value).orElse(0L);
        int length = source.map(term -> Long.bitCount(term.maskHigh()) + Long.bitCount(term.mask()))
                .orElse(0);
        try {
            return Optional.of(Cidr.around(ipv4 ? new Ipv4Address((int) low) : new Ipv6Address(high, low), length));
        } catch (IllegalArgumentException _) {
            // Another program has written an address that no list can contain.
            return Optional.empty();
        }
    }

    /** Returns true if the flow is exactly that of a prefix. An altered one is stored like any other flow. */
    static boolean accepts(Flow flow) {
        return prefixOf(flow.key())
                .filter(prefix -> flow(flow.cookie(), prefix).equals(flow))
                .isPresent();
    }

    int size() {
        return byCookie.isEmpty()
                ? 0
                : byCookie.values().stream().mapToInt(PrefixSet::size).sum();
    }

    /** Creates all flows. */
    public Stream<Flow> flows() {
        return missingIn(NONE);
    }

    /** Creates the flows that the other set lacks. */
    Stream<Flow> missingIn(PrefixFlows other) {
        return byCookie.entrySet().stream()
                .flatMap(list ->
                        list.getValue().minus(other.byCookie.getOrDefault(list.getKey(), PrefixSet.EMPTY)).stream()
                                .map(prefix -> flow(list.getKey(), prefix)));
    }

    /** Returns the flow with this key. */
    Optional<Flow> find(FlowKey key) {
        if (byCookie.isEmpty()) {
            return Optional.empty();
        }
        long id = key.match().term(REGISTER).map(Match.Term::value).orElse(0L);
        return prefixOf(key)
                .flatMap(prefix -> byCookie.entrySet().stream()
                        .filter(list -> (list.getKey() & LIST_BITS) == id
                                && list.getValue().contains(prefix))
                        .map(list -> flow(list.getKey(), prefix))
                        .filter(flow -> flow.key().equals(key))
                        .findFirst());
    }

    /** Replaces the selected flows with a dump of {@linkplain #accepts accepted} ones. */
    PrefixFlows replace(FlowSelection selection, List<Flow> dumped) {
        if (dumped.isEmpty() && byCookie.keySet().stream().noneMatch(cookie -> selection.contains(TABLE, cookie))) {
            return this;
        }
        SortedMap<Long, PrefixSet> next = new TreeMap<>(byCookie);
        next.keySet().removeIf(cookie -> selection.contains(TABLE, cookie));
        SortedMap<Long, List<Cidr>> found = new TreeMap<>();
        dumped.forEach(flow -> found.computeIfAbsent(flow.cookie(), _ -> new ArrayList<>())
                .add(prefixOf(flow.key()).orElseThrow()));
        found.forEach((cookie, prefixes) -> next.merge(cookie, PrefixSet.of(prefixes), PrefixSet::plus));
        return new PrefixFlows(next);
    }
}
