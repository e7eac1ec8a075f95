package io.quorumlb.node.setup;

import io.quorumlb.ovs.kernel.EmulatedMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link SharedLinkTest} on the kernel datapath of Debian 12, whose kernel also has bonds and VLANs. */
@Tag("slow")
@Tag("long")
class SharedLinkKernelTest {
    @Test
    @Timeout(1800)
    void sharedLinksWorkOnTheKernelDatapath(@TempDir Path libraries) throws IOException, InterruptedException {
        EmulatedMachine.runTests("shared-link", "bookworm", List.of(SharedLinkTest.class), libraries);
    }
}
