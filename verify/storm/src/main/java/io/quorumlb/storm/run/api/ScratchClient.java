package io.quorumlb.storm.run.api;

import com.google.protobuf.Message;
import io.quorumlb.proto.v1.WriteOptions;
import io.quorumlb.storm.history.Call;
import io.quorumlb.storm.run.plan.Dice;
import io.quorumlb.storm.run.record.Signal;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * A client that writes to the scratch objects and reads them back from other nodes. Besides the failures that faults
 * cause, it provokes unknown outcomes with very short timeouts, and repeats acknowledged writes as if their responses
 * had been lost. Not thread-safe.
 */
final class ScratchClient {
    private static final int ATTEMPTS_MAX = 6;

    /** A repeated write follows this many others, which have changed the state in between. */
    private static final int REPEAT_DISTANCE = 2;

    private final ApiClient api;
    private final ScratchWrites writes;
    private final Dice dice;
    private final Queue<Message> toRepeat = new ArrayDeque<>();
    private long revision;

    ScratchClient(ApiClient api, ScratchWrites writes, Dice dice) {
        this.api = api;
        this.writes = writes;
        this.dice = dice;
    }

    /** Sends any write. */
    void writeAnything(Signal stop) {
        write(writes.next(), stop);
    }

    /** Sends a write that changes no slot table. */
    void writeLabels(Signal stop) {
        write(writes.nextLabels(), stop);
    }

    private void write(Message request, Signal stop) {
        WriteOptions.Builder options = WriteOptions.newBuilder();
        if (revision > 0 && dice.percent(15)) {
            read(api.randomNode());
            options.setExpectedRevision(revision);
        }
        Call call = send(api.identify(request, options), stop);
        if (call.response().isEmpty()) {
            return;
        }
        revision = Math.max(revision, Reads.revision(call));
        writes.acknowledged(call, Reads.revision(call));
        if (dice.percent(40)) {
            read(Cluster.nodeAfter(call.node()));
        }
        if (dice.percent(20)) {
            toRepeat.add(call.request());
        }
        if (toRepeat.size() > REPEAT_DISTANCE || (!toRepeat.isEmpty() && dice.percent(30))) {
            var _ = api.call(api.randomNode(), toRepeat.remove());
        }
    }

    /** Retries with the same request ID. Some writes are abandoned, so that their outcome stays unknown. */
    private Call send(Message request, Signal stop) {
        Duration timeout = dice.percent(15) ? dice.millis(5, 40) : ApiClient.TIMEOUT;
        Call call = api.call(api.randomNode(), request, timeout);
        int attempts = dice.percent(20) ? 1 : ATTEMPTS_MAX;
        for (int attempt = 1; attempt < attempts && ApiClient.isRetryable(call) && !stop.isRaised(); attempt++) {
            // The first retry is immediate, so that it can overtake the attempt before it.
            Signal.pause(attempt == 1 ? Duration.ZERO : ApiClient.RETRY_PAUSE);
            call = api.call(Cluster.nodeAfter(call.node()), request);
        }
        return call;
    }

    private void read(String node) {
        revision = Math.max(revision, Reads.revision(api.call(node, Reads.draw(dice), Duration.ofSeconds(3))));
    }
}
