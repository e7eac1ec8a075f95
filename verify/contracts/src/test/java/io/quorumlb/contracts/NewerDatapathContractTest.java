package io.quorumlb.contracts;

import io.quorumlb.ovs.testbed.ContainerSwitch;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Runs the switch contract against the newer Open vSwitch of the lab's image. */
@Tag("long")
class NewerDatapathContractTest extends OvsContract {
    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private static Path directory;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static OvsSwitchHarness ovs;

    @BeforeAll
    static void start() {
        ovs = new OvsSwitchHarness(new ContainerSwitch(directory));
    }

    @AfterAll
    static void end() {
        if (ovs != null) {
            ovs.close();
        }
    }

    @Override
    OvsSwitchHarness bench() {
        return ovs;
    }
}
