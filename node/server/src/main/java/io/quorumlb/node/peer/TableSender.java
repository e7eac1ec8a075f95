package io.quorumlb.node.peer;

import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.quorumlb.node.core.install.state.TableState;
import io.quorumlb.node.wire.ConnectionCodec;
import io.quorumlb.node.wire.SourceNatCodec;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.install.ConnectionTable;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.TableMerge;
import io.quorumlb.ovs.sourcenat.NatReplicator;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.proto.v1.ListConnectionsRequest;
import io.quorumlb.proto.v1.ListConnectionsResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Streams this node's connection table and source NAT connections to a peer. It reads the next batch only when the peer has taken the previous one,
 * and leaves the switch at least half of the time. Thread-safe.
 */
public final class TableSender
        implements BiConsumer<ListConnectionsRequest, ServerCallStreamObserver<ListConnectionsResponse>> {
    /** About 50 kB. */
    static final int ENTRIES_PER_MESSAGE = 1000;

    /** Each transfer holds a batch of entries in memory. */
    private static final int TRANSFERS_MAX = 2;

    private static final Duration QUEUE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(5);

    private final Semaphore transfers = new Semaphore(TRANSFERS_MAX, true);
    private final ConnectionTable table;
    private final SourceNatTable sourceNat;
    private final Supplier<TableState> state;
    private final Supplier<List<Integer>> affinityPools;

    /**
     * Creates the sender.
     *
     * @param state supplies the core's current knowledge of the table
     * @param affinityPools supplies the IDs of the pools with client affinity
     */
    public TableSender(
            ConnectionTable table,
            SourceNatTable sourceNat,
            Supplier<TableState> state,
            Supplier<List<Integer>> affinityPools) {
        this.table = table;
        this.sourceNat = sourceNat;
        this.state = state;
        this.affinityPools = affinityPools;
    }

    /** Sends the table on the calling thread. Throws StatusRuntimeException if it cannot. */
    @Override
    public void accept(ListConnectionsRequest request, ServerCallStreamObserver<ListConnectionsResponse> response) {
        try {
            if (!transfers.tryAcquire(QUEUE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                throw Status.RESOURCE_EXHAUSTED
                        .withDescription("%d other transfers are in progress".formatted(TRANSFERS_MAX))
                        .asRuntimeException();
            }
            try {
                TableState before = state.get();
                sendParts(response);
                boolean whole = !sourceNat.isInUse() || (request.getSourceNat() && sendSourceNat(response));
                response.onNext(ListConnectionsResponse.newBuilder()
                        .setComplete(whole && state.get().isCompleteSince(before))
                        .build());
                response.onCompleted();
            } finally {
                transfers.release();
            }
        } catch (DatapathException e) {
            throw Status.UNAVAILABLE.withDescription(e.getMessage()).asRuntimeException();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw Status.UNAVAILABLE.withDescription("the node is stopping").asRuntimeException();
        }
    }

    private void sendParts(ServerCallStreamObserver<ListConnectionsResponse> response)
            throws DatapathException, InterruptedException {
        List<Integer> pools = affinityPools.get();
        int parts = TableMerge.parts(table, pools);
        for (int part = 0; part < parts; part++) {
            long start = System.nanoTime();
            var sendingNanos = new AtomicLong();
            TableMerge.<InterruptedException>stream(table, pools, part, batch -> {
                long received = System.nanoTime();
                send(batch, response);
                sendingNanos.addAndGet(System.nanoTime() - received);
            });
            long readingNanos = System.nanoTime() - start - sendingNanos.get();
            if (part + 1 < parts) {
                TimeUnit.NANOSECONDS.sleep(readingNanos - sendingNanos.get());
            }
        }
    }

    /** Returns false if the table is not ready. When it opens, it sends all its connections to every peer. */
    private boolean sendSourceNat(ServerCallStreamObserver<ListConnectionsResponse> response)
            throws DatapathException, InterruptedException {
        if (!sourceNat.awaitReady(READY_TIMEOUT)) {
            return false;
        }
        try (NatReplicator.Transfer transfer = sourceNat.transfer()) {
            while (!transfer.isDone()) {
                long start = System.nanoTime();
                List<NatCopy> copies = transfer.next();
                long read = System.nanoTime();
                awaitReady(response);
                response.onNext(ListConnectionsResponse.newBuilder()
                        .addAllSourceNatConnections(SourceNatCodec.toWire(copies))
                        .build());
                TimeUnit.NANOSECONDS.sleep((read - start) - (System.nanoTime() - read));
            }
        }
        return true;
    }

    /** An empty batch gets a message too, which shows the peer that the transfer progresses. */
    private static void send(List<ConnectionEntry> entries, ServerCallStreamObserver<ListConnectionsResponse> response)
            throws InterruptedException {
        for (int first = 0; first == 0 || first < entries.size(); first += ENTRIES_PER_MESSAGE) {
            awaitReady(response);
            var message = ListConnectionsResponse.newBuilder();
            entries.subList(first, Math.min(entries.size(), first + ENTRIES_PER_MESSAGE))
                    .forEach(entry -> message.addConnections(ConnectionCodec.toWire(entry)));
            response.onNext(message.build());
        }
    }

    /** Polls, because gRPC runs a call's handlers only after this thread has returned. */
    private static void awaitReady(ServerCallStreamObserver<?> response) throws InterruptedException {
        long deadline = System.nanoTime() + STALL_TIMEOUT.toNanos();
        while (!response.isReady()) {
            if (Context.current().isCancelled() || System.nanoTime() - deadline > 0) {
                throw Status.CANCELLED
                        .withDescription("the receiver has stopped reading")
                        .asRuntimeException();
            }
            Thread.sleep(POLL);
        }
    }
}
