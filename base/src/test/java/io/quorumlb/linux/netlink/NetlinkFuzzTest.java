package io.quorumlb.linux.netlink;

import static io.quorumlb.linux.netlink.NetlinkCases.bytes;
import static io.quorumlb.linux.netlink.NetlinkCases.datagram;
import static io.quorumlb.linux.netlink.NetlinkCases.header;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.testing.FuzzCase;
import io.quorumlb.testing.FuzzTarget;
import java.lang.foreign.MemorySegment;
import java.util.List;

/** Any response to a dump request from the kernel is parsed, skipped or rejected with an error number. */
class NetlinkFuzzTest extends FuzzTarget {

    @Override
    public List<FuzzCase<?>> cases() {
        return List.of(datagram("dump", NetlinkFuzzTest::dumps, NetlinkFuzzTest::dump));
    }

    /** Responds to each attempt with the datagram, and then times out. */
    private static List<MemorySegment> dump(MemorySegment datagram) throws LinuxException {
        return NetlinkDump.read("dump", new NetlinkDump.Exchange() {
            private boolean pending;

            @Override
            public void send() {
                pending = true;
            }

            @Override
            public MemorySegment receive() throws LinuxException {
                if (!pending) {
                    throw new LinuxException("recv", Errno.EAGAIN);
                }
                pending = false;
                return datagram;
            }
        });
    }

    private static List<byte[]> dumps() {
        return List.of(
                bytes(header(4).message(Netlink.NLMSG_DONE, 0).number(0)),
                bytes(new NetlinkBatch().message(Netlink.NLMSG_ERROR, 0).number(0)));
    }
}
