package io.quorumlb.linux.nftables;

import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.linux.netlink.NetlinkAttributes;
import io.quorumlb.linux.netlink.NetlinkBatch;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One instruction of an nftables rule (linux/netfilter/nf_tables.h). Registers are the 32-bit ones, 0..15; a longer
 * value continues in the following registers.
 */
final class NftExpression {
    static final int LINK_HEADER = 0;
    static final int NETWORK_HEADER = 1;
    static final int TRANSPORT_HEADER = 2;
    static final int META_PROTOCOL = 1;
    static final int META_PRIORITY = 2;
    static final int META_MARK = 3;
    static final int META_IIFTYPE = 8;
    static final int META_L4PROTO = 16;

    private static final int NFTA_EXPR_NAME = 1;
    private static final int NFTA_EXPR_DATA = 2;
    private static final int NFTA_DATA_VALUE = 1;
    private static final int NFTA_DATA_VERDICT = 2;
    private static final int NFTA_VERDICT_CODE = 1;
    private static final int NFT_REG_VERDICT = 0;
    private static final int NFT_REG_1 = 1;
    private static final int NFT_REG32_00 = 8;
    private static final int NFT_CMP_EQ = 0;
    private static final int NFT_CMP_LTE = 3;
    private static final int NFT_CMP_GTE = 5;
    private static final int NFT_BITWISE_LSHIFT = 1;
    private static final int NFT_DYNSET_OP_ADD = 0;
    private static final int NFT_DYNSET_OP_UPDATE = 1;
    private static final int NFT_DYNSET_OP_DELETE = 2;
    private static final int NFT_LIMIT_F_INV = 1;
    private static final int NFT_EXTHDR_OP_TCPOPT = 1;

    private final String name;

    /** By attribute type. Each expression numbers its attributes itself; the factories' parameters name them. */
    private final SortedMap<Integer, byte[]> attributes = new TreeMap<>();

    /** The attributes that are expressions themselves, by attribute type. */
    private final SortedMap<Integer, NftExpression> nested = new TreeMap<>();

    /** The types of the attributes that a dump does not return as they were written. */
    private final Set<Integer> writeOnly;

    private NftExpression(String name, Integer... writeOnly) {
        this.name = name;
        this.writeOnly = Set.of(writeOnly);
    }

    static NftExpression loadMeta(int key, int to) {
        return new NftExpression("meta").register(1, to).number(2, key);
    }

    static NftExpression storeMeta(int key, int from) {
        return new NftExpression("meta").number(2, key).register(3, from);
    }

    /** Ends the rule if the packet is too short. */
    static NftExpression loadPayload(int header, int offset, int bytes, int to) {
        return payload(header, offset, bytes).register(1, to);
    }

    static NftExpression storePayload(int header, int offset, int bytes, int from) {
        return payload(header, offset, bytes).register(5, from);
    }

    private static NftExpression payload(int header, int offset, int bytes) {
        return new NftExpression("payload").number(2, header).number(3, offset).number(4, bytes);
    }

    static NftExpression loadConstant(int value, int to) {
        return loadConstant(hostOrder(value), to);
    }

    static NftExpression loadConstant(byte[] value, int to) {
        return new NftExpression("immediate").register(1, to).data(2, value);
    }

    /** Ends the rule unless the register holds the value. */
    static NftExpression require(int register, byte[] value) {
        return compare(register, NFT_CMP_EQ, value);
    }

    /** Ends the rule unless the register's bytes are within the bounds, in lexicographic order. */
    static List<NftExpression> requireBetween(int register, byte[] lowest, byte[] highest) {
        return List.of(compare(register, NFT_CMP_GTE, lowest), compare(register, NFT_CMP_LTE, highest));
    }

    private static NftExpression compare(int register, int operator, byte[] value) {
        return new NftExpression("cmp")
                .register(1, register)
                .number(2, operator)
                .data(3, value);
    }

    /** Computes {@code offset + (jhash * range >> 32)}, all unsigned. */
    static NftExpression jhash(int from, int bytes, int seed, int range, int offset, int to) {
        return new NftExpression("hash")
                .register(1, from)
                .register(2, to)
                .number(3, bytes)
                .number(4, range)
                .number(5, seed)
                .number(6, offset);
    }

    static NftExpression and(int register, int mask) {
        return and(register, hostOrder(mask));
    }

    static NftExpression and(int register, byte[] mask) {
        return bitwise(register, mask.length, register).data(4, mask).data(5, new byte[mask.length]);
    }

    /** Shifts several registers as one number, whose first register is the most significant. Needs Linux 5.6. */
    static NftExpression shiftLeft(int from, int bytes, int bits, int to) {
        return bitwise(from, bytes, to).number(6, NFT_BITWISE_LSHIFT).data(7, hostOrder(bits));
    }

    private static NftExpression bitwise(int from, int bytes, int to) {
        return new NftExpression("bitwise").register(1, from).register(2, to).number(3, bytes);
    }

    /** Ends the rule unless the set has the key that starts in the register. */
    static NftExpression requireIn(NftSet set, int key) {
        return new NftExpression("lookup").text(1, set.name()).register(2, key);
    }

    /** Ends the rule unless the transaction's literal with this index has the key that starts in the register. */
    static NftExpression requireInLiteral(int index, int key) {
        return new NftExpression("lookup", 1, 4)
                .text(1, NftSet.LITERAL)
                .register(2, key)
                .number(4, index);
    }

    /** Adds the key that starts in the register to the set. Ends the rule if the set is full. */
    static NftExpression add(NftSet set, int key) {
        return dynamicSet(set, NFT_DYNSET_OP_ADD, key);
    }

    /** Like {@link #add}, but also restarts the timeout of an existing element. */
    static NftExpression update(NftSet set, int key, Duration timeout) {
        NftExpression update = dynamicSet(set, NFT_DYNSET_OP_UPDATE, key);
        update.attributes.put(6, networkOrder(timeout.toMillis()));
        return update;
    }

    /** Removes the key that starts in the register, if the set has it. Needs Linux 5.4. */
    static NftExpression delete(NftSet set, int key) {
        return dynamicSet(set, NFT_DYNSET_OP_DELETE, key);
    }

    /**
     * Takes a token from the key's bucket, which holds one second's tokens and is created full. Ends the rule if there was
     * one, or if the set has no room for the bucket.
     */
    static NftExpression requireOverRate(NftSet set, int key, int perSecond) {
        var limit = new NftExpression("limit").number(3, perSecond).number(5, NFT_LIMIT_F_INV);
        limit.attributes.put(1, networkOrder((long) perSecond));
        limit.attributes.put(2, networkOrder(1L));
        NftExpression update = dynamicSet(set, NFT_DYNSET_OP_UPDATE, key);
        update.nested.put(7, limit);
        return update;
    }

    private static NftExpression dynamicSet(NftSet set, int operation, int key) {
        return new NftExpression("dynset")
                .text(1, set.name())
                .number(3, operation)
                .register(4, key);
    }

    /** Overwrites a TCP option with NOPs, and corrects the checksum. Needs Linux 5.18. */
    static NftExpression removeTcpOption(int kind) {
        var expression = new NftExpression("exthdr").number(6, NFT_EXTHDR_OP_TCPOPT);
        expression.attributes.put(2, new byte[] {(byte) kind});
        return expression;
    }

    /** Ends the chain. The packet still passes the hook's other chains. */
    static NftExpression accept() {

        var expression = new NftExpression("immediate").number(1, NFT_REG_VERDICT);
        expression.attributes.put(2, wrap(NFTA_DATA_VERDICT, wrap(NFTA_VERDICT_CODE, networkOrder(NftChain.ACCEPT))));
        return expression;
    }

    /** Sends the frame out of the interface whose index is in the register. */
    static NftExpression forward(int interfaceIndex) {
        return new NftExpression("fwd").register(1, interfaceIndex);
    }

    void write(NetlinkBatch batch) {
        batch.attribute(NFTA_EXPR_NAME, name).nested(NFTA_EXPR_DATA, () -> {
            attributes.forEach(batch::attribute);
            nested.forEach((type, expression) -> batch.nested(type, () -> expression.write(batch)));
        });
    }

    /** Compares with an expression from a dump, in which the kernel adds defaults and omits some zeros. */
    boolean matches(NetlinkAttributes dumped) {
        NetlinkAttributes data = dumped.nested(NFTA_EXPR_DATA);
        return dumped.text(NFTA_EXPR_NAME).equals(name)
                && nested.entrySet().stream().allMatch(inner -> inner.getValue().matches(data.nested(inner.getKey())))
                && attributes.entrySet().stream()
                        .filter(attribute -> !writeOnly.contains(attribute.getKey()))
                        .allMatch(attribute -> Arrays.equals(
                                attribute.getValue(),
                                data.find(attribute.getKey()).isPresent()
                                        ? data.bytes(attribute.getKey())
                                        : networkOrder(0)));
    }

    /** Uses the numbering of a dump, which names every fourth register by its 128-bit alias. */
    private NftExpression register(int type, int register) {
        return number(type, register % 4 == 0 ? NFT_REG_1 + register / 4 : NFT_REG32_00 + register);
    }

    private NftExpression number(int type, int value) {
        attributes.put(type, networkOrder(value));
        return this;
    }

    private NftExpression text(int type, String value) {
        attributes.put(type, (value + '\0').getBytes(StandardCharsets.UTF_8));
        return this;
    }

    private NftExpression data(int type, byte[] value) {
        attributes.put(type, wrap(NFTA_DATA_VALUE, value));
        return this;
    }

    private static byte[] wrap(int type, byte[] value) {
        int length = Netlink.ATTRIBUTE_HEADER_BYTES + value.length;
        return ByteBuffer.allocate((int) Netlink.aligned(length))
                .order(ByteOrder.nativeOrder())
                .putShort((short) length)
                .putShort((short) type)
                .put(value)
                .array();
    }

    static byte[] hostOrder(int value) {
        return NetlinkBatch.encode(ByteOrder.nativeOrder(), value);
    }

    static byte[] networkOrder(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    private static byte[] networkOrder(int value) {
        return NetlinkBatch.encode(ByteOrder.BIG_ENDIAN, value);
    }
}
