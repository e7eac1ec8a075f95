package io.quorumlb.consensus.raft;

import org.apache.ratis.server.RaftServer;

/**
 * Stops the election timer of a listener, which starts no elections anyway. Its promotion starts a new timer.
 *
 * <p>When Ratis 3.3.1 promotes a listener, it holds the server's lock while it waits for the timer's thread to end
 * ({@code ServerState.updateConfiguration}). If the timer has just fired, that thread waits for the same lock, and the
 * node never responds to its leader again.
 */
final class ListenerTimer {
    private static final String THREAD_SUFFIX = "-FollowerState";

    private ListenerTimer() {}

    /** Stops the timer if the server is a listener. The server must not have received a request yet. */
    static void stop(RaftServer.Division division) {
        if (division.getInfo().isListener()) {
            Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> division.getThreadGroup().equals(thread.getThreadGroup())
                            && thread.getName().endsWith(THREAD_SUFFIX))
                    .forEach(Thread::interrupt);
        }
    }
}
