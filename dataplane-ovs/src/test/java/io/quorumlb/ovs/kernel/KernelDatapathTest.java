package io.quorumlb.ovs.kernel;

import io.quorumlb.ovs.pipeline.AffinityPacketsTest;
import io.quorumlb.ovs.pipeline.ConnectionRatePacketsTest;
import io.quorumlb.ovs.pipeline.ConnectionTablePacketsTest;
import io.quorumlb.ovs.pipeline.DirectPacketsTest;
import io.quorumlb.ovs.pipeline.HandoverOfUdpTest;
import io.quorumlb.ovs.pipeline.HandoverPacketsTest;
import io.quorumlb.ovs.pipeline.OwnedVipPacketsTest;
import io.quorumlb.ovs.pipeline.RealPacketsTest;
import io.quorumlb.ovs.pipeline.ReplyEntryPacketsTest;
import io.quorumlb.ovs.pipeline.SegmentClientPacketsTest;
import io.quorumlb.ovs.pipeline.SourceNatFailoverPacketsTest;
import io.quorumlb.ovs.pipeline.SourceNatPacketsTest;
import io.quorumlb.ovs.pipeline.SweepPacketsTest;
import io.quorumlb.ovs.pipeline.SwitchLifecycleTest;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends real packets through the Open vSwitch kernel module, on the kernels of two Debian releases. */
@Tag("slow")
@Tag("long")
// Runs first among the long tests: the lab tests later add CPU load, and the VM has a limit of half an hour.
@Order(1)
class KernelDatapathTest {
    private static final Path ROOT = Repository.ROOT;
    private static final List<Class<?>> TESTS = List.of(
            RealPacketsTest.class,
            HandoverPacketsTest.class,
            HandoverOfUdpTest.class,
            ConnectionTablePacketsTest.class,
            ReplyEntryPacketsTest.class,
            SwitchLifecycleTest.class,
            SourceNatPacketsTest.class,
            SourceNatFailoverPacketsTest.class,
            OwnedVipPacketsTest.class,
            DirectPacketsTest.class,
            AffinityPacketsTest.class,
            SweepPacketsTest.class,
            ConnectionRatePacketsTest.class,
            SegmentClientPacketsTest.class);

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private Path libraries;

    @ParameterizedTest
    @ValueSource(strings = {"bookworm", "trixie"})
    @Timeout(1800)
    void kernelDatapathBehavesLikeTheUserspaceDatapath(String release) throws IOException, InterruptedException {
        EmulatedMachine.runTests("kernel-datapath", release, TESTS, libraries);
    }

    /** Open vSwitch 3.1.0 counts the processors too early then, and has nobody take packets from the kernel. */
    @Test
    @Timeout(1800)
    void switchStartedAtBootForwards() throws IOException, InterruptedException {
        EmulatedMachine.run(
                "early-start",
                "bookworm",
                List.of(
                        "--early",
                        "--show",
                        ROOT.toString(),
                        ROOT.resolve("dataplane-ovs/src/test/resources/testbed/early-start")
                                .toString(),
                        ROOT.resolve("packaging/quorumlb-node/lib/systemd/system/ovs-vswitchd.service.d/quorumlb.conf")
                                .toString()));
    }
}
