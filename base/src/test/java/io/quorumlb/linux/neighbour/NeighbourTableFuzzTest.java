package io.quorumlb.linux.neighbour;

import static io.quorumlb.linux.netlink.NetlinkCases.datagram;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.testing.Captures;
import io.quorumlb.testing.FuzzCase;
import io.quorumlb.testing.FuzzTarget;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;

/** Any neighbour message from the kernel is parsed, skipped or rejected with an error number. */
class NeighbourTableFuzzTest extends FuzzTarget {

    @Override
    public List<FuzzCase<?>> cases() {
        return List.of(datagram("neighbours", () -> Captures.bytes("netlink.hex"), NeighbourMessages::parse)
                .checking(read -> read.neighbours().forEach(NeighbourTableFuzzTest::checkNeighbour)));
    }

    private static void checkNeighbour(KernelNeighbour neighbour) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment request = NeighbourMessages.replaceRequest(arena, neighbour);
            assertEquals(
                    List.of(neighbour),
                    assertDoesNotThrow(() -> NeighbourMessages.parse(request)).neighbours());
        }
    }
}
