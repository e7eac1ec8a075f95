package io.quorumlb.node.gossip;

import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorumlb.consensus.log.GenerationLog;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.wire.EntryCodec;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.record.GossipMessage;
import io.quorumlb.node.wire.GossipCodec;
import io.quorumlb.node.wire.GossipParts;
import io.quorumlb.proto.v1.AuditRecord;
import io.quorumlb.proto.v1.Caller;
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
import io.quorumlb.proto.v1.ListRefusalsRequest;
import io.quorumlb.proto.v1.ListRefusalsResponse;
import io.quorumlb.proto.v1.NodeCounters;
import io.quorumlb.proto.v1.NodeProbes;
import io.quorumlb.proto.v1.NodeTrace;
import io.quorumlb.proto.v1.PeerServiceGrpc;
import io.quorumlb.proto.v1.ProposeRequest;
import io.quorumlb.proto.v1.ProposeResponse;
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
 * What this node answers its peers. Every message names its caller: one of another cluster, not in the node list, or
 * of this node's own name is refused with PERMISSION_DENIED; one that cannot be read with INVALID_ARGUMENT. Both are
 * counted and end the stream.
 */
public final class PeerEndpoint extends PeerServiceGrpc.PeerServiceImplBase {
    /** Largest message that is read, in bytes. */
    public static final int MESSAGE_BYTES_MAX = 4 << 20;

    private static final int GOSSIP_BYTES_MAX = 2 * GossipParts.BYTES_MAX;

    private final Doorkeeper doorkeeper;
    private final BiConsumer<NodeId, GossipMessage> messages;
    private final GenerationLog log;
    private final LeaderCalls leader;
    private final Function<GetCountersRequest, NodeCounters> counters;
    private final PeerTally tally;
    private final Function<TracedPacket, NodeTrace> tracer;
    private final IntFunction<NodeProbes> probes;
    private final Supplier<List<AuditRecord>> refusals;
    private final Supplier<Examination> examiner;
    private final Supplier<GetMembershipResponse> membership;

    /**
     * Makes the endpoint.
     *
     * @param settings who belongs to the cluster at the time
     * @param messages takes each message and its sender; called from many threads, must not block
     * @param log where proposals of peers go
     * @param leader asks the leader for a peer that finds no way to it; goes no further
     * @param counters answers what this node's switch has counted
     * @param tracer says what this node would do with a packet; throws IllegalArgumentException for one that is wrong
     * @param probes answers what this node's own probes have found of the member with the id
     * @param refusals says what calls of clients this node has refused
     * @param examiner says what this node finds wrong around itself; may take a second
     * @param membership says who belongs to the cluster
     * @param tally counts what comes
     */
    public PeerEndpoint(
            Supplier<NodeSettings> settings,
            BiConsumer<NodeId, GossipMessage> messages,
            GenerationLog log,
            LeaderCalls leader,
            Function<GetCountersRequest, NodeCounters> counters,
            Function<TracedPacket, NodeTrace> tracer,
            IntFunction<NodeProbes> probes,
            Supplier<List<AuditRecord>> refusals,
            Supplier<Examination> examiner,
            Supplier<GetMembershipResponse> membership,
            PeerTally tally) {
        this.doorkeeper = new Doorkeeper(settings, tally);
        this.messages = messages;
        this.log = log;
        this.leader = leader;
        this.counters = counters;
        this.tally = tally;
        this.tracer = tracer;
        this.probes = probes;
        this.refusals = refusals;
        this.examiner = examiner;
        this.membership = membership;
    }

    @Override
    public StreamObserver<GossipRequest> gossip(StreamObserver<GossipResponse> response) {
        return new Inbound(response);
    }

    @Override
    public void propose(ProposeRequest request, StreamObserver<ProposeResponse> response) {
        admitted(response, () -> admit(request.getCaller()), () -> {
            Command command = stamped(readable(request.getCaller(), () -> EntryCodec.fromWire(request.getEntry())));
            // The caller's deadline holds for the leader's answer, too.
            Context call = Context.current();
            var _ = log.propose(command)
                    .thenCompose(own -> passedOn(request, own)
                            .map(to -> asked(call, to, command))
                            .orElseGet(() -> CompletableFuture.completedFuture(own)))
                    .thenAccept(outcome -> {
                        response.onNext(ProposeCodec.toWire(outcome));
                        response.onCompleted();
                    });
        });
    }

    /** Authenticates a peer. A replaced host may still query the membership: that is how it learns to stop. */
    private void admit(Caller caller) {
        doorkeeper.admit(caller);
        doorkeeper.rejectReplacedHost(caller, membership);
    }

    /** Works for a caller that passes the door. */
    private static <A> void admitted(StreamObserver<A> response, Runnable door, Runnable work) {
        try {
            door.run();
            // With a handler, an answer to a caller that has given up is dropped instead of thrown back.
            ((ServerCallStreamObserver<A>) response).setOnCancelHandler(() -> {});
            work.run();
        } catch (StatusRuntimeException e) {
            response.onError(e);
        }
    }

    /** Answers a peer at once. */
    private <A> void answer(Caller caller, StreamObserver<A> response, Supplier<A> answer) {
        admitted(response, () -> admit(caller), () -> {
            response.onNext(answer.get());
            response.onCompleted();
        });
    }

    /** Returns what is made of a message; one that cannot be read is counted and refused. */
    private <T> T readable(Caller caller, Supplier<T> reading) {
        try {
            return reading.get();
        } catch (IllegalArgumentException e) {
            throw doorkeeper.malformed(caller, e);
        }
    }

    /** Returns the leader to ask for the caller; who asks for another one is never asked itself. */
    private static Optional<NodeId> passedOn(ProposeRequest request, ProposeOutcome own) {
        return request.getPassOn() && own instanceof ProposeOutcome.NotLeader(Optional<NodeId> known)
                ? known.filter(node -> !node.value().equals(request.getCaller().getNode()))
                : Optional.empty();
    }

    private CompletableFuture<ProposeOutcome> asked(Context call, NodeId to, Command command) {
        Context before = call.attach();
        try {
            return leader.propose().apply(to, command);
        } finally {
            call.detach(before);
        }
    }

    /** Only a leader's proposal is committed: the time of a write is the leader's. */
    private static Command stamped(Command command) {
        return command instanceof Command.Requested write ? write.stamped(System.currentTimeMillis()) : command;
    }

    @Override
    public void getNodeCounters(GetNodeCountersRequest request, StreamObserver<GetNodeCountersResponse> response) {
        answer(
                request.getCaller(),
                response,
                () -> GetNodeCountersResponse.newBuilder()
                        .setCounters(counters.apply(request.getWanted()))
                        .build());
    }

    @Override
    public void trace(TraceRequest request, StreamObserver<TraceResponse> response) {
        answer(
                request.getCaller(),
                response,
                () -> TraceResponse.newBuilder()
                        .setTrace(readable(request.getCaller(), () -> tracer.apply(request.getPacket())))
                        .build());
    }

    @Override
    public void getNodeProbes(GetNodeProbesRequest request, StreamObserver<GetNodeProbesResponse> response) {
        answer(
                request.getCaller(),
                response,
                () -> GetNodeProbesResponse.newBuilder()
                        .setProbes(probes.apply(request.getMemberId()))
                        .build());
    }

    @Override
    public void listRefusals(ListRefusalsRequest request, StreamObserver<ListRefusalsResponse> response) {
        answer(
                request.getCaller(),
                response,
                () -> ListRefusalsResponse.newBuilder()
                        .addAllRecords(refusals.get())
                        .build());
    }

    @Override
    public void examine(ExamineRequest request, StreamObserver<ExamineResponse> response) {
        answer(
                request.getCaller(),
                response,
                () -> ExamineResponse.newBuilder()
                        .setExamination(examiner.get())
                        .build());
    }

    @Override
    public void handOver(HandOverRequest request, StreamObserver<HandOverResponse> response) {
        admitted(response, () -> admit(request.getCaller()), () -> {
            var _ = readable(request.getCaller(), () -> handOver(request)).thenAccept(answer -> {
                if (answer.reached()) {
                    response.onNext(HandOverResponse.newBuilder()
                            .setTrouble(answer.trouble())
                            .build());
                    response.onCompleted();
                } else {
                    response.onError(
                            Status.UNAVAILABLE.withDescription(answer.trouble()).asRuntimeException());
                }
            });
        });
    }

    private CompletableFuture<HandOver> handOver(HandOverRequest request) {
        Optional<NodeId> to = request.getTo().isEmpty() ? Optional.empty() : Optional.of(new NodeId(request.getTo()));
        return request.getLeader().isEmpty()
                ? log.handOver(to)
                        .thenApply(
                                done -> new HandOver(true, done ? "" : "the leader goes on: no other node took over"))
                : leader.handOver().apply(new NodeId(request.getLeader()), to);
    }

    @Override
    public void getMembership(GetMembershipRequest request, StreamObserver<GetMembershipResponse> response) {
        admitted(response, () -> doorkeeper.admitStranger(request.getCaller()), () -> {
            response.onNext(membership.get());
            response.onCompleted();
        });
    }

    private GossipMessage read(GossipRequest message) {
        admit(message.getCaller());
        return readable(message.getCaller(), () -> {
            requireParts(message);
            return GossipCodec.fromWire(message);
        });
    }

    /** What waits for the node's loop is bounded by its number: only a single entry may make a message longer than all send them. */
    private static void requireParts(GossipRequest message) {
        int entries = message.getDeltasList().stream()
                .mapToInt(GossipDelta::getEntriesCount)
                .sum();
        int size = message.getSerializedSize();
        if (entries != 1 && size > GOSSIP_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "%d bytes with %d entries: at most %d bytes in one message expected, the rest in others"
                            .formatted(size, entries, GOSSIP_BYTES_MAX));
        }
    }

    /** One peer's stream of messages. */
    private final class Inbound implements StreamObserver<GossipRequest> {
        private final StreamObserver<GossipResponse> response;
        private boolean refused;

        Inbound(StreamObserver<GossipResponse> response) {
            this.response = response;
        }

        @Override
        public void onNext(GossipRequest message) {
            if (refused) {
                // Was on its way when the stream was ended.
                return;
            }
            try {
                GossipMessage read = read(message);
                if (!read.isEmpty()) {
                    tally.received();
                    messages.accept(new NodeId(message.getCaller().getNode()), read);
                }
            } catch (StatusRuntimeException e) {
                refused = true;
                response.onError(e);
            }
        }

        @Override
        public void onError(Throwable cause) {
            // The peer went away; it opens a new stream when it is back, and its side logs the change.
        }

        @Override
        public void onCompleted() {
            if (!refused) {
                response.onNext(GossipResponse.getDefaultInstance());
                response.onCompleted();
            }
        }
    }
}
