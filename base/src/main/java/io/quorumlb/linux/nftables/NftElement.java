package io.quorumlb.linux.nftables;

import io.quorumlb.linux.netlink.NetlinkBatch;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** An element that the controller adds to an nftables set. */
final class NftElement {
    private static final int NFTA_SET_ELEM_LIST_SET = 2;
    private static final int NFTA_SET_ELEM_LIST_ELEMENTS = 3;
    private static final int NFTA_SET_ELEM_LIST_SET_ID = 4;
    private static final int NFTA_LIST_ELEM = 1;
    private static final int NFTA_SET_ELEM_KEY = 1;
    private static final int NFTA_SET_ELEM_TIMEOUT = 4;
    private static final int NFTA_DATA_VALUE = 1;

    private final byte[] key;
    private final Optional<Duration> timeout;

    NftElement(byte[] key, Optional<Duration> timeout) {
        this.key = key.clone();
        this.timeout = timeout;
    }

    /**
     * Writes the attributes of the message that adds elements.
     *
     * @param id identifies a set of the same transaction, if none has the name
     */
    static void write(NetlinkBatch batch, String set, int id, List<NftElement> elements) {
        batch.attribute(NFTA_SET_ELEM_LIST_SET, set)
                .networkAttribute(NFTA_SET_ELEM_LIST_SET_ID, id)
                .nested(NFTA_SET_ELEM_LIST_ELEMENTS, () -> elements.forEach(element -> element.writeTo(batch)));
    }

    private void writeTo(NetlinkBatch batch) {
        batch.nested(NFTA_LIST_ELEM, () -> {
            batch.nested(NFTA_SET_ELEM_KEY, () -> batch.attribute(NFTA_DATA_VALUE, key));
            timeout.ifPresent(
                    time -> batch.attribute(NFTA_SET_ELEM_TIMEOUT, NftExpression.networkOrder(time.toMillis())));
        });
    }
}
