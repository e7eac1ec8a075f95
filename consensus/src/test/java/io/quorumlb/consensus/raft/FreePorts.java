package io.quorumlb.consensus.raft;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Allocates loopback ports for servers that start later or restart. The ports are outside the kernel's ephemeral range,
 * so no outgoing connection takes them, and each is handed out once per process. They end below the fixed ports of the
 * dev clusters that the tests of other modules start at the same time.
 */
public final class FreePorts {
    private static final int FIRST = 10_000;
    private static final int EACH_PROCESS = 100;
    private static final int PROCESSES = 59;

    private static final AtomicInteger NEXT =
            new AtomicInteger((int) (ProcessHandle.current().pid() % PROCESSES) * EACH_PROCESS);

    private FreePorts() {}

    /** Returns a port that nobody listens at. */
    public static int next() {
        while (true) {
            int port = FIRST + Math.floorMod(NEXT.getAndIncrement(), PROCESSES * EACH_PROCESS);
            try (var socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return socket.getLocalPort();
            } catch (IOException _) {
                // Somebody has it.
            }
        }
    }
}
