package io.quorumlb.net;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An immutable, sorted set of prefixes. It is packed into one array, so comparing two large sets is a memory comparison. */
public final class PrefixSet {
    public static final PrefixSet EMPTY = new PrefixSet(new long[0]);

    /** Per prefix: the high and the low word of the address, and the length with {@link #IPV6}. */
    private static final int WORDS = 3;

    private static final int IPV6 = 1 << Byte.SIZE;

    private final long[] words;
    private final int hash;

    private PrefixSet(long[] words) {
        this.words = words;
        this.hash = Arrays.hashCode(words);
    }

    /** Returns the set of these prefixes, which may repeat and overlap. */
    public static PrefixSet of(Collection<Cidr> prefixes) {
        List<Cidr> sorted = prefixes.stream().sorted().distinct().toList();
        long[] words = new long[WORDS * sorted.size()];
        int at = 0;
        for (Cidr prefix : sorted) {
            switch (prefix.network()) {
                case Ipv4Address(int bits) -> words[at + 1] = bits;
                case Ipv6Address(long high, long low) -> {
                    words[at] = high;
                    words[at + 1] = low;
                    words[at + 2] = IPV6;
                }
            }
            words[at + 2] |= prefix.length();
            at += WORDS;
        }
        return new PrefixSet(words);
    }

    /**
     * Parses each text with {@link Cidr#parse}.
     *
     * @throws IllegalArgumentException quoting the first invalid one
     */
    public static PrefixSet parse(Collection<String> texts) {
        return of(texts.stream().map(Cidr::parse).toList());
    }

    public int size() {
        return words.length / WORDS;
    }

    private Cidr get(int index) {
        int at = WORDS * index;
        int length = (int) words[at + 2];
        return length < IPV6
                ? new Cidr(new Ipv4Address((int) words[at + 1]), length)
                : new Cidr(new Ipv6Address(words[at], words[at + 1]), length - IPV6);
    }

    /** Returns the prefixes in ascending order. */
    public Stream<Cidr> stream() {
        return IntStream.range(0, size()).mapToObj(this::get);
    }

    /** Returns the prefixes as text, in ascending order. */
    public List<String> texts() {
        return stream().map(Cidr::toString).toList();
    }

    /** Returns true if the prefix itself is an element; a wider one does not count. */
    public boolean contains(Cidr prefix) {
        int low = 0;
        int high = size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (get(middle).compareTo(prefix) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low < size() && get(low).equals(prefix);
    }

    /** Returns the longest prefix that contains the address. */
    public Optional<Cidr> match(IpAddress address) {
        return IntStream.iterate(Cidr.bits(address), length -> length >= 0, length -> length - 1)
                .mapToObj(length -> Cidr.around(address, length))
                .filter(this::contains)
                .findFirst();
    }

    /** Returns true if a prefix belongs to the address family. */
    public boolean has(IpFamily family) {
        return size() > 0
                && get(family == IpFamily.IPV4 ? 0 : size() - 1).network().family() == family;
    }

    /** Returns the elements of both sets. */
    public PrefixSet plus(PrefixSet other) {
        return of(Stream.concat(stream(), other.stream()).toList());
    }

    /** Returns the elements that are not elements of the other set. */
    public PrefixSet minus(PrefixSet other) {
        return equals(other)
                ? EMPTY
                : of(stream().filter(prefix -> !other.contains(prefix)).toList());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PrefixSet set && hash == set.hash && Arrays.equals(words, set.words);
    }

    @Override
    public int hashCode() {
        return hash;
    }

    @Override
    public String toString() {
        return texts().toString();
    }
}
