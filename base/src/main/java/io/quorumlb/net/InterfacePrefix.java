package io.quorumlb.net;

/**
 * An interface address with its prefix length.
 *
 * @param address any address
 * @param length 0..32 for IPv4, 0..128 for IPv6
 */
public record InterfacePrefix(IpAddress address, int length) implements Comparable<InterfacePrefix> {
    private static final int DIGITS_MAX = 3;

    /** Checks the length. */
    public InterfacePrefix {
        int max = address.family() == IpFamily.IPV4 ? 32 : 128;
        if (length < 0 || length > max) {
            throw new IllegalArgumentException(
                    "prefix length %d of %s is outside 0..%d".formatted(length, address, max));
        }
    }

    /**
     * Parses {@code 10.20.0.11/24} or {@code fd00:20::11/64}.
     *
     * @throws IllegalArgumentException naming the invalid part
     */
    public static InterfacePrefix parse(String text) {
        int slash = text.indexOf('/');
        String digits = text.substring(slash + 1);
        if (slash < 0
                || digits.isEmpty()
                || digits.length() > DIGITS_MAX
                || !digits.chars().allMatch(c -> c >= '0' && c <= '9')) {
            throw new IllegalArgumentException(
                    "'%s' is not an address with its prefix length, for example 10.20.0.11/24 or fd00:20::11/64"
                            .formatted(text));
        }
        return new InterfacePrefix(IpAddress.parse(text.substring(0, slash)), Integer.parseInt(digits));
    }

    /** Returns true if the address is in this prefix's subnet. */
    public boolean contains(IpAddress other) {
        if (other.family() != address.family()) {
            return false;
        }
        byte[] own = address.bytes();
        byte[] others = other.bytes();
        for (int bit = 0; bit < length; bit++) {
            int mask = 0x80 >>> bit % Byte.SIZE;
            if (((own[bit / Byte.SIZE] ^ others[bit / Byte.SIZE]) & mask) != 0) {
                return false;
            }
        }
        return true;
    }

    @Override
    public int compareTo(InterfacePrefix other) {
        int byAddress = address.compareTo(other.address);
        return byAddress == 0 ? Integer.compare(length, other.length) : byAddress;
    }

    /** Returns {@code address/length}. */
    @Override
    public String toString() {
        return address + "/" + length;
    }
}
