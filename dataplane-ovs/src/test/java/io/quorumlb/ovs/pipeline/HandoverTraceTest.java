package io.quorumlb.ovs.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.CookieOwner;
import io.quorumlb.ovs.install.OvsBridge;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.install.PacketTracer;
import io.quorumlb.ovs.openflow.SwitchWatcher;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedPool;
import io.quorumlb.ovs.testbed.DualStackFixture;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.testing.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** While slots change hands, a trace and the prediction both name the member that a first packet reaches. */
@Tag("slow")
class HandoverTraceTest {
    private static final Duration LIMIT = Await.HANG;
    private static final int PACKETS = 12;

    @ParameterizedTest(name = "{0}, {1}, protocol {2}, learning: {4}")
    @CsvSource({
        "DP_HASH,   NETDEV,  6, 80, true,  false",
        "MULTIPATH, NETDEV,  6, 80, true,  false",
        "MULTIPATH, SYSTEM,  6, 80, true,  false",
        "MULTIPATH, NETDEV, 17, 53, false, false",
        "MULTIPATH, NETDEV, 17, 53, true,  true",
        "MULTIPATH, SYSTEM, 17, 53, true,  true"
    })
    void aFirstPacketIsFollowedThroughTheTracker(
            SlotFunction function,
            DatapathType datapath,
            int protocol,
            int port,
            boolean learning,
            boolean staysWithElder,
            @TempDir Path directory)
            throws Exception {
        SwitchIntent before = DualStackFixture.intent().withSlotFunction(function);
        SwitchIntent during = PoolChanges.draining(before, datapath, learning);
        var bridge = new OvsBridge(directory, PrivateSwitch.BRIDGE, LIMIT, LIMIT);
        try (var ovs = new PrivateSwitch(directory);
                var node = new OvsDatapath(
                        bridge,
                        new CookieOwner(Cookie.OWNER, Cookie.OWNER_MASK),
                        SwitchWatcher.none(),
                        Optional::empty)) {
            ovs.addDummyPorts(3, 6);
            PoolChanges.install(node, during);
            int moved = 0;
            for (int packet = 0; packet < PACKETS; packet++) {
                IpFamily family = packet % 2 == 0 ? IpFamily.IPV4 : IpFamily.IPV6;
                var tuple = new Tuple(
                        DualStackFixture.address(family, 40, 10),
                        DualStackFixture.vip(family, 1),
                        protocol,
                        40_000 + packet,
                        port);
                PacketPath earlier = PacketPath.predicted(before, tuple);
                int elder = earlier.member().orElseThrow();
                ServedPool pool = during.pool(earlier.pool().orElseThrow()).orElseThrow();
                int owner = pool.table().owner(earlier.slot().orElseThrow());
                moved += owner == elder ? 0 : 1;

                PacketPath found = new PacketTracer(bridge).trace(during, tuple);
                assertEquals("", found.drop());
                assertEquals(OptionalInt.of(staysWithElder ? elder : owner), found.member());
                PacketPath predicted = PacketPath.predicted(during, tuple);
                assertTrue(predicted.agrees(found), () -> predicted + " but " + found);
            }
            assertTrue(moved > 0 && moved < PACKETS, "too one-sided: " + moved + " slots have changed hands");
        }
    }
}
