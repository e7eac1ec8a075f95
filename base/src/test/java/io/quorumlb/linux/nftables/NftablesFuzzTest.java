package io.quorumlb.linux.nftables;

import static io.quorumlb.linux.netlink.NetlinkCases.datagram;

import io.quorumlb.testing.FuzzCase;
import io.quorumlb.testing.FuzzTarget;
import java.util.List;

/** Any chain message from the kernel is parsed, skipped or rejected with an error number. */
class NftablesFuzzTest extends FuzzTarget {

    @Override
    public List<FuzzCase<?>> cases() {
        return List.of(datagram("chains", ChainMessagesTest::examples, ChainMessages::parse));
    }
}
