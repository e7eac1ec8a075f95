package io.quorumlb.simulation;

import java.io.IOException;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Runs this JVM's tests at the lowest CPU priority. They only compute in virtual time, while concurrent tests with real
 * switches and packets are sensitive to delay.
 */
public final class LeftoverProcessorTime implements LauncherSessionListener {
    /** Said to the JVMs that run the tests: Maven's own looks through the classes by a session, too. */
    private static final String WANTED = "quorumlb.leftover";

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        if (!Boolean.getBoolean(WANTED)) {
            return;
        }
        String self = Long.toString(ProcessHandle.current().pid());
        try {
            new ProcessBuilder("chrt", "--all-tasks", "--idle", "--pid", "0", self)
                    .inheritIO()
                    .start()
                    .waitFor();
        } catch (IOException e) {
            System.err.println("simulation: takes processor time from other tests: " + e.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
