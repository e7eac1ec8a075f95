package io.quorumlb.node.access;

import java.util.concurrent.TimeUnit;

/** Polls files every two seconds on its own thread. */
final class FileWatch implements AutoCloseable {
    private static final int LOOK_SECONDS = 2;

    private final Thread thread;

    private FileWatch(Thread thread) {
        this.thread = thread;
    }

    /** Creates a poller that is idle until {@link #start}. */
    static FileWatch of(String name, Runnable look) {
        return new FileWatch(Thread.ofVirtual().name(name).unstarted(() -> follow(look)));
    }

    void start() {
        thread.start();
    }

    private static void follow(Runnable look) {
        try {
            while (true) {
                TimeUnit.SECONDS.sleep(LOOK_SECONDS);
                look.run();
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
