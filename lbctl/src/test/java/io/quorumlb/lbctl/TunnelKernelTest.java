package io.quorumlb.lbctl;

import io.quorumlb.ovs.kernel.EmulatedMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@link TunnelClustersTest} on the kernel datapath, with GRE to Linux members, on two Debian releases. */
@Tag("slow")
@Tag("long")
class TunnelKernelTest {
    @ParameterizedTest
    @ValueSource(strings = {"bookworm", "trixie"})
    @Timeout(1800)
    void kernelDatapathCarriesTunnels(String release, @TempDir Path libraries)
            throws IOException, InterruptedException {
        EmulatedMachine.runTests("kernel-tunnels", release, List.of(TunnelClustersTest.class), libraries);
    }
}
