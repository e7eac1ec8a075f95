package io.quorumlb.simulation;

import java.io.IOException;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Runs this JVM's tests at the lowest CPU priority. They only compute in virtual time, while concurrent tests with real
 * switches and packets are sensitive to delay.
 */
public final class IdleCpuScheduling implements LauncherSessionListener {
    /** Set only in the test JVMs, because Maven opens a launcher session of its own to discover the tests. */
    private static final String ENABLED_PROPERTY = "quorumlb.leftover";

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        if (!Boolean.getBoolean(ENABLED_PROPERTY)) {
            return;
        }
        String self = Long.toString(ProcessHandle.current().pid());
        try {
            new ProcessBuilder("chrt", "--all-tasks", "--idle", "--pid", "0", self)
                    .inheritIO()
                    .start()
                    .waitFor();
        } catch (IOException e) {
            System.err.println("simulation: could not lower the CPU priority: " + e.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
