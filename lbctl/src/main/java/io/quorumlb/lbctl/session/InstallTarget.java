package io.quorumlb.lbctl.session;

import io.quorumlb.proto.v1.WaitForGenerationRequest;

/**
 * The generation or revision of a pool that every node must have installed and verified.
 *
 * @param pool the pool name; empty for a revision with all pools that it affects
 * @param generation the minimum generation; 0 selects by revision
 * @param revision the configuration revision that the generation must reflect; if both are 0, the current generation
 */
public record InstallTarget(String pool, long generation, long revision) {
    /** Returns the target at which a write has taken effect. */
    static InstallTarget ofRevision(String pool, long revision) {
        return new InstallTarget(pool, 0, revision);
    }

    /** Returns a request that waits for the target for at most the given time. */
    WaitForGenerationRequest toRequest(int millis) {
        return WaitForGenerationRequest.newBuilder()
                .setPool(pool)
                .setGeneration(generation)
                .setRevision(revision)
                .setTimeoutMillis(millis)
                .build();
    }

    /** Returns a noun phrase for messages. */
    String describe() {
        if (pool.isEmpty()) {
            return "revision " + revision;
        }
        if (generation > 0) {
            return "generation %d of pool %s".formatted(generation, pool);
        }
        return revision > 0
                ? "revision %d of pool %s".formatted(revision, pool)
                : "the current generation of pool %s".formatted(pool);
    }
}
