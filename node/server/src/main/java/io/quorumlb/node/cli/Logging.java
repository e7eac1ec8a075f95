package io.quorumlb.node.cli;

import ch.qos.logback.classic.Level;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** Sets up logging for the commands that use gRPC or Ratis. */
final class Logging {
    private Logging() {}

    /** Routes java.util.logging, which gRPC uses, through SLF4J. */
    static void enable() {
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
    }

    /** Like {@link #enable}, but logs only errors. */
    static void errorsOnly() {
        enable();
        Logger root = LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        // Without logging, Logback may not be on the class path.
        if (root.isWarnEnabled() && root instanceof ch.qos.logback.classic.Logger logback) {
            logback.setLevel(Level.ERROR);
        }
    }
}
