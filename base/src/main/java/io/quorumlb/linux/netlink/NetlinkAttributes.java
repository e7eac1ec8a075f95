package io.quorumlb.linux.netlink;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_SHORT_UNALIGNED;

import java.lang.foreign.MemorySegment;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A sequence of netlink attributes. An absent or truncated attribute reads as empty or zero. */
public record NetlinkAttributes(MemorySegment content) {
    /** Excludes the flags NLA_F_NESTED and NLA_F_NET_BYTEORDER. */
    private static final int TYPE_MASK = 0x3fff;

    private static final MemorySegment EMPTY = MemorySegment.ofArray(new byte[0]);

    /** Returns the attributes that follow a message's netlink header and a family header of the given size. */
    public static NetlinkAttributes of(MemorySegment message, int familyHeaderBytes) {
        return new NetlinkAttributes(
                message.asSlice(Math.min(Netlink.HEADER_BYTES + familyHeaderBytes, message.byteSize())));
    }

    public Optional<MemorySegment> find(int type) {
        List<MemorySegment> found = findAll(type, 1);
        return found.isEmpty() ? Optional.empty() : Optional.of(found.getFirst());
    }

    /** Returns the values of all attributes of a type, which form a list. */
    public List<NetlinkAttributes> list(int type) {
        return findAll(type, Integer.MAX_VALUE).stream()
                .map(NetlinkAttributes::new)
                .toList();
    }

    private List<MemorySegment> findAll(int type, int limit) {
        List<MemorySegment> found = new ArrayList<>(1);
        long offset = 0;
        while (found.size() < limit && offset + Netlink.ATTRIBUTE_HEADER_BYTES <= content.byteSize()) {
            int length = Short.toUnsignedInt(content.get(JAVA_SHORT_UNALIGNED, offset));
            if (length < Netlink.ATTRIBUTE_HEADER_BYTES || offset + length > content.byteSize()) {
                break;
            }
            if ((content.get(JAVA_SHORT_UNALIGNED, offset + 2) & TYPE_MASK) == type) {
                found.add(content.asSlice(
                        offset + Netlink.ATTRIBUTE_HEADER_BYTES, length - Netlink.ATTRIBUTE_HEADER_BYTES));
            }
            offset += Netlink.aligned(length);
        }
        return found;
    }

    public NetlinkAttributes nested(int type) {
        return new NetlinkAttributes(find(type).orElse(EMPTY));
    }

    public byte[] bytes(int type) {
        return find(type).orElse(EMPTY).toArray(JAVA_BYTE);
    }

    /** Returns a 32-bit value in host byte order. */
    public int number(int type) {
        return find(type)
                .filter(value -> value.byteSize() >= Integer.BYTES)
                .map(value -> value.get(JAVA_INT_UNALIGNED, 0))
                .orElse(0);
    }

    /** Returns a 32-bit value in network byte order. */
    public int networkNumber(int type) {
        return ByteOrder.nativeOrder().equals(ByteOrder.BIG_ENDIAN) ? number(type) : Integer.reverseBytes(number(type));
    }

    /** Returns an 8-bit value. */
    public int octet(int type) {
        byte[] value = bytes(type);
        return value.length == 0 ? 0 : Byte.toUnsignedInt(value[0]);
    }

    public String text(int type) {
        return nested(type).text();
    }

    /** Returns the content as a string. */
    public String text() {
        String value = new String(content.toArray(JAVA_BYTE), StandardCharsets.UTF_8);
        int end = value.indexOf('\0');
        return end < 0 ? value : value.substring(0, end);
    }
}
