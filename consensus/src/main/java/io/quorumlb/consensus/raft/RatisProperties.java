package io.quorumlb.consensus.raft;

import io.quorumlb.consensus.log.ProposalQueue;
import io.quorumlb.consensus.wire.EntryCodec;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** Builds the Ratis configuration. */
final class RatisProperties {
    private static final SizeInBytes MESSAGE_MAX = SizeInBytes.valueOf(8L << 20);
    private static final SizeInBytes SNAPSHOT_CHUNK = SizeInBytes.valueOf(1L << 20);
    /** Fits the largest entry plus Ratis' framing; the write buffer must be larger. */
    private static final SizeInBytes APPEND_BATCH = SizeInBytes.valueOf(EntryCodec.ENTRY_BYTES_MAX + (512L << 10));

    private static final SizeInBytes WRITE_BUFFER = SizeInBytes.valueOf(4L << 20);
    private static final int PURGE_GAP = 10;
    private static final int SNAPSHOTS_KEPT = 2;
    private static final int PENDING_MAX = 1024;
    /** The factor by which the first election timeout exceeds later ones. */
    private static final int FIRST_ELECTION_FACTOR = 4;

    private static final Duration NEVER = Duration.ofDays(30);

    private RatisProperties() {}

    static RaftProperties of(RaftSettings settings, RaftTuning tuning, Duration readTimeout) {
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(
                properties, List.of(settings.directory().toFile()));
        // A paused process must rejoin when it resumes; by default the server closes itself after a pause of 60 s.
        RaftServerConfigKeys.setCloseThreshold(properties, millis(NEVER));
        elections(properties, settings);
        reads(properties, readTimeout);
        log(properties, tuning);
        snapshots(properties, tuning);
        // All services share one port on the control address.
        GrpcConfigKeys.Server.setHost(properties, settings.host());
        GrpcConfigKeys.Server.setPort(properties, settings.port());
        GrpcConfigKeys.setMessageSizeMax(properties, MESSAGE_MAX);
        return properties;
    }

    private static void elections(RaftProperties properties, RaftSettings settings) {
        TimeDuration min = millis(settings.electionMin());
        TimeDuration max = millis(settings.electionMax());
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, min);
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, max);
        // A starting node almost always has a leader that only needs time to reconnect, and elections are the most
        // expensive part of a start.
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, min.multiply(FIRST_ELECTION_FACTOR));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, max.multiply(FIRST_ELECTION_FACTOR));
        RaftServerConfigKeys.LeaderElection.setPreVote(properties, true);
        // After losing its quorum a leader stays out of elections for this long. The default of 10 s is too long when
        // the returning peers lack its entries. A leader that was paused for longer steps down when it resumes.
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(
                properties, millis(settings.electionMax().multipliedBy(2)));
    }

    private static void reads(RaftProperties properties, Duration timeout) {
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        // A lease uses the JVM's clock, which stops while the host is suspended. A resumed leader would trust its lease
        // although another leader exists.
        RaftServerConfigKeys.Read.setLeaderLeaseEnabled(properties, false);
        RaftServerConfigKeys.Read.setTimeout(properties, millis(timeout));
    }

    private static void log(RaftProperties properties, RaftTuning tuning) {
        SizeInBytes segment = SizeInBytes.valueOf(tuning.segmentBytes());
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, segment);
        RaftServerConfigKeys.Log.setPreallocatedSize(properties, segment);
        RaftServerConfigKeys.Log.setWriteBufferSize(properties, WRITE_BUFFER);
        RaftServerConfigKeys.Log.setCorruptionPolicy(properties, RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION);
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
        // Ratis 3.3 treats a batch as a duplicate of a pending one if only its first index matches, and acknowledges
        // all of it.
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
        RaftServerConfigKeys.Log.setPurgeGap(properties, PURGE_GAP);
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, APPEND_BATCH);
        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(properties, SNAPSHOT_CHUNK);
        // Commits are infrequent, so send each immediately instead of batching for 10 ms.
        RaftServerConfigKeys.Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
        // By default a leader retries a peer that has been down for 30 s only every 5 s, which delays the peer's
        // return.
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(properties, "1ms,10, 200ms,1000000000");
        RaftServerConfigKeys.Write.setElementLimit(properties, PENDING_MAX);
    }

    private static void snapshots(RaftProperties properties, RaftTuning tuning) {
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        // Ratis counts entries, so it must offer a snapshot early enough for full ones. The state machine counts
        // commands.
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(
                properties, Math.max(1, tuning.snapshotEntries() / ProposalQueue.GROUP_COMMANDS_MAX));
        RaftServerConfigKeys.Snapshot.setCreationGap(properties, tuning.snapshotEntries());
        RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, SNAPSHOTS_KEPT);
        // Shutdown must be fast; log replay recovers the rest.
        RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(properties, false);
    }

    private static TimeDuration millis(Duration duration) {
        return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
    }
}
