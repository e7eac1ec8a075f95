package io.quorumlb.node.peer;

import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.sourcenat.NatReplicator;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.sourcenat.peer.NatPeers;
import io.quorumlb.ovs.sourcenat.query.ConnectionQuery;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** This node's source NAT connections, as its peers read and write them. Thread-safe. */
public interface SourceNatTable {
    /** The table of a switch that never has a source NAT connection. */
    SourceNatTable NONE = new SourceNatTable() {
        @Override
        public boolean isInUse() {
            return false;
        }

        @Override
        public List<NatCopy> receive(NatPeers.Request request) {
            return List.of();
        }

        @Override
        public NatReplicator.Transfer transfer() {
            throw new IllegalStateException("source NAT is not in use");
        }
    };

    /** Returns true if a listener uses source NAT. The other methods may still fail because the switch is not ready. */
    boolean isInUse();

    /** See {@link NatReplicator#receive}. */
    List<NatCopy> receive(NatPeers.Request request) throws DatapathException;

    /** See {@link NatReplicator#transfer}. */
    NatReplicator.Transfer transfer() throws DatapathException;

    /** See {@link NatReplicator#query}. The default is for a table without connections. */
    default CompletableFuture<ConnectionQuery.Result> query(ConnectionQuery query) throws InterruptedException {
        return CompletableFuture.completedFuture(ConnectionQuery.Result.NONE);
    }

    /** Returns true as soon as the table accepts requests, and false after the limit. It opens just after its flows. */
    default boolean awaitReady(Duration limit) throws InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        while (true) {
            try {
                var _ = receive(new NatPeers.Request(List.of(), List.of()));
                return true;
            } catch (DatapathException _) {
                if (System.nanoTime() - deadline >= 0) {
                    return false;
                }
                Thread.sleep(Duration.ofMillis(10));
            }
        }
    }

    /** Returns the table of a replicator. */
    static SourceNatTable of(NatReplicator replicator, BooleanSupplier inUse) {
        return new SourceNatTable() {
            @Override
            public boolean isInUse() {
                return inUse.getAsBoolean();
            }

            @Override
            public List<NatCopy> receive(NatPeers.Request request) throws DatapathException {
                return replicator.receive(request);
            }

            @Override
            public NatReplicator.Transfer transfer() throws DatapathException {
                return replicator.transfer();
            }

            @Override
            public CompletableFuture<ConnectionQuery.Result> query(ConnectionQuery query) throws InterruptedException {
                return isInUse() ? replicator.query(query) : SourceNatTable.super.query(query);
            }
        };
    }
}
