package io.quorumlb.simulation;

/** Additional writers in a world, beside {@link Operators}; they write while the faults last. */
@FunctionalInterface
interface Clients {
    /** No additional writers. */
    Clients NONE = (_, _) -> () -> {};

    /** Starts writing, and returns the action that stops it. May run the world for a while before the faults begin. */
    Runnable start(World world, Operators operators);
}
