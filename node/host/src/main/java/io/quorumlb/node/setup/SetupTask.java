package io.quorumlb.node.setup;

import io.quorumlb.linux.LinuxException;
import java.io.IOException;

/**
 * One idempotent step of the setup.
 *
 * @param description describes the desired state
 * @param done checks whether that state holds
 * @param action establishes the state; must cope with an earlier partial run
 */
record SetupTask(String description, Check done, Action action) {
    /** A check without side effects. */
    @FunctionalInterface
    interface Check {
        boolean holds() throws IOException, LinuxException;
    }

    /** A change. */
    @FunctionalInterface
    interface Action {
        void run() throws IOException, LinuxException;
    }
}
