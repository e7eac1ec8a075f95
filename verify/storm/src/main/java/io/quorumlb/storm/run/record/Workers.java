package io.quorumlb.storm.run.record;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A group of threads that stop together. Only its creator may start and close them. */
public final class Workers implements AutoCloseable {
    private final Consumer<RuntimeException> onFailure;
    private final Signal closing = new Signal();
    private final List<Thread> threads = new ArrayList<>();

    /** Creates an empty group that passes on the exceptions of its threads. */
    public Workers(Consumer<RuntimeException> onFailure) {
        this.onFailure = onFailure;
    }

    /** Starts a thread. The work gets the signal that tells it to return. */
    public void start(String name, Consumer<Signal> work) {
        threads.add(Thread.ofPlatform().name(name).daemon().start(() -> {
            try {
                work.accept(closing);
            } catch (RuntimeException e) {
                onFailure.accept(e);
            }
        }));
    }

    /** Raises the signal and waits for all threads. */
    @Override
    public void close() {
        closing.raise();
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while the storm's threads were ending", e);
        }
    }
}
