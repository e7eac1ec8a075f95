package io.quorumlb.node.peer;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.sourcenat.NatReplicator;
import io.quorumlb.ovs.sourcenat.peer.ClientCopy;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.sourcenat.peer.NatPeers;
import io.quorumlb.ovs.sourcenat.peer.TableFullException;
import io.quorumlb.ovs.sourcenat.query.ConnectionPage;
import io.quorumlb.ovs.sourcenat.query.ConnectionQuery;
import io.quorumlb.ovs.sourcenat.query.ListedConnection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Source NAT connections in a list. */
public class FakeSourceNatTable implements SourceNatTable {
    static final String NOT_READY = "the switch is not ready";

    private static final int BATCH = 256;

    final List<ClientCopy> clients = new CopyOnWriteArrayList<>();
    final List<NatCopy> stored = new CopyOnWriteArrayList<>();

    /** The connections that queries find. */
    public final List<ListedConnection> listed = new CopyOnWriteArrayList<>();

    /** The number of requests that fail before the table is ready. */
    final AtomicInteger failures = new AtomicInteger();

    final AtomicInteger openTransfers = new AtomicInteger();
    volatile boolean inUse;
    volatile boolean full;
    volatile int readableBatches = Integer.MAX_VALUE;

    /** Runs before each request, and may block. */
    volatile Runnable beforeRequest = () -> {};

    /** Returns connections of both protocols and address families, in which every field varies. */
    static List<NatCopy> copies(int count) {
        return IntStream.range(0, count)
                .mapToObj(index -> {
                    String prefix = index % 2 == 0 ? "192.0.2." : "2001:db8::";
                    int protocol = index % 3 == 0 ? Tuple.UDP : Tuple.TCP;
                    return new NatCopy(
                            new Tuple(
                                    IpAddress.parse(prefix + 1),
                                    IpAddress.parse(prefix + 2),
                                    protocol,
                                    65_535 - index,
                                    80),
                            new Tuple(
                                    IpAddress.parse(prefix + 3),
                                    IpAddress.parse(prefix + 4),
                                    protocol,
                                    8080,
                                    40_000 + index),
                            1 + index,
                            Integer.MIN_VALUE + index,
                            index % 5 == 0,
                            index % 7 == 0,
                            new MacAddress(0xfeff_ffff_0000L + index),
                            index % 4 == 0 ? "" : "lan",
                            1 + index,
                            index % 11 == 0);
                })
                .toList();
    }

    @Override
    public boolean isInUse() {
        return inUse;
    }

    @Override
    public List<NatCopy> receive(NatPeers.Request request) throws DatapathException {
        beforeRequest.run();
        if (failures.getAndDecrement() > 0) {
            throw notReady();
        }
        if (full && !request.copies().isEmpty()) {
            throw new TableFullException(new NatPeers.Done(
                    List.of(), request.copies().stream().map(NatCopy::request).toList()));
        }
        stored.addAll(request.copies());
        clients.addAll(request.clients());
        return stored.stream()
                .filter(copy -> request.wanted().contains(copy.request())
                        || request.wanted().contains(copy.reply()))
                .toList();
    }

    @Override
    public NatReplicator.Transfer transfer() {
        openTransfers.incrementAndGet();
        return new NatReplicator.Transfer() {
            private int batches;

            @Override
            public boolean isDone() {
                return batches * BATCH >= stored.size();
            }

            @Override
            public List<NatCopy> next() throws DatapathException {
                if (batches == readableBatches) {
                    throw notReady();
                }
                return stored.stream()
                        .skip((long) BATCH * batches++)
                        .limit(BATCH)
                        .toList();
            }

            @Override
            public void close() {
                openTransfers.decrementAndGet();
            }
        };
    }

    @Override
    public CompletableFuture<ConnectionQuery.Result> query(ConnectionQuery query) {
        var page = new ConnectionPage(query);
        listed.forEach(page::offer);
        return CompletableFuture.completedFuture(page.result(0));
    }

    private static DatapathException notReady() {
        return new DatapathException(DatapathException.Outcome.UNREACHABLE, NOT_READY);
    }
}
