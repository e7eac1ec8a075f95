package io.quorumlb.node.setup;

import io.quorumlb.linux.LinuxException;
import java.io.IOException;

/**
 * One thing that is to be so.
 *
 * @param sentence what, in plain words
 * @param done tells whether it is so now
 * @param action makes it so; it may have been begun before
 */
record Task(String sentence, Question done, Action action) {
    /** Looks, and changes nothing. */
    @FunctionalInterface
    interface Question {
        boolean isSo() throws IOException, LinuxException;
    }

    /** Changes something. */
    @FunctionalInterface
    interface Action {
        void run() throws IOException, LinuxException;
    }
}
