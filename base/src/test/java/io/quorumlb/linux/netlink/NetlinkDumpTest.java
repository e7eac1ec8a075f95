package io.quorumlb.linux.netlink;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.LinuxException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

class NetlinkDumpTest {
    private static final int ATTRIBUTE = 1;

    /** Responds to each request with the next list of datagrams. */
    private static final class Kernel implements NetlinkDump.Exchange {
        private final Deque<List<NetlinkBatch>> responses;
        private final Deque<NetlinkBatch> queued = new ArrayDeque<>();

        Kernel(List<List<NetlinkBatch>> responses) {
            this.responses = new ArrayDeque<>(responses);
        }

        @Override
        public void send() {
            queued.addAll(responses.removeFirst());
        }

        @Override
        public MemorySegment receive() {
            return queued.removeFirst().toDatagram(Arena.ofAuto());
        }
    }

    private static NetlinkBatch object(int number, int flags) {
        return new NetlinkBatch().message(Netlink.RTM_NEWADDR, flags).attribute(ATTRIBUTE, number);
    }

    private static NetlinkBatch done(int errno, int flags) {
        return new NetlinkBatch().message(Netlink.NLMSG_DONE, flags).number(-errno);
    }

    private static List<Integer> read(List<List<NetlinkBatch>> responses) throws LinuxException {
        return NetlinkDump.read("dump", new Kernel(responses)).stream()
                .map(message -> NetlinkAttributes.of(message, 0).number(ATTRIBUTE))
                .toList();
    }

    @Test
    void interruptedDumpIsRepeated() throws LinuxException {
        assertEquals(
                List.of(1, 2, 3),
                read(List.of(
                        List.of(object(1, 0), object(3, Netlink.NLM_F_DUMP_INTR), done(0, 0)),
                        List.of(object(1, 0), done(0, Netlink.NLM_F_DUMP_INTR)),
                        List.of(object(1, 0), object(2, 0), object(3, 0), done(0, 0)))));
    }

    @Test
    void dumpThatIsAlwaysInterruptedFails() {
        var responses = Collections.nCopies(100, List.of(done(0, Netlink.NLM_F_DUMP_INTR)));
        assertEquals(
                Errno.EBUSY,
                assertThrows(LinuxException.class, () -> read(responses)).errno());
    }

    @Test
    void errorAtTheEndDiscardsTheDump() {
        var responses = List.of(List.of(object(1, 0), done(Errno.EPERM, 0)));
        assertEquals(
                Errno.EPERM,
                assertThrows(LinuxException.class, () -> read(responses)).errno());
    }
}
