package io.quorumlb.consensus.wire;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.maglev.Digest;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** The digest of the replicated state. It is equal on all nodes that have applied the same log index. */
public final class StateDigest {
    private StateDigest() {}

    /**
     * Returns the SHA-256 of the state's snapshot encoding, which covers all objects, IDs, generations and recent
     * writes.
     */
    public static Digest of(ClusterState state) {
        return of(SnapshotCodec.toWire(state).toByteArray());
    }

    /** Returns the SHA-256 of an already serialized snapshot or message. */
    public static Digest of(byte[] bytes) {
        try {
            byte[] sum = MessageDigest.getInstance("SHA-256").digest(bytes);
            return new Digest(HexFormat.of().formatHex(sum));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}
