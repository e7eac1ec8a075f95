package io.quorumlb.node.access;

import java.util.concurrent.TimeUnit;

/** Looks at files every two seconds, on a thread of its own. */
final class FileWatch implements AutoCloseable {
    private static final int LOOK_SECONDS = 2;

    private final Thread thread;

    private FileWatch(Thread thread) {
        this.thread = thread;
    }

    /** Prepares to look; nothing is looked at before {@link #start}. */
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
