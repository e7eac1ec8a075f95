package io.quorumlb.simulation;

import com.google.protobuf.Descriptors;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.state.ReportedRevision;
import io.quorumlb.proto.v1.AddNodeRequest;
import io.quorumlb.proto.v1.DeleteMemberRequest;
import io.quorumlb.proto.v1.OverrideGuardsRequest;
import io.quorumlb.proto.v1.RemoveNodeRequest;
import io.quorumlb.proto.v1.ResetClientConnectionsRequest;
import io.quorumlb.proto.v1.WriteOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Calls RPCs through the product's endpoint, and retries them with the same request ID after other writes. */
final class ApiClients {

    private static final int RETRY_PERCENT = 50;

    private final World world;
    private final long setUpRevision;
    private final SeededRandom dice;
    private final Map<ReportedRevision, Long> listed = new HashMap<>();
    private final SortedMap<String, ApiEndpoint> endpoints = new TreeMap<>();
    private long calls;
    private boolean running = true;

    /** The world counts the name of each RPC that was committed or, if it writes no entry, carried out. */
    ApiClients(World world) {
        this.world = world;
        this.dice = new SeededRandom(world.settings.seed()).fork("api clients");
        this.setUpRevision = world.latest().revision();
    }

    /** Calls random write RPCs, 20 per second. */
    void burst(RunningStep step, int count) {
        if (count > 0 && running) {
            call(new WriteRequests(world, step.dice, setUpRevision).next());
            step.after(step.dice.millis(5, 100), () -> burst(step, count - 1));
        }
    }

    /** Checks {@link Invariant#READS_NEVER_GO_BACK} at a node. */
    void read(SimNode node) {
        endpoint(node).listPools().ifPresent(response -> {
            world.coverage.count(Measure.API_READS);
            long revision = response.getRevision();
            long highest = listed.merge(node.reported(), revision, Math::max);
            List<String> names = response.getPoolsList().stream()
                    .map(pool -> pool.getName())
                    .sorted()
                    .toList();
            if (revision < highest
                    || !names.equals(world.checks.canon.since(revision).getFirst().model().pools().values().stream()
                            .map(Pool::name)
                            .sorted()
                            .toList())) {
                throw new InvariantViolation(
                        Invariant.READS_NEVER_GO_BACK,
                        "%s lists %s at revision %d, and has listed revision %d"
                                .formatted(node, names, revision, highest));
            }
        });
    }

    private ApiEndpoint endpoint(SimNode node) {
        return endpoints.computeIfAbsent(node.id + "/" + node.life(), _ -> new ApiEndpoint(world, node));
    }

    /** Reverts what would keep any cluster from converging: maintenance, a node that never starts, unreachable members. */
    void cleanUp() {
        running = false;
        ClusterState state = world.latest();
        state.nodes().maintenance().keySet().stream()
                .filter(_ -> !world.changesMembership)
                .forEach(node -> world.leader()
                        .ifPresent(leader -> world.operators.write(leader, Operators.endMaintenance(node), _ -> {})));
        if (state.nodes().members().containsKey(new NodeId(WriteRequests.SPARE_NODE))) {
            call(RemoveNodeRequest.newBuilder().setId(WriteRequests.SPARE_NODE).build());
        }
        for (Pool pool : state.model().pools().values()) {
            for (Member member : state.model().presentMembersOf(pool.id())) {
                boolean attached = state.model()
                        .segments()
                        .find(member.segmentId())
                        .filter(segment -> world.topology.segments().contains(segment.name()))
                        .isPresent();
                if (!attached) {
                    call(OverrideGuardsRequest.newBuilder().setPool(pool.name()).build());
                    call(DeleteMemberRequest.newBuilder()
                            .setPool(pool.name())
                            .setMember(member.name())
                            .build());
                }
            }
        }
    }

    void call(RunningStep step, String rpc) {
        call(new WriteRequests(world, step.dice, setUpRevision).of(rpc).build());
    }

    /** Sends the request to a random node under a new request ID. */
    void call(Message drawn) {
        if (drawn instanceof AddNodeRequest && world.changesMembership) {
            // It would get the addresses of the removed node, which joins again.
            return;
        }
        Descriptors.FieldDescriptor options = drawn.getDescriptorForType().findFieldByName("options");
        calls++;
        Message request = options == null
                ? drawn
                : drawn.toBuilder()
                        .setField(
                                options,
                                WriteOptions.newBuilder()
                                        .setRequestId("api" + calls)
                                        .build())
                        .build();
        send(request, Optional.empty());
    }

    /** @param first the result that the client already has for this request ID */
    private void send(Message request, Optional<Outcome.Done> first) {
        SimNode node = dice.pick(world.nodes());
        if (node.acting()) {
            proceed(new Attempt(request, first, node, node.state(), List.of()));
        }
    }

    /** One call at one node, with the log's rejections of its proposals so far. */
    private record Attempt(
            Message request,
            Optional<Outcome.Done> first,
            SimNode node,
            NodeState state,
            List<Outcome.Rejected> rejections) {
        Attempt after(Outcome.Rejected rejection) {
            return new Attempt(
                    request,
                    first,
                    node,
                    state,
                    Stream.concat(rejections.stream(), Stream.of(rejection)).toList());
        }
    }

    private void proceed(Attempt attempt) {
        Message request = attempt.request();
        Optional<Outcome.Done> first = attempt.first();
        SimNode node = attempt.node();
        Descriptors.MethodDescriptor method = WriteRpcs.of(request);
        if (request instanceof ResetClientConnectionsRequest reset
                && reset.getFilter().getPool().equals(SimTopology.POOL)) {
            world.timeline.mark(Condition.OfCluster.RESET);
        }
        ApiEndpoint.Result result = endpoint(node).call(method, request, attempt.state(), attempt.rejections());
        world.note(
                node,
                () -> "API %s%s: %s"
                        .formatted(
                                first.isPresent() ? "retry of " : "",
                                text(request),
                                result instanceof ApiEndpoint.Rejected(Status status)
                                        ? status
                                        : result.getClass().getSimpleName()));
        switch (result) {
            case ApiEndpoint.Proposed(Command.Requested write) ->
                world.operators.submit(node, write, outcome -> finished(attempt, write, outcome));
            case ApiEndpoint.Transferred(Optional<NodeId> to) -> {
                var _ = node.log().transferLeadership(to).thenAccept(done -> {
                    if (done) {
                        world.count(method.getName());
                    }
                });
            }
            case ApiEndpoint.Responded(Message response) -> {
                if (first.isPresent()) {
                    world.coverage.count(Measure.API_RETRIES);
                    requireSame(request, first.get(), response);
                }
                if (request.getDescriptorForType().findFieldByName("options") == null) {
                    world.count(method.getName());
                }
            }
            case ApiEndpoint.Rejected(Status status) -> {
                if (status.getCode() == Status.Code.INTERNAL) {
                    throw new InvariantViolation(
                            Invariant.CORE_NEVER_THROWS,
                            "%s fails on %s with an internal error".formatted(text(request), node.id));
                }
                if (first.isPresent() && status.getCode() != Status.Code.UNAVAILABLE) {
                    throw differs(request, first.get(), status);
                }
            }
        }
    }

    private void finished(Attempt attempt, Command.Requested write, ProposeOutcome outcome) {
        Message request = attempt.request();
        Optional<Outcome.Done> first = attempt.first();
        world.note(() -> "API result of %s: %s".formatted(text(request), outcome));
        if (!(outcome instanceof ProposeOutcome.Committed(Outcome result))) {
            if (running && first.isEmpty() && outcome instanceof ProposeOutcome.Unknown) {
                retry(request, first);
            }
        } else if (result instanceof Outcome.Rejected refused && !awaitsNewerState(write, refused)) {
            proceed(attempt.after(refused));
        } else if (first.isPresent()) {
            world.coverage.count(Measure.API_RETRIES);
            if (!result.equals(first.get())) {
                throw differs(request, first.get(), result);
            }
        } else if (result instanceof Outcome.Done done) {
            world.coverage.count(Measure.API_WRITES);
            world.count(WriteRpcs.of(request).getName());
            if (dice.percent(RETRY_PERCENT)) {
                // Below that level an entry is identified by its command, which a retry may no longer yield.
                retry(request, Optional.of(done));
            }
        }
    }

    /** The endpoint would wait in real time and plan again; a lookup of a request ID expects an impossible revision. */
    private static boolean awaitsNewerState(Command.Requested write, Outcome.Rejected refused) {
        return refused.cause() == Outcome.Cause.CHANGED
                && write.origin().expectedRevision().orElse(0) != Long.MAX_VALUE;
    }

    private void retry(Message request, Optional<Outcome.Done> first) {
        world.scheduler.after(dice.millis(1, 4_000), () -> send(request, first));
    }

    private static void requireSame(Message request, Outcome.Done first, Message response) {
        Descriptors.FieldDescriptor id = response.getDescriptorForType().findFieldByName("id");
        Object revision = response.getField(response.getDescriptorForType().findFieldByName("revision"));
        // A creation that also switches its pool's mode is a batch. Its ID is in the stored response, not the outcome.
        if (!revision.equals(first.revision())
                || (id != null && first.id() != 0 && !response.getField(id).equals(first.id()))) {
            throw differs(request, first, text(response));
        }
    }

    private static InvariantViolation differs(Message request, Outcome.Done first, Object now) {
        return new InvariantViolation(
                Invariant.WRITE_APPLIED_ONCE,
                "%s first returned %s, its retry %s".formatted(text(request), first, now));
    }

    private static String text(Message message) {
        return "%s{%s}"
                .formatted(
                        message.getDescriptorForType().getName(),
                        com.google.protobuf.TextFormat.printer()
                                .emittingSingleLine(true)
                                .printToString(message));
    }
}
