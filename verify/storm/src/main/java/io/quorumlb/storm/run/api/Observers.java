package io.quorumlb.storm.run.api;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.GetClusterStatusRequest;
import io.quorumlb.proto.v1.ListChangesRequest;
import io.quorumlb.proto.v1.ListChangesResponse;
import io.quorumlb.proto.v1.ListServicesRequest;
import io.quorumlb.proto.v1.WatchRequest;
import io.quorumlb.storm.history.Call;
import io.quorumlb.storm.history.WatchOpened;
import io.quorumlb.storm.history.WatchReceived;
import io.quorumlb.storm.run.plan.Dice;
import io.quorumlb.storm.run.plan.Layout;
import io.quorumlb.storm.run.record.Recorder;
import io.quorumlb.storm.run.record.Signal;
import io.quorumlb.storm.run.record.Workers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The clients that record what the nodes report: their status, and the committed changes by both kinds of watch. */
public final class Observers {
    private static final int STREAMS = 2;
    private static final Duration STATUS_INTERVAL = Duration.ofSeconds(1);

    /** {@code ListServices} waits up to a second for other nodes. */
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration LONG_POLL = Duration.ofSeconds(2);

    private final Cluster cluster;
    private final Recorder recorder;
    private final long seed;
    private final List<WatchPosition> positions = new ArrayList<>();

    public Observers(Cluster cluster, Recorder recorder, long seed) {
        this.cluster = cluster;
        this.recorder = recorder;
        this.seed = seed;
    }

    /** Starts all clients. */
    public void start(Workers workers) {
        for (String node : Layout.NODES) {
            WatchPosition position = newPosition();
            workers.start("changes-" + node, stop -> pollChanges(node, position, stop));
            workers.start("status-" + node, stop -> pollStatus(node, stop));
        }
        for (int i = 1; i <= STREAMS; i++) {
            String name = "watcher" + i;
            WatchPosition position = newPosition();
            workers.start(name, stop -> stream(name, position, stop));
        }
    }

    /** Returns true if every watcher has received the configuration revision. With 0: any response. */
    public boolean haveReached(long revision) {
        return positions.stream().allMatch(position -> position.revision() >= revision);
    }

    private WatchPosition newPosition() {
        positions.add(new WatchPosition());
        return positions.getLast();
    }

    private void pollStatus(String node, Signal stop) {
        var api = new ApiClient(cluster, recorder, seed, "status-" + node);
        long start;
        do {
            start = System.nanoTime();
            var _ = api.call(node, GetClusterStatusRequest.getDefaultInstance(), STATUS_TIMEOUT);
            var _ = api.call(node, ListServicesRequest.getDefaultInstance(), STATUS_TIMEOUT);
        } while (!stop.await(STATUS_INTERVAL.minusNanos(System.nanoTime() - start)));
    }

    /** Polls one node. After a failure it asks the next node once, so that watches also resume elsewhere. */
    private void pollChanges(String preferred, WatchPosition position, Signal stop) {
        var api = new ApiClient(cluster, recorder, seed, "changes-" + preferred);
        String node = preferred;
        while (!stop.isRaised()) {
            var request = ListChangesRequest.newBuilder().setWaitMillis((int) LONG_POLL.toMillis());
            position.index().ifPresent(request::setAfterIndex);
            Call call = api.call(node, request.build(), LONG_POLL.plus(STATUS_TIMEOUT));
            Optional<ListChangesResponse> page = ApiClient.response(call, ListChangesResponse.class);
            if (page.isPresent()) {
                position.received(page.get().getIndex(), page.get().getRevision());
                node = preferred;
            } else {
                position.failed(call.code());
                node = Cluster.nodeAfter(node);
                var _ = stop.await(ApiClient.RETRY_PAUSE);
            }
        }
    }

    /** Reads a stream from each node in turn, for a few seconds or until it fails. */
    private void stream(String name, WatchPosition position, Signal stop) {
        var dice = new Dice(seed, name);
        String node = dice.pick(Layout.NODES);
        do {
            var request = WatchRequest.newBuilder();
            position.index().ifPresent(request::setAfterIndex);
            recorder.write(new WatchOpened(recorder.now(), name, node, position.index()));
            ManagedChannel channel = cluster.openChannel(node);
            stop.whenRaisedOrAfter(dice.millis(5_000, 20_000), channel::shutdownNow);
            try {
                ControlServiceGrpc.newBlockingStub(channel)
                        .watch(request.build())
                        .forEachRemaining(response -> {
                            recorder.write(new WatchReceived(recorder.now(), name, response));
                            position.received(response.getIndex(), response.getRevision());
                        });
            } catch (StatusRuntimeException e) {
                position.failed(e.getStatus().getCode().name());
            } finally {
                channel.shutdownNow();
            }
            node = Cluster.nodeAfter(node);
        } while (!stop.await(ApiClient.RETRY_PAUSE));
    }
}
