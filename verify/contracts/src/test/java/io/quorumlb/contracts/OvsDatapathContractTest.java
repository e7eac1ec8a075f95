package io.quorumlb.contracts;

import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.ovs.testbed.RealSwitch;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Runs the switch contract against this host's Open vSwitch. */
@Tag("slow")
class OvsDatapathContractTest extends OvsContract {
    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private static Path directory;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static OvsSwitchHarness ovs;

    @BeforeAll
    static void start() {
        ovs = new OvsSwitchHarness(new RealSwitch.Here(new PrivateSwitch(directory)));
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
