package io.quorumlb.node.probe;

import java.io.IOException;

/** The steps with which a protocol closes a connection. */
interface ProtocolShutdown {
    void run() throws IOException;
}
