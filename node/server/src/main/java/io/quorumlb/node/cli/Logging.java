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
        if (LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME) instanceof ch.qos.logback.classic.Logger root) {
            root.setLevel(Level.ERROR);
        }
    }
}
