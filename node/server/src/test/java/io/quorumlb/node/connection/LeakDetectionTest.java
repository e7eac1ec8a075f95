package io.quorumlb.node.connection;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.quorumlb.testing.NettyLeaks;
import org.apache.ratis.thirdparty.io.netty.buffer.PooledByteBufAllocator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** The leak detection of all tests works for Netty and for Ratis' copy of it. */
@Isolated
class LeakDetectionTest {
    @Test
    void leakIsReportedWithItsAllocation() {
        assertReported(() -> ByteBufAllocator.DEFAULT.directBuffer(1).writeByte(1));
    }

    @Test
    void leakInRatisIsReportedWithItsAllocation() {
        assertReported(() -> PooledByteBufAllocator.DEFAULT.directBuffer(1).writeByte(1));
    }

    @Test
    void bufferInUseIsNoLeak() {
        ByteBuf buffer = ByteBufAllocator.DEFAULT.directBuffer(1);
        try {
            NettyLeaks.check();
        } finally {
            assertTrue(buffer.release());
        }
    }

    private static void assertReported(Runnable leak) {
        NettyLeaks.check();
        leak.run();
        String report = String.valueOf(
                assertThrows(AssertionError.class, NettyLeaks::check).getMessage());
        assertTrue(report.contains(LeakDetectionTest.class.getName()), report);
    }
}
