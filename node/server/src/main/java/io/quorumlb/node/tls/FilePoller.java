package io.quorumlb.node.tls;

import java.util.concurrent.TimeUnit;

/** Polls files every two seconds on its own thread. */
public final class FilePoller implements AutoCloseable {
    private static final int POLL_SECONDS = 2;

    private final Thread thread;

    private FilePoller(Thread thread) {
        this.thread = thread;
    }

    /** Creates a poller that is idle until {@link #start}. */
    public static FilePoller of(String name, Runnable poll) {
        return new FilePoller(Thread.ofPlatform().daemon().name(name).unstarted(() -> pollForever(poll)));
    }

    public void start() {
        thread.start();
    }

    private static void pollForever(Runnable poll) {
        try {
            while (true) {
                TimeUnit.SECONDS.sleep(POLL_SECONDS);
                poll.run();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
