package io.quorumlb.ovs.sourcenat.log;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Stores the lines of a connection log. One thread calls it, and it may block for any time. */
@FunctionalInterface
public interface LogDestination {
    /** Stores whole lines. After a failure, the next call tries again. */
    void write(ByteBuffer lines) throws IOException;
}
