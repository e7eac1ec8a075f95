package io.quorumlb.linux.nftables;

import io.quorumlb.linux.netlink.NetlinkBatch;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.List;

/**
 * An nftables set whose elements expire. Rules or the controller add them.
 *
 * @param key the parts of a key, each in registers of its own
 * @param size the maximum number of elements; a rule that finds the set full ends
 * @param timeout the time for which an element stays after its last update
 */
record NftSet(String name, List<KeyPart> key, int size, Duration timeout) {
    /** The name of the sets that are literals in a rule. The kernel numbers them, and deletes them with their rules. */
    static final String LITERAL = "__set%d";

    private static final int NFTA_SET_NAME = 2;
    private static final int NFTA_SET_FLAGS = 3;
    private static final int NFTA_SET_KEY_TYPE = 4;
    private static final int NFTA_SET_KEY_LEN = 5;
    private static final int NFTA_SET_DESC = 9;
    private static final int NFTA_SET_ID = 10;
    private static final int NFTA_SET_TIMEOUT = 11;
    private static final int NFTA_SET_USERDATA = 13;
    private static final int NFTA_SET_DESC_SIZE = 1;
    private static final int NFT_SET_ANONYMOUS = 0x1;
    private static final int NFT_SET_CONSTANT = 0x2;
    private static final int NFT_SET_TIMEOUT = 0x10;
    private static final int NFT_SET_EVAL = 0x20;
    private static final int TYPE_BITS = 6;
    private static final int TYPE_MAC_ADDRESS = 9;
    private static final int MAC_BYTES = 6;

    /** A data type of the {@code nft} program, which needs it to list the set. The kernel uses only the length. */
    enum KeyPart {
        /** Only as the whole key. */
        TCP_SEQUENCE(4, 1),
        IPV4_ADDRESS(7, 1),
        IPV6_ADDRESS(8, 4),
        ETHER_TYPE(10, 1),
        PORT(13, 1),
        PRIORITY(23, 1);

        private final int type;
        private final int registers;

        KeyPart(int type, int registers) {
            this.type = type;
            this.registers = registers;
        }
    }

    /**
     * Writes the attributes of the message that creates the set.
     *
     * @param id unique within the transaction
     */
    void write(NetlinkBatch batch, int id) {
        int type = 0;
        int registers = 0;
        for (KeyPart part : key) {
            type = type << TYPE_BITS | part.type;
            registers += part.registers;
        }
        batch.attribute(NFTA_SET_NAME, name)
                .networkAttribute(NFTA_SET_FLAGS, NFT_SET_TIMEOUT | NFT_SET_EVAL)
                .networkAttribute(NFTA_SET_KEY_TYPE, type)
                .networkAttribute(NFTA_SET_KEY_LEN, registers * Integer.BYTES)
                .networkAttribute(NFTA_SET_ID, id)
                .attribute(NFTA_SET_TIMEOUT, NftExpression.networkOrder(timeout.toMillis()))
                .nested(NFTA_SET_DESC, () -> batch.networkAttribute(NFTA_SET_DESC_SIZE, size));
        if (key.equals(List.of(KeyPart.TCP_SEQUENCE))) {
            batch.attribute(NFTA_SET_USERDATA, typeOfTcpSequence());
        }
    }

    /** Returns nft's encoding of {@code typeof tcp sequence}, without which it could not load a saved ruleset again. */
    private static byte[] typeOfTcpSequence() {
        // Each item is a type, a length and a value.
        return ByteBuffer.allocate(28)
                .order(ByteOrder.nativeOrder())
                .put(new byte[] {0, 4})
                .putInt(2) // the key is big-endian
                .put(new byte[] {3, 20, 0, 4})
                .putInt(7) // its type is that of a payload expression
                .put(new byte[] {1, 12, 0, 4})
                .putInt(8) // in the TCP header
                .put(new byte[] {1, 4})
                .putInt(3) // the third field
                .array();
    }

    /** Writes the attributes of the message that creates a literal with so many MAC addresses. */
    static void writeLiteral(NetlinkBatch batch, int id, int elements) {
        batch.attribute(NFTA_SET_NAME, LITERAL)
                .networkAttribute(NFTA_SET_FLAGS, NFT_SET_ANONYMOUS | NFT_SET_CONSTANT)
                .networkAttribute(NFTA_SET_KEY_TYPE, TYPE_MAC_ADDRESS)
                .networkAttribute(NFTA_SET_KEY_LEN, MAC_BYTES)
                .networkAttribute(NFTA_SET_ID, id)
                .nested(NFTA_SET_DESC, () -> batch.networkAttribute(NFTA_SET_DESC_SIZE, elements));
    }
}
