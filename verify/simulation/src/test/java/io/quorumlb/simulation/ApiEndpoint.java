package io.quorumlb.simulation;

import com.google.protobuf.Descriptors;
import com.google.protobuf.Message;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.log.ReplicatedLog;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.api.ControlEndpoint;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.peer.PeerLinks;
import io.quorumlb.node.peer.PeerStatistics;
import io.quorumlb.node.peer.SourceNatTable;
import io.quorumlb.node.state.ChangeJournal;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.node.tls.CertificateInstaller;
import io.quorumlb.node.traffic.TrafficReporter;
import io.quorumlb.ovs.sourcenat.NatReplicator;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.sourcenat.peer.NatPeers;
import io.quorumlb.ovs.sourcenat.query.ConnectionQuery;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.Examination;
import io.quorumlb.proto.v1.ListPoolsRequest;
import io.quorumlb.proto.v1.ListPoolsResponse;
import io.quorumlb.proto.v1.NodeTrace;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/**
 * The product's API endpoint for one life of a simulated controller.
 *
 * <p>The endpoint blocks on real time, so a call runs only until it proposes an entry. That entry is returned, and the caller
 * sends it through the simulated log. If the log rejects it, the call is replayed on the same state up to its next proposal.
 */
final class ApiEndpoint {
    private static final String INTERCEPTED = "intercepted by the simulation";

    /** How far a call got. */
    sealed interface Result {}

    /** It proposed an entry. */
    record Proposed(Command.Requested write) implements Result {}

    /** It asked the log to transfer the leadership. */
    record Transferred(Optional<NodeId> to) implements Result {}

    /** It responded without a proposal. */
    record Responded(Message response) implements Result {}

    /** It failed without a proposal. */
    record Rejected(Status status) implements Result {}

    private final World world;
    private final SimNode node;
    private final StateWatch watch;
    private final ChangeJournal journal = new ChangeJournal();
    private final ServerServiceDefinition service;
    private final Deque<Outcome> replayed = new ArrayDeque<>();
    private Optional<Result> result = Optional.empty();

    ApiEndpoint(World world, SimNode node) {
        this.world = world;
        this.node = node;
        // No state can arrive during a call, so this clock ends every wait at once.
        this.watch = new StateWatch(
                node.state(),
                LongStream.iterate(0, time -> time + Duration.ofMinutes(1).toNanos())
                        .iterator()::nextLong);
        var noLinks = new PeerLinks(
                node.state().settings(),
                new TreeMap<>(),
                _ -> InsecureChannelCredentials.create(),
                new PeerStatistics(_ -> {}),
                () -> node.now().nanos());
        this.service = new ControlEndpoint(
                        watch,
                        new InterceptingLog(),
                        noLinks,
                        journal,
                        node.reported(),
                        TrafficReporter.NONE,
                        _ -> NodeTrace.getDefaultInstance(),
                        List::of,
                        Examination::getDefaultInstance,
                        () -> node.now().nanos(),
                        requests -> Optional.of(world.lan.otherHosts(requests)),
                        new QueriedTable(),
                        CertificateInstaller.NONE,
                        event -> node.deliver(node.life(), event),
                        new SplittableRandom(node.now().nanos()))
                .bindService();
    }

    /**
     * Calls the method on a state of the node.
     *
     * @param outcomes the log's outcomes of the call's first proposals
     */
    Result call(
            Descriptors.MethodDescriptor method, Message request, NodeState state, List<? extends Outcome> outcomes) {
        if (!state.log().caughtUp() && state.leader().isPresent()) {
            // Most calls would wait for the node to catch up, which it cannot do here.
            return new Rejected(Status.UNAVAILABLE);
        }
        watch.publish(state);
        replayed.clear();
        replayed.addAll(outcomes);
        result = Optional.empty();
        call(
                Objects.requireNonNull(service.getMethod(method.getService().getFullName() + "/" + method.getName())),
                request);
        return result.orElseThrow();
    }

    private <Q, A> void call(ServerMethodDefinition<Q, A> method, Message request) {
        MethodDescriptor<Q, A> descriptor = method.getMethodDescriptor();
        ServerCall.Listener<Q> listener =
                method.getServerCallHandler().startCall(new Call<>(descriptor), new Metadata());
        listener.onMessage(descriptor.parseRequest(request.toByteString().newInput()));
        listener.onHalfClose();
    }

    /** Lists the pools; empty if the node rejects the call, or would wait. */
    Optional<ListPoolsResponse> listPools() {
        NodeState state = node.state();
        if (state.appliedIndex() > journal.index()) {
            journal.advanced(state.appliedIndex(), state.cluster());
        }
        watch.publish(state);
        result = Optional.empty();

        call(
                Objects.requireNonNull(service.getMethod(
                        ControlServiceGrpc.getListPoolsMethod().getFullMethodName())),
                ListPoolsRequest.getDefaultInstance());

        return result.orElse(null) instanceof Responded(ListPoolsResponse response)
                ? Optional.of(response)
                : Optional.empty();
    }

    private void finish(Result first) {
        result = result.or(() -> Optional.of(first));
    }

    /** The API only queries the table; the copies take the simulated network. */
    private final class QueriedTable implements SourceNatTable {
        @Override
        public boolean isInUse() {
            return node.sourceNat().filter(SimSourceNat::isActive).isPresent();
        }

        @Override
        public List<NatCopy> receive(NatPeers.Request request) {
            throw new IllegalStateException("the API receives no copies");
        }

        @Override
        public NatReplicator.Transfer transfer() {
            throw new IllegalStateException("the API transfers no table");
        }

        @Override
        public CompletableFuture<ConnectionQuery.Result> query(ConnectionQuery query) {
            return node.sourceNat()
                    .map(table -> table.query(query))
                    .orElseGet(() -> CompletableFuture.completedFuture(ConnectionQuery.Result.NONE));
        }
    }

    private final class InterceptingLog implements ReplicatedLog {
        @Override
        public CompletableFuture<ProposeOutcome> propose(Command command) {
            if (!replayed.isEmpty()) {
                return CompletableFuture.completedFuture(new ProposeOutcome.Committed(replayed.remove()));
            }
            finish(new Proposed((Command.Requested) command));
            return CompletableFuture.completedFuture(
                    new ProposeOutcome.Committed(new Outcome.Rejected(Outcome.Cause.INVALID, "log", INTERCEPTED)));
        }

        /** A node that lags cannot wait here, so it gives up. */
        @Override
        public CompletableFuture<Boolean> readBarrier() {
            return CompletableFuture.completedFuture(node.state().appliedIndex() >= world.log.committed());
        }

        @Override
        public CompletableFuture<Boolean> transferLeadership(Optional<NodeId> to) {
            finish(new Transferred(to));
            return CompletableFuture.completedFuture(false);
        }

        @Override
        public void close() {
            // The simulated log belongs to the world.
        }
    }

    private final class Call<Q, A> extends ServerCall<Q, A> {
        private final MethodDescriptor<Q, A> method;

        Call(MethodDescriptor<Q, A> method) {
            this.method = method;
        }

        @Override
        public void request(int messages) {
            // The only request is delivered at once.
        }

        @Override
        public void sendHeaders(Metadata headers) {
            // No client reads them.
        }

        @Override
        public void sendMessage(A message) {
            finish(new Responded((Message) Objects.requireNonNull(message)));
        }

        @Override
        public void close(Status status, Metadata trailers) {
            finish(new Rejected(status));
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<Q, A> getMethodDescriptor() {
            return method;
        }
    }
}
