package io.quorumlb.node.backup;

import com.google.protobuf.ByteString;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Role;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.consensus.wire.SnapshotSecrets;
import io.quorumlb.consensus.wire.StateDigest;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.proto.v1.BackupResponse;
import io.quorumlb.proto.v1.BackupSecrets;
import io.quorumlb.proto.v1.ClusterSnapshot;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.service.MonitorSecrets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.zip.GZIPOutputStream;

/**
 * Serves the committed state in pages that fit into a response. All pages come from one snapshot, which is taken for
 * the first page and cached until it has been unused for a minute.
 */
public final class BackupPager {
    /** gRPC clients accept 4 MiB by default. */
    private static final int PART_BYTES = 2 << 20;

    /** The most cached snapshots. A client whose snapshot was evicted starts over. */
    private static final int CACHED_MAX = 2;

    private static final Duration EXPIRY = Duration.ofMinutes(1);

    private final LongSupplier nanoTime;
    private final int partBytes;
    private final Deque<Serialized> cache = new ArrayDeque<>();
    private final SecureRandom random = new SecureRandom();
    private long number;

    /** A serialised snapshot. */
    private static final class Serialized {
        private final long number;
        private final Role role;
        private final BackupResponse head;
        private final ByteString content;
        private long lastUsedNanos;

        Serialized(long number, Role role, BackupResponse head, ByteString content, long lastUsedNanos) {
            this.number = number;
            this.role = role;
            this.head = head;
            this.content = content;
            this.lastUsedNanos = lastUsedNanos;
        }
    }

    /**
     * Creates an empty pager.
     *
     * @param nanoTime a monotonic clock, in nanoseconds
     */
    public BackupPager(LongSupplier nanoTime) {
        this(nanoTime, PART_BYTES);
    }

    BackupPager(LongSupplier nanoTime, int partBytes) {
        this.nanoTime = nanoTime;
        this.partBytes = partBytes;
    }

    /**
     * Returns the first page of the state.
     *
     * @param role the caller's role. Only an admin gets what would let it pose as a node: the secrets of webhooks and the
     *     tag of the connection table
     * @param caveat a warning for the operator; empty if the state is known to be current
     */
    public BackupResponse first(NodeState state, BackupSecrets secrets, Role role, String caveat) {
        ClusterState cluster = state.cluster();
        ClusterSnapshot complete = SnapshotCodec.toWire(cluster);
        boolean omit = secrets == BackupSecrets.BACKUP_SECRETS_OMIT;
        boolean masks = omit || role != Role.ADMIN;
        UnaryOperator<HealthMonitor> mask = omit ? MonitorSecrets::omitted : UnaryOperator.identity();
        ClusterSnapshot sent = masks ? SnapshotSecrets.masked(complete, mask) : complete;
        if (role != Role.ADMIN && sent.getConnectionTag() != 0) {
            // Any tag serves a restored cluster, as long as all its nodes have the same.
            sent = sent.toBuilder().setConnectionTag(random.nextLong() | 1).build();
        }
        byte[] snapshot = sent.toByteArray();
        BackupResponse head = BackupResponse.newBuilder()
                .setAnsweredBy(state.settings().self().value())
                .setClusterId(state.settings().clusterId())
                .setIndex(state.appliedIndex())
                .setRevision(cluster.revision())
                .setFeatureLevel(cluster.featureLevel())
                .setDigest(StateDigest.of(snapshot).hex())
                .setCaveat(caveat)
                .addAllOmittedSecrets(masks ? SnapshotSecrets.names(sent) : List.of())
                .build();
        ByteString content = compressed(snapshot);
        synchronized (this) {
            number++;
            var next = new Serialized(number, role, head, content, nanoTime.getAsLong());
            if (content.size() > partBytes) {
                evictExpired();
                cache.addLast(next);
                if (cache.size() > CACHED_MAX) {
                    cache.removeFirst();
                }
            }
            return part(next, 0);
        }
    }

    /**
     * Returns the next page.
     *
     * @param token the page token of the previous response
     * @param role the caller's role. Tokens can be guessed, so they are valid only for the role of the first request
     * @return empty if the token is unknown or has expired
     */
    public synchronized Optional<BackupResponse> next(String token, Role role) {
        evictExpired();
        if (!token.matches("\\d{1,18}-\\d{1,9}")) {
            return Optional.empty();
        }
        long requested = Long.parseLong(token.substring(0, token.indexOf('-')));
        int at = Integer.parseInt(token.substring(token.indexOf('-') + 1));
        return cache.stream()
                .filter(cached -> cached.number == requested && cached.role == role && at < cached.content.size())
                .findFirst()
                .map(cached -> {
                    cached.lastUsedNanos = nanoTime.getAsLong();
                    return part(cached, at);
                });
    }

    private void evictExpired() {
        long now = nanoTime.getAsLong();
        cache.removeIf(cached -> now - cached.lastUsedNanos > EXPIRY.toNanos());
    }

    private BackupResponse part(Serialized of, int from) {
        int to = Math.min(of.content.size(), from + partBytes);
        return of.head.toBuilder()
                .setPart(of.content.substring(from, to))
                .setNextPageToken(to == of.content.size() ? "" : "%d-%d".formatted(of.number, to))
                .build();
    }

    private static ByteString compressed(byte[] snapshot) {
        ByteString.Output compressed = ByteString.newOutput();
        try (var out = new GZIPOutputStream(compressed)) {
            out.write(snapshot);
        } catch (IOException e) {
            throw new UncheckedIOException("writing to memory cannot fail", e);
        }
        return compressed.toByteString();
    }
}
