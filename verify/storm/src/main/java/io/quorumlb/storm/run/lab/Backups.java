package io.quorumlb.storm.run.lab;

import com.google.protobuf.ByteString;
import io.quorumlb.proto.v1.BackupRequest;
import io.quorumlb.proto.v1.BackupResponse;
import io.quorumlb.storm.history.Call;
import io.quorumlb.storm.run.api.ApiClient;
import io.quorumlb.storm.run.api.Cluster;
import io.quorumlb.storm.run.record.Recorder;
import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Optional;
import java.util.zip.GZIPInputStream;

/** Takes backups and checks their digests. The history does not get their content. */
final class Backups {
    private Backups() {}

    /**
     * Fetches a backup from any node.
     *
     * @throws IllegalStateException if it is damaged
     */
    static StepResult take(Cluster cluster) {
        var api = new ApiClient(cluster, Recorder.discarding(), System.nanoTime(), "backup");
        Call call = api.resolve(BackupRequest.getDefaultInstance());
        ByteString content = ByteString.EMPTY;
        while (true) {
            Optional<BackupResponse> page = ApiClient.response(call, BackupResponse.class);
            if (page.isEmpty()) {
                return new StepResult.Skipped(ApiClient.failure(call));
            }
            content = content.concat(page.get().getPart());
            String token = page.get().getNextPageToken();
            if (token.isEmpty()) {
                if (!digest(content).equals(page.get().getDigest())) {
                    throw new IllegalStateException(
                            "the backup from %s does not match its digest".formatted(call.node()));
                }
                return new StepResult.Done();
            }
            call = api.call(
                    call.node(), BackupRequest.newBuilder().setPageToken(token).build());
        }
    }

    private static String digest(ByteString compressed) {
        try (InputStream snapshot = new GZIPInputStream(compressed.newInput())) {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(snapshot.readAllBytes()));
        } catch (IOException | NoSuchAlgorithmException e) {
            throw new IllegalStateException("cannot read the backup: " + e.getMessage(), e);
        }
    }
}
