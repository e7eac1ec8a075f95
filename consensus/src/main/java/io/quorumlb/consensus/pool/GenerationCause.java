package io.quorumlb.consensus.pool;

/** The machine-readable cause of a generation. */
public enum GenerationCause {
    /** Unspecified: an older version wrote the entry. */
    UNKNOWN,
    /** The configuration changed. */
    CONFIGURATION,
    /** Member health changed. */
    HEALTH,
    /** Both the configuration and member health changed. */
    MIXED,
    /** Too little weight is healthy, so all enabled members receive traffic. */
    PANIC,
    /** An operator overrode a guard. */
    OVERRIDE,
    /** Only the {@link LoadWeights} changed. */
    LOAD
}
