package io.quorumlb.kube.model;

import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;

/** The addresses from first to last, inclusive. */
public record AddressRange(IpAddress first, IpAddress last) {
    /** Checks family and order. */
    public AddressRange {
        if (first.family() != last.family() || first.compareTo(last) > 0) {
            throw new IllegalArgumentException(
                    "%s-%s is not a range: give two addresses of one family, the lower one first"
                            .formatted(first, last));
        }
    }

    /**
     * Parses a prefix, {@code FIRST-LAST} or one address.
     *
     * @throws IllegalArgumentException naming the invalid part
     */
    public static AddressRange parse(String text) {
        if (text.contains("/")) {
            InterfacePrefix prefix = InterfacePrefix.parse(text);
            AddressRange range = of(prefix);
            if (!range.first.equals(prefix.address())) {
                throw new IllegalArgumentException("%s has host bits set: write %s/%d, or FIRST-LAST"
                        .formatted(text, range.first, prefix.length()));
            }
            return range;
        }
        int dash = text.indexOf('-');
        return new AddressRange(
                IpAddress.parse(dash < 0 ? text : text.substring(0, dash)), IpAddress.parse(text.substring(dash + 1)));
    }

    /** Returns all addresses of the prefix's subnet. */
    public static AddressRange of(InterfacePrefix prefix) {
        byte[] first = prefix.address().bytes();
        byte[] last = prefix.address().bytes();
        for (int bit = prefix.length(); bit < first.length * Byte.SIZE; bit++) {
            int mask = 0x80 >>> (bit % Byte.SIZE);
            first[bit / Byte.SIZE] &= (byte) ~mask;
            last[bit / Byte.SIZE] |= (byte) mask;
        }
        return new AddressRange(IpAddress.ofBytes(first), IpAddress.ofBytes(last));
    }

    /** Returns true if the address is in the range. */
    public boolean contains(IpAddress address) {
        return first.compareTo(address) <= 0 && address.compareTo(last) <= 0;
    }

    @Override
    public String toString() {
        return first.equals(last) ? first.toString() : first + "-" + last;
    }
}
