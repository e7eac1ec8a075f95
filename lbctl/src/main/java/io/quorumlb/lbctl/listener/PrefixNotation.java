package io.quorumlb.lbctl.listener;

import io.quorumlb.net.Cidr;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.PlainText;
import io.quorumlb.text.TextFile;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Parses networks as routers, firewalls and spreadsheets write them: with a length, a netmask or a wildcard mask, or as
 * a range. Every method throws an IllegalArgumentException that quotes the invalid or ambiguous text.
 */
final class PrefixNotation {
    private static final int QUOTED_MAX = 60;

    /** A slash, a dash or a word. Quotes of any style and invisible characters separate words. */
    private static final Pattern TOKEN =
            Pattern.compile("[/\\-\\u2013]|[^/\\-\\u2013\\s\\h,;\"'\\u2018-\\u201E\\u200B\\uFEFF\\x1A]+");

    private static final Pattern DOTTED_QUAD = Pattern.compile("[0-9]{1,3}(\\.[0-9]{1,3}){3}");
    private static final Pattern ADDRESS_LIKE = Pattern.compile("\\p{XDigit}*+[.:][\\p{XDigit}.:]*+");
    private static final Pattern LENGTH = Pattern.compile("[0-9]{1,3}");

    private final List<String> tokens;
    private final List<Cidr> prefixes = new ArrayList<>();
    private int position;

    /** A word that does not resemble an address, so the caller can suggest what else it may be. */
    static final class UnknownWordException extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        UnknownWordException(String word) {
            super("'%s' is not a network or an address, for example 192.0.2.0/24, 2001:db8::1 or 192.0.2.10-192.0.2.20"
                    .formatted(PlainText.of(word, QUOTED_MAX)));
        }
    }

    private PrefixNotation(String text) {
        this.tokens = TOKEN.matcher(text).results().map(MatchResult::group).toList();
    }

    /** Returns the prefixes in a text without comments. Spaces, commas or semicolons separate the entries. */
    static List<Cidr> parse(String text) {
        TextFile.requireDecoded(text);
        var parser = new PrefixNotation(text);
        while (parser.position < parser.tokens.size()) {
            parser.entry();
        }
        // Two columns without a header.
        if (parser.tokens.size() == 2 && parser.prefixes.size() == 2) {
            requireUnrelated(parser.tokens.get(0), parser.tokens.get(1));
        }
        return parser.prefixes;
    }

    private void entry() {
        String word = next();
        if (accept("/")) {
            Cidr prefix = withSuffix(word, next());
            prefixes.add(prefix);
            if (prefix.network() instanceof Ipv4Address && maskFollows()) {
                skipRepeatedMask(prefix);
            }
        } else if (accept("-") || accept("\u2013")) {
            prefixes.addAll(range(address(word), address(next())));
        } else if (address(word) instanceof Ipv4Address && (accept("mask") || accept("netmask") || maskFollows())) {
            prefixes.add(withMask(address(word), next()));
        } else if (resemblesMask(word) && word.startsWith("255.") && !word.equals("255.255.255.255")) {
            throw new IllegalArgumentException(
                    "%1$s is a netmask without a network: put it after its address, as in '192.0.2.0 %1$s'"
                            .formatted(word));
        } else {
            requireNoLength(address(word), peek());
            prefixes.add(Cidr.parse(word));
        }
    }

    private String peek() {
        return position < tokens.size() ? tokens.get(position) : "";
    }

    private String next() {
        if (position == tokens.size()) {
            throw new IllegalArgumentException(
                    "'%s' is incomplete: expected for example 192.0.2.0/24 or 192.0.2.10-192.0.2.20"
                            .formatted(PlainText.of(
                                    String.join("", tokens.subList(Math.max(0, position - 2), position)), QUOTED_MAX)));
        }
        return tokens.get(position++);
    }

    private boolean accept(String token) {
        boolean found = peek().equalsIgnoreCase(token);
        position += found ? 1 : 0;
        return found;
    }

    /** Returns true if the next word is a mask, and not the start of another prefix or range. */
    private boolean maskFollows() {
        boolean continued =
                position + 1 < tokens.size() && List.of("/", "-", "\u2013").contains(tokens.get(position + 1));
        return !continued && resemblesMask(peek());
    }

    /** No client has an address in 0/8 or 255/8, so such a word is a mask, even if it is a malformed one. */
    private static boolean resemblesMask(String word) {
        if (!DOTTED_QUAD.matcher(word).matches()) {
            return false;
        }
        int bits = Ipv4Address.parse(word).bits();
        return bits >>> 24 == 0
                || bits >>> 24 == 255
                || leadingOnes(bits).isPresent()
                || leadingOnes(~bits).isPresent();
    }

    /** Returns the number of leading ones, if only zeros follow them. */
    private static OptionalInt leadingOnes(int bits) {
        int ones = Integer.numberOfLeadingZeros(~bits);
        return Integer.bitCount(bits) == ones ? OptionalInt.of(ones) : OptionalInt.empty();
    }

    private static IpAddress address(String word) {
        if (!ADDRESS_LIKE.matcher(word).matches()) {
            throw new UnknownWordException(word);
        }
        return Cidr.parse(word).network();
    }

    private static Cidr withSuffix(String word, String suffix) {
        if (suffix.equals("0.0.0.0") && word.equals("0.0.0.0")) {
            // Wildcard masks are not written after a slash.
            return new Cidr(address(word), 0);
        }
        return DOTTED_QUAD.matcher(suffix).matches() && address(word) instanceof Ipv4Address
                ? withMask(address(word), suffix)
                : Cidr.parse(address(word) + "/" + suffix);
    }

    private static Cidr withMask(IpAddress address, String mask) {
        int bits = Ipv4Address.parse(mask).bits();
        // These two are both a netmask and a wildcard mask. Only 0.0.0.0 is valid as a host and as the network /0.
        if (bits == 0 || bits == -1) {
            if (address.equals(new Ipv4Address(0))) {
                throw new IllegalArgumentException(
                        "'0.0.0.0 %s' is ambiguous: write 0.0.0.0/0 for all addresses, or 0.0.0.0/32".formatted(mask));
            }
            return new Cidr(address, Integer.SIZE);
        }
        OptionalInt length = leadingOnes(bits < 0 ? bits : ~bits);
        return new Cidr(
                address,
                length.orElseThrow(() -> new IllegalArgumentException(
                        "%s after %s is not a contiguous netmask or wildcard mask: write a prefix length, as in 192.0.2.0/24"
                                .formatted(mask, address))));
    }

    /** Subnet plans give both the length and the mask. Bogon lists have 0.0.0.0 and 255.255.255.255 as entries. */
    private void skipRepeatedMask(Cidr prefix) {
        int netmask = (int) (Cidr.mask(prefix.length()) >>> Integer.SIZE);
        int bits = Ipv4Address.parse(peek()).bits();
        if (bits == netmask || bits == ~netmask) {
            position++;
        } else if (bits != 0 && bits != -1) {
            throw new IllegalArgumentException(
                    "the mask %s contradicts the length of %s: remove one of them".formatted(peek(), prefix));
        }
    }

    /**
     * Rejects a single address if the text next to it, which is not read as part of it, could be its length, its mask
     * or the end of its range.
     */
    static void requireUnrelated(String entry, String neighbour) {
        List<String> words = new PrefixNotation(entry).tokens;
        List<String> next = new PrefixNotation(neighbour.replaceFirst("^\\h*/", "")).tokens;
        if (words.size() != 1 || next.size() != 1) {
            return;
        }
        String first = words.getFirst();
        String second = next.getFirst();
        requireNoLength(address(first), second);
        if (resemblesMask(second)) {
            throw new IllegalArgumentException(
                    "%2$s could be the mask of %1$s: write %1$s/%2$s, or %1$s/32 for the single address"
                            .formatted(first, second));
        }
        if ((first.endsWith(".0") && second.endsWith(".255"))
                || (first.endsWith("::") && second.matches("(?i).*:ffff"))) {
            throw new IllegalArgumentException(
                    "%1$s and %2$s could be a range or two addresses: write %1$s-%2$s, or give each its prefix length"
                            .formatted(first, PlainText.of(second, QUOTED_MAX)));
        }
    }

    private static void requireNoLength(IpAddress address, String word) {
        int length = LENGTH.matcher(word).matches() ? Integer.parseInt(word) : Integer.MAX_VALUE;
        if (length < bits(address) && Cidr.masked(address, length).equals(address)) {
            throw new IllegalArgumentException(
                    "%2$d could be the prefix length of %1$s: write %1$s/%2$d, or %1$s/%3$d for the single address"
                            .formatted(address, length, bits(address)));
        }
    }

    /** Returns the fewest prefixes that cover exactly the range. */
    private static List<Cidr> range(IpAddress first, IpAddress last) {
        if (first.family() != last.family() || first.compareTo(last) > 0) {
            throw new IllegalArgumentException(
                    "%s-%s is not a range: write two addresses of one family, the lower one first"
                            .formatted(first, last));
        }
        List<Cidr> blocks = new ArrayList<>();
        BigInteger end = new BigInteger(1, last.bytes()).add(BigInteger.ONE);
        for (var start = new BigInteger(1, first.bytes()); start.compareTo(end) < 0; ) {
            int fitting = end.subtract(start).bitLength() - 1;
            int hostBits = start.signum() == 0 ? fitting : Math.min(fitting, start.getLowestSetBit());
            byte[] network = first.bytes();
            for (int index = 0; index < network.length; index++) {
                network[index] = start.shiftRight(Byte.SIZE * (network.length - 1 - index))
                        .byteValue();
            }
            blocks.add(new Cidr(IpAddress.ofBytes(network), bits(first) - hostBits));
            start = start.add(BigInteger.ONE.shiftLeft(hostBits));
        }
        return blocks;
    }

    private static int bits(IpAddress address) {
        return Byte.SIZE * address.bytes().length;
    }
}
