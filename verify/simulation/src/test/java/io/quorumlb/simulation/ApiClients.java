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
import io.quorumlb.proto.v1.DeleteMemberRequest;
import io.quorumlb.proto.v1.OverrideGuardsRequest;
import io.quorumlb.proto.v1.RemoveNodeRequest;
import io.quorumlb.proto.v1.SetNodeMaintenanceRequest;
import io.quorumlb.proto.v1.WriteOptions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Calls write RPCs through the product's endpoint, and retries them with the same request ID after other writes. */
final class ApiClients {
    /** The clients write for this long before the faults begin, so that the faults meet many objects. */
    private static final Duration BEFORE_FAULTS = Duration.ofSeconds(6);

    private static final Duration CLEAN_UP_PERIOD = Duration.ofMillis(500);
    private static final int RETRY_PERCENT = 50;

    private final World world;
    private final Operators operators;
    private final SeededRandom dice;
    private final Consumer<String> succeeded;
    private final SortedMap<String, ApiEndpoint> endpoints = new TreeMap<>();
    private long calls;
    private boolean running = true;

    /** @param succeeded receives the name of each RPC that was committed or, if it writes no entry, carried out */
    ApiClients(World world, Operators operators, Consumer<String> succeeded) {
        this.world = world;
        this.operators = operators;
        this.dice = new SeededRandom(world.settings.seed()).fork("api clients");
        this.succeeded = succeeded;
    }

    /** Returns clients that draw from all write RPCs. */
    static Clients random(Consumer<String> succeeded) {
        return (world, operators) -> {
            var clients = new ApiClients(world, operators, succeeded);
            clients.write(new WriteRequests(world, clients.dice.fork("requests")));
            world.run(BEFORE_FAULTS);
            return clients::stop;
        };
    }

    private void write(WriteRequests requests) {
        world.scheduler.after(dice.millis(5, 100), () -> {
            if (running) {
                call(requests.next());
                write(requests);
            }
        });
    }

    private void stop() {
        running = false;
        cleanUp();
    }

    /** Reverts what would keep any cluster from converging: maintenance, a node that never starts, unreachable members. */
    private void cleanUp() {
        ClusterState state = world.checks.canon.latest();
        state.nodes()
                .maintenance()
                .keySet()
                .forEach(node -> call(SetNodeMaintenanceRequest.newBuilder()
                        .setNode(node.value())
                        .build()));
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
        world.scheduler.after(CLEAN_UP_PERIOD, this::cleanUp);
    }

    /** Sends the request to a random node under a new request ID. */
    void call(Message drawn) {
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
        ApiEndpoint.Result result = endpoints
                .computeIfAbsent(node.id + "/" + node.life(), _ -> new ApiEndpoint(world, node))
                .call(method, request, attempt.state(), attempt.rejections());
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
                operators.submit(node, write, outcome -> finished(attempt, write, outcome));
            case ApiEndpoint.Transferred(Optional<NodeId> to) -> {
                var _ = node.log().transferLeadership(to).thenAccept(done -> {
                    if (done) {
                        succeeded.accept(method.getName());
                    }
                });
            }
            case ApiEndpoint.Responded(Message response) -> {
                if (first.isPresent()) {
                    world.coverage.count(Measure.API_RETRIES);
                    requireSame(request, first.get(), response);
                }
                if (request.getDescriptorForType().findFieldByName("options") == null) {
                    succeeded.accept(method.getName());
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
            succeeded.accept(WriteRpcs.of(request).getName());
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
