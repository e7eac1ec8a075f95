package io.quorumlb.ovs.kernel;

import io.quorumlb.ovs.install.KernelSlotMarksTest;
import io.quorumlb.ovs.install.LeaseGateTest;
import io.quorumlb.ovs.neighbour.AnnouncementPacketsTest;
import io.quorumlb.ovs.pipeline.RealPacketsTest;
import io.quorumlb.ovs.pipeline.SwitchLifecycleTest;
import io.quorumlb.ovs.pipeline.admission.ClientRatePacketsTest;
import io.quorumlb.ovs.pipeline.admission.ConnectionRatePacketsTest;
import io.quorumlb.ovs.pipeline.admission.SegmentClientPacketsTest;
import io.quorumlb.ovs.pipeline.affinity.AffinityPacketsTest;
import io.quorumlb.ovs.pipeline.affinity.ClientLeasePacketsTest;
import io.quorumlb.ovs.pipeline.claim.OwnedVipPacketsTest;
import io.quorumlb.ovs.pipeline.direct.DirectPacketsTest;
import io.quorumlb.ovs.pipeline.direct.LocalVipPacketsTest;
import io.quorumlb.ovs.pipeline.direct.NodeMemberPacketsTest;
import io.quorumlb.ovs.pipeline.filter.SourceFilterPacketsTest;
import io.quorumlb.ovs.pipeline.fragment.FragmentPacketsTest;
import io.quorumlb.ovs.pipeline.fragment.SharedPathMtuPacketsTest;
import io.quorumlb.ovs.pipeline.limit.ClientLimitPacketsTest;
import io.quorumlb.ovs.pipeline.sharedport.ReplyEntryPacketsTest;
import io.quorumlb.ovs.pipeline.slot.SlotMarkPacketsTest;
import io.quorumlb.ovs.pipeline.sourcenat.ConnectionLogPacketsTest;
import io.quorumlb.ovs.pipeline.sourcenat.LowPortPacketsTest;
import io.quorumlb.ovs.pipeline.sourcenat.PathCheckPacketsTest;
import io.quorumlb.ovs.pipeline.sourcenat.PortReusePacketsTest;
import io.quorumlb.ovs.pipeline.sourcenat.ProbedHostsPacketsTest;
import io.quorumlb.ovs.pipeline.sourcenat.RandomHostsPacketsTest;
import io.quorumlb.ovs.pipeline.sourcenat.RandomSocketsPacketsTest;
import io.quorumlb.ovs.pipeline.sourcenat.RetryPacketsTest;
import io.quorumlb.ovs.pipeline.sourcenat.SourceNatFailoverPacketsTest;
import io.quorumlb.ovs.pipeline.sourcenat.SourceNatPacketsTest;
import io.quorumlb.ovs.pipeline.sourcenat.SourceNatPathPacketsTest;
import io.quorumlb.ovs.pipeline.sourcenat.SourceNatResetPacketsTest;
import io.quorumlb.ovs.pipeline.sourcenat.SourceNatSocketsPacketsTest;
import io.quorumlb.ovs.pipeline.tracking.ConnectionTablePacketsTest;
import io.quorumlb.ovs.pipeline.tracking.SweepPacketsTest;
import io.quorumlb.ovs.pipeline.tunnel.RoutedPacketsTest;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Sends real packets through the Open vSwitch kernel module, on the kernels of two Debian releases. */
@Tag("slow")
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
// A test may wait for the machines of three others. Each machine ends itself after half an hour.
@Timeout(value = 3, unit = TimeUnit.HOURS)
class KernelDatapathTest {
    private static final Path ROOT = Repository.ROOT;

    /** Each group gets a virtual machine of its own, which must finish within half an hour. */
    enum Group {
        FORWARDING(
                RealPacketsTest.class,
                SwitchLifecycleTest.class,
                OwnedVipPacketsTest.class,
                DirectPacketsTest.class,
                NodeMemberPacketsTest.class,
                LocalVipPacketsTest.class,
                ConnectionRatePacketsTest.class,
                SegmentClientPacketsTest.class),
        HANDOVER(ConnectionTablePacketsTest.class, SweepPacketsTest.class),
        SOURCE_NAT(
                SourceNatPacketsTest.class,
                SourceNatFailoverPacketsTest.class,
                SourceNatPathPacketsTest.class,
                SourceNatResetPacketsTest.class),
        SOURCE_PORTS(LowPortPacketsTest.class, PortReusePacketsTest.class),
        ROUTED(RoutedPacketsTest.class),
        PATH_CHECKS(PathCheckPacketsTest.class),
        RETRIES(RetryPacketsTest.class),
        SOCKETS(SourceNatSocketsPacketsTest.class),
        CONNECTION_LOG(ConnectionLogPacketsTest.class),
        RANDOM_SOCKETS(RandomSocketsPacketsTest.class),
        HOSTS(ProbedHostsPacketsTest.class, RandomHostsPacketsTest.class),
        NFTABLES(KernelSlotMarksTest.class, SlotMarkPacketsTest.class, LeaseGateTest.class),
        ADMISSION(
                SourceFilterPacketsTest.class,
                FragmentPacketsTest.class,
                SharedPathMtuPacketsTest.class,
                ClientLimitPacketsTest.class,
                ClientRatePacketsTest.class,
                AnnouncementPacketsTest.class),
        SHARED_STATE(ReplyEntryPacketsTest.class, AffinityPacketsTest.class, ClientLeasePacketsTest.class);

        @SuppressWarnings("ImmutableEnumChecker") // an unmodifiable list
        private final List<Class<?>> tests;

        Group(Class<?>... tests) {
            this.tests = List.of(tests);
        }
    }

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private Path libraries;

    static Stream<Arguments> machines() {
        return Stream.of("bookworm", "trixie")
                .flatMap(release -> Stream.of(Group.values()).map(group -> Arguments.of(release, group)));
    }

    @ParameterizedTest
    @MethodSource("machines")
    void kernelDatapathBehavesLikeTheUserspaceDatapath(String release, Group group)
            throws IOException, InterruptedException {
        EmulatedMachine.runTests("kernel-" + group.name().toLowerCase(Locale.ROOT), release, group.tests, libraries);
    }

    /** Open vSwitch 3.1.0 counts the processors too early then, and has nobody take packets from the kernel. */
    @Test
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
