package io.quorumlb.node.probe;

import java.io.IOException;

/** A protocol's last steps on a connection. */
interface ProtocolShutdown {
    void run() throws IOException;
}
