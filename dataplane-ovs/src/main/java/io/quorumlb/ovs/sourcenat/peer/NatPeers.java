package io.quorumlb.ovs.sourcenat.peer;

import io.quorumlb.ovs.hash.Tuple;
import java.util.List;
import java.util.function.Consumer;

/** The calls to the controllers of the other nodes, which pass them to {@link NatReplicator#receive}. */
@FunctionalInterface
public interface NatPeers {
    /** The number of copies, of wanted tuples and of clients that a request has at most. */
    int REQUEST_SIZE_MAX = 1000;

    /**
     * A request.
     *
     * @param copies the connections to store
     * @param wanted the packets, of either direction, whose connections the caller lacks
     * @param clients the client entries to store
     */
    record Request(List<NatCopy> copies, List<Tuple> wanted, List<ClientCopy> clients) {
        public Request {
            copies = List.copyOf(copies);
            wanted = List.copyOf(wanted);
            clients = List.copyOf(clients);
        }

        /** Creates a request without client entries. */
        public Request(List<NatCopy> copies, List<Tuple> wanted) {
            this(copies, wanted, List.of());
        }

        /** Returns true for the first request of a controller that has restarted, or has been cut off from the receiver. */
        public boolean isEmpty() {
            return copies.isEmpty() && wanted.isEmpty() && clients.isEmpty();
        }
    }

    /** The outcome of a call. */
    sealed interface Result {}

    /**
     * The peer has handled the request.
     *
     * @param found the wanted connections that it has
     * @param rejected the requests of the open connections for which its table has no room
     */
    record Done(List<NatCopy> found, List<Tuple> rejected) implements Result {
        /** Creates the result of a peer that has stored all copies. */
        public Done(List<NatCopy> found) {
            this(found, List.of());
        }
    }

    /** The call has failed, and may have had an effect. */
    record Failed(String reason) implements Result {}

    /** Starts a call without blocking. The consumer gets exactly one result, on any thread, within a few seconds. */
    void send(String peer, Request request, Consumer<Result> result);
}
