package io.quorumlb.node.peer;

import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.log.ReplicatedLog;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.wire.EntryCodec;
import io.quorumlb.node.core.gossip.state.GossipMessage;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.tls.CertificateInstaller;
import io.quorumlb.node.traffic.TrafficReporter;
import io.quorumlb.node.wire.ConnectionQueryCodec;
import io.quorumlb.node.wire.GossipCodec;
import io.quorumlb.node.wire.GossipParts;
import io.quorumlb.node.wire.SourceNatCodec;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.sourcenat.peer.NatPeers;
import io.quorumlb.ovs.sourcenat.peer.TableFullException;
import io.quorumlb.ovs.sourcenat.query.ConnectionQuery;
import io.quorumlb.proto.v1.AuditRecord;
import io.quorumlb.proto.v1.Caller;
import io.quorumlb.proto.v1.CopyConnectionsRequest;
import io.quorumlb.proto.v1.CopyConnectionsResponse;
import io.quorumlb.proto.v1.Examination;
import io.quorumlb.proto.v1.ExamineRequest;
import io.quorumlb.proto.v1.ExamineResponse;
import io.quorumlb.proto.v1.GetCountersRequest;
import io.quorumlb.proto.v1.GetMembershipRequest;
import io.quorumlb.proto.v1.GetMembershipResponse;
import io.quorumlb.proto.v1.GetNodeCountersRequest;
import io.quorumlb.proto.v1.GetNodeCountersResponse;
import io.quorumlb.proto.v1.GetNodeProbesRequest;
import io.quorumlb.proto.v1.GetNodeProbesResponse;
import io.quorumlb.proto.v1.GossipDelta;
import io.quorumlb.proto.v1.GossipRequest;
import io.quorumlb.proto.v1.GossipResponse;
import io.quorumlb.proto.v1.HandOverRequest;
import io.quorumlb.proto.v1.HandOverResponse;
import io.quorumlb.proto.v1.InstallCertificatesRequest;
import io.quorumlb.proto.v1.InstallCertificatesResponse;
import io.quorumlb.proto.v1.ListConnectionsRequest;
import io.quorumlb.proto.v1.ListConnectionsResponse;
import io.quorumlb.proto.v1.ListRefusalsRequest;
import io.quorumlb.proto.v1.ListRefusalsResponse;
import io.quorumlb.proto.v1.NodeCounters;
import io.quorumlb.proto.v1.NodeProbes;
import io.quorumlb.proto.v1.NodeTrace;
import io.quorumlb.proto.v1.PeerServiceGrpc;
import io.quorumlb.proto.v1.ProbeAddressesRequest;
import io.quorumlb.proto.v1.ProbeAddressesResponse;
import io.quorumlb.proto.v1.ProposeRequest;
import io.quorumlb.proto.v1.ProposeResponse;
import io.quorumlb.proto.v1.QueryConnectionsRequest;
import io.quorumlb.proto.v1.QueryConnectionsResponse;
import io.quorumlb.proto.v1.TraceRequest;
import io.quorumlb.proto.v1.TraceResponse;
import io.quorumlb.proto.v1.TracedPacket;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * The gRPC service that this node offers to its peers. Every message names its caller. A caller from another cluster,
 * outside the node list or with this node's own name gets PERMISSION_DENIED; a malformed message gets INVALID_ARGUMENT.
 * Both are counted and end the stream.
 */
public final class PeerEndpoint extends PeerServiceGrpc.PeerServiceImplBase {
    /** The maximum size of an inbound message, in bytes. */
    public static final int MESSAGE_BYTES_MAX = 4 << 20;

    private static final int GOSSIP_BYTES_MAX = 2 * GossipParts.BYTES_MAX;

    private final PeerAuthenticator authenticator;
    private final BiConsumer<NodeId, GossipMessage> messages;
    private final ReplicatedLog log;
    private final LeaderCalls leader;
    private final Function<GetCountersRequest, NodeCounters> counters;
    private final TrafficReporter traffic;
    private final PeerStatistics statistics;
    private final Function<TracedPacket, NodeTrace> tracer;
    private final IntFunction<NodeProbes> probes;
    private final Supplier<List<AuditRecord>> rejectedCalls;
    private final Supplier<Examination> examiner;
    private final Supplier<GetMembershipResponse> membership;
    private final BiConsumer<ListConnectionsRequest, ServerCallStreamObserver<ListConnectionsResponse>> connections;
    private final SourceNatTable sourceNat;
    private final Function<ProbeAddressesRequest, ProbeAddressesResponse> addresses;
    private final CertificateInstaller certificates;

    /**
     * Creates the service.
     *
     * @param settings supplies the current cluster membership
     * @param messages receives each gossip message and its sender; called from many threads, must not block
     * @param log receives the peers' proposals
     * @param leader relays a request to the leader for a peer that cannot reach it; the leader never relays it further
     * @param counters returns this node's switch counters
     * @param traffic reports this node's traffic
     * @param tracer traces a packet through this node; throws IllegalArgumentException for an invalid packet
     * @param probes returns this node's probe results for a member ID
     * @param rejectedCalls returns the client calls that this node has rejected
     * @param examiner runs this node's doctor checks; may take a second
     * @param membership returns the committed membership
     * @param statistics counts inbound traffic
     * @param connections streams this node's connection table; blocks
     * @param sourceNat stores and finds source NAT connections
     * @param addresses probes addresses on a link; blocks, and throws IllegalArgumentException for a malformed one
     * @param certificates installs this node's renewed certificates
     */
    public PeerEndpoint(
            Supplier<NodeSettings> settings,
            BiConsumer<NodeId, GossipMessage> messages,
            ReplicatedLog log,
            LeaderCalls leader,
            Function<GetCountersRequest, NodeCounters> counters,
            TrafficReporter traffic,
            Function<TracedPacket, NodeTrace> tracer,
            IntFunction<NodeProbes> probes,
            Supplier<List<AuditRecord>> rejectedCalls,
            Supplier<Examination> examiner,
            Supplier<GetMembershipResponse> membership,
            PeerStatistics statistics,
            BiConsumer<ListConnectionsRequest, ServerCallStreamObserver<ListConnectionsResponse>> connections,
            SourceNatTable sourceNat,
            Function<ProbeAddressesRequest, ProbeAddressesResponse> addresses,
            CertificateInstaller certificates) {
        this.authenticator = new PeerAuthenticator(settings, statistics);
        this.messages = messages;
        this.log = log;
        this.leader = leader;
        this.counters = counters;
        this.traffic = traffic;
        this.statistics = statistics;
        this.tracer = tracer;
        this.probes = probes;
        this.rejectedCalls = rejectedCalls;
        this.examiner = examiner;
        this.membership = membership;
        this.connections = connections;
        this.sourceNat = sourceNat;
        this.addresses = addresses;
        this.certificates = certificates;
    }

    /** Returns true for the method whose handler never blocks, so that its calls need no thread of their own. */
    public static boolean neverBlocks(MethodDescriptor<?, ?> method) {
        return method.getFullMethodName()
                .equals(PeerServiceGrpc.getGossipMethod().getFullMethodName());
    }

    @Override
    public StreamObserver<GossipRequest> gossip(StreamObserver<GossipResponse> response) {
        return new Inbound(response);
    }

    @Override
    public void propose(ProposeRequest request, StreamObserver<ProposeResponse> response) {
        runAuthenticated(response, () -> authenticate(request.getCaller()), () -> {
            Command command =
                    stamped(decodeOrReject(request.getCaller(), () -> EntryCodec.fromWire(request.getEntry())));
            // The caller's deadline also applies to the relayed request.
            Context call = Context.current();
            var _ = log.propose(command)
                    .thenCompose(localOutcome -> relayTarget(request, localOutcome)
                            .map(to -> relay(call, to, command))
                            .orElseGet(() -> CompletableFuture.completedFuture(localOutcome)))
                    .thenAccept(outcome -> {
                        response.onNext(statistics.load().addTo(ProposeCodec.toWire(outcome)));
                        response.onCompleted();
                    });
        });
    }

    /** Authenticates a peer. A replaced host may still query the membership, which is how it learns to stop. */
    private void authenticate(Caller caller) {
        authenticator.authenticate(caller);
        authenticator.rejectReplacedHost(caller, membership);
    }

    /** Runs the work if the authentication succeeds. */
    private static <A> void runAuthenticated(StreamObserver<A> response, Runnable authentication, Runnable work) {
        try {
            authentication.run();
            // With a cancel handler, gRPC drops a response to a cancelled call instead of throwing.
            ((ServerCallStreamObserver<A>) response).setOnCancelHandler(() -> {});
            work.run();
        } catch (StatusRuntimeException e) {
            response.onError(e);
        }
    }

    /** Authenticates the peer and responds synchronously. */
    private <A> void respond(Caller caller, StreamObserver<A> response, Supplier<A> result) {
        runAuthenticated(response, () -> authenticate(caller), () -> {
            response.onNext(result.get());
            response.onCompleted();
        });
    }

    /** Decodes a message; a malformed one is counted and rejected. */
    private <T> T decodeOrReject(Caller caller, Supplier<T> decoder) {
        try {
            return decoder.get();
        } catch (IllegalArgumentException e) {
            throw authenticator.malformed(caller, e);
        }
    }

    /** Returns the leader to relay to, if the caller requested that. A request is never relayed back to its caller. */
    private static Optional<NodeId> relayTarget(ProposeRequest request, ProposeOutcome localOutcome) {
        return request.getPassOn() && localOutcome instanceof ProposeOutcome.NotLeader(Optional<NodeId> known)
                ? known.filter(node -> !node.value().equals(request.getCaller().getNode()))
                : Optional.empty();
    }

    private CompletableFuture<ProposeOutcome> relay(Context call, NodeId to, Command command) {
        Context before = call.attach();
        try {
            return leader.propose().apply(to, command);
        } finally {
            call.detach(before);
        }
    }

    /** Sets the time of a write. Only the leader's proposal is committed, so the leader's clock decides. */
    private static Command stamped(Command command) {
        return command instanceof Command.Requested write ? write.withStampMillis(System.currentTimeMillis()) : command;
    }

    @Override
    public void getNodeCounters(GetNodeCountersRequest request, StreamObserver<GetNodeCountersResponse> response) {
        respond(
                request.getCaller(),
                response,
                () -> request.hasTraffic()
                        ? GetNodeCountersResponse.newBuilder()
                                .setTraffic(traffic.report(request.getTraffic()))
                                .build()
                        : GetNodeCountersResponse.newBuilder()
                                .setCounters(counters.apply(request.getWanted()))
                                .build());
    }

    @Override
    public void trace(TraceRequest request, StreamObserver<TraceResponse> response) {
        respond(
                request.getCaller(),
                response,
                () -> TraceResponse.newBuilder()
                        .setTrace(decodeOrReject(request.getCaller(), () -> tracer.apply(request.getPacket())))
                        .build());
    }

    @Override
    public void getNodeProbes(GetNodeProbesRequest request, StreamObserver<GetNodeProbesResponse> response) {
        respond(
                request.getCaller(),
                response,
                () -> GetNodeProbesResponse.newBuilder()
                        .setProbes(probes.apply(request.getMemberId()))
                        .build());
    }

    @Override
    public void listRefusals(ListRefusalsRequest request, StreamObserver<ListRefusalsResponse> response) {
        respond(
                request.getCaller(),
                response,
                () -> ListRefusalsResponse.newBuilder()
                        .addAllRecords(rejectedCalls.get())
                        .build());
    }

    @Override
    public void examine(ExamineRequest request, StreamObserver<ExamineResponse> response) {
        respond(
                request.getCaller(),
                response,
                () -> ExamineResponse.newBuilder()
                        .setExamination(examiner.get())
                        .build());
    }

    @Override
    public void probeAddresses(ProbeAddressesRequest request, StreamObserver<ProbeAddressesResponse> response) {
        respond(
                request.getCaller(),
                response,
                () -> decodeOrReject(request.getCaller(), () -> addresses.apply(request)));
    }

    @Override
    public void installCertificates(
            InstallCertificatesRequest request, StreamObserver<InstallCertificatesResponse> response) {
        respond(
                request.getCaller(),
                response,
                () -> InstallCertificatesResponse.newBuilder()
                        .setCertificates(certificates.install(request.getChainsList()))
                        .build());
    }

    @Override
    public void handOver(HandOverRequest request, StreamObserver<HandOverResponse> response) {
        runAuthenticated(response, () -> authenticate(request.getCaller()), () -> {
            var _ = decodeOrReject(request.getCaller(), () -> handOver(request)).thenAccept(result -> {
                if (result.reached()) {
                    response.onNext(HandOverResponse.newBuilder()
                            .setTrouble(result.error())
                            .build());
                    response.onCompleted();
                } else {
                    response.onError(
                            Status.UNAVAILABLE.withDescription(result.error()).asRuntimeException());
                }
            });
        });
    }

    private CompletableFuture<LeadershipTransferResult> handOver(HandOverRequest request) {
        Optional<NodeId> to = request.getTo().isEmpty() ? Optional.empty() : Optional.of(new NodeId(request.getTo()));
        return request.getLeader().isEmpty()
                ? log.transferLeadership(to)
                        .thenApply(done -> new LeadershipTransferResult(
                                true, done ? "" : "leadership is unchanged: no other node took over"))
                : leader.transferLeadership().apply(new NodeId(request.getLeader()), to);
    }

    @Override
    public void getMembership(GetMembershipRequest request, StreamObserver<GetMembershipResponse> response) {
        runAuthenticated(response, () -> authenticator.authenticateNonMember(request.getCaller()), () -> {
            response.onNext(membership.get());
            response.onCompleted();
        });
    }

    @Override
    public void listConnections(ListConnectionsRequest request, StreamObserver<ListConnectionsResponse> response) {
        runAuthenticated(response, () -> authenticate(request.getCaller()), () -> {
            PeerAccess.beforeEachResponse(() -> authenticate(request.getCaller()));
            connections.accept(request, (ServerCallStreamObserver<ListConnectionsResponse>) response);
        });
    }

    @Override
    public void copyConnections(CopyConnectionsRequest request, StreamObserver<CopyConnectionsResponse> response) {
        respond(request.getCaller(), response, () -> {
            NatPeers.Request decoded = decodeOrReject(request.getCaller(), () -> SourceNatCodec.fromWire(request));
            try {
                return SourceNatCodec.toWire(new NatPeers.Done(sourceNat.receive(decoded)));
            } catch (TableFullException full) {
                return SourceNatCodec.toWire(full.result());
            } catch (DatapathException e) {
                throw Status.FAILED_PRECONDITION.withDescription(e.getMessage()).asRuntimeException();
            }
        });
    }

    @Override
    public void queryConnections(QueryConnectionsRequest request, StreamObserver<QueryConnectionsResponse> response) {
        respond(request.getCaller(), response, () -> {
            ConnectionQuery query = decodeOrReject(request.getCaller(), () -> ConnectionQueryCodec.fromWire(request));
            try {
                CompletableFuture<ConnectionQuery.Result> running = sourceNat.query(query);
                Context.current().addListener(_ -> running.cancel(false), Runnable::run);
                return switch (QueryOutcome.of(running).join()) {
                    case QueryOutcome.Listed(var result) -> ConnectionQueryCodec.toWire(result);
                    case QueryOutcome.Failed(String reason) ->
                        throw Status.FAILED_PRECONDITION.withDescription(reason).asRuntimeException();
                };
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw Status.UNAVAILABLE.withDescription("the node is stopping").asRuntimeException();
            }
        });
    }

    private GossipMessage read(GossipRequest message) {
        authenticate(message.getCaller());
        return decodeOrReject(message.getCaller(), () -> {
            checkSize(message);
            return GossipCodec.fromWire(message);
        });
    }

    /**
     * Limits the size of a message, because the inbox is bounded only by message count. Only a message with a single
     * entry may exceed the size at which senders split.
     */
    private static void checkSize(GossipRequest message) {
        int entries = message.getDeltasList().stream()
                .mapToInt(GossipDelta::getEntriesCount)
                .sum();
        int size = message.getSerializedSize();
        if (entries != 1 && size > GOSSIP_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "%d bytes with %d entries: a message may have at most %d bytes and must be split"
                            .formatted(size, entries, GOSSIP_BYTES_MAX));
        }
    }

    /** One peer's inbound gossip stream. */
    private final class Inbound implements StreamObserver<GossipRequest> {
        private final StreamObserver<GossipResponse> response;
        private boolean rejected;

        Inbound(StreamObserver<GossipResponse> response) {
            this.response = response;
        }

        @Override
        public void onNext(GossipRequest message) {
            if (rejected) {
                // The message was in flight when the stream was closed.
                return;
            }
            try {
                GossipMessage read = read(message);
                if (!read.isEmpty()) {
                    var from = new NodeId(message.getCaller().getNode());
                    statistics.recordReceived(from, message.getReceived());
                    messages.accept(from, read);
                }
            } catch (StatusRuntimeException e) {
                rejected = true;
                response.onError(e);
            }
        }

        @Override
        public void onError(Throwable cause) {
            // The peer disconnected. It logs that on its side and opens a new stream when it returns.
        }

        @Override
        public void onCompleted() {
            if (!rejected) {
                response.onNext(GossipResponse.getDefaultInstance());
                response.onCompleted();
            }
        }
    }
}
