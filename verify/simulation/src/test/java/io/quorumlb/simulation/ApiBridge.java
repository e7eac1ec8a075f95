package io.quorumlb.simulation;

import com.google.protobuf.Descriptors;
import com.google.protobuf.Message;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCalls;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.lbctl.InProcessLbctl;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.http.HttpEndpoint;
import io.quorumlb.node.http.HttpLimits;
import io.quorumlb.node.json.HostNames;
import io.quorumlb.node.json.JsonGateway;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** Serves the API of a simulated cluster on a loopback port, so that the real lbctl can drive it. Callers take turns. */
final class ApiBridge implements AutoCloseable {
    private static final Descriptors.ServiceDescriptor SERVICE =
            ApplyRequest.getDescriptor().getFile().findServiceByName("ControlService");

    private final ScriptedCluster cluster;
    private final Runnable beforeCall;
    private final HttpEndpoint server;

    /** The exit status and the output of a command. */
    record Output(int status, String out, String err) {}

    ApiBridge(ScriptedCluster cluster) throws IOException {
        this(cluster, () -> {});
    }

    /** @param beforeCall may advance the simulation, which otherwise stands still while a command waits */
    ApiBridge(ScriptedCluster cluster, Runnable beforeCall) throws IOException {
        this.cluster = cluster;
        this.beforeCall = beforeCall;
        var service = ServerServiceDefinition.builder(ControlServiceGrpc.getServiceDescriptor());
        ControlServiceGrpc.getServiceDescriptor().getMethods().forEach(method -> add(service, method));
        var gateway = new JsonGateway(service.build(), new HostNames(new TreeSet<>(), HostNames.UnknownNames.REJECTED));
        server = HttpEndpoint.start(
                new TreeSet<>(List.of(Ipv4Address.parse("127.0.0.1"))),
                0,
                gateway,
                Optional.empty(),
                HttpLimits.DEFAULT);
    }

    @SuppressWarnings("unchecked") // The endpoint responds with the method's type.
    private <Q, A> void add(ServerServiceDefinition.Builder service, io.grpc.MethodDescriptor<Q, A> method) {
        service.addMethod(method, ServerCalls.asyncUnaryCall((request, responses) -> {
            try {
                responses.onNext((A) call((Message) request));
                responses.onCompleted();
            } catch (StatusRuntimeException e) {
                responses.onError(e);
            }
        }));
    }

    /** Calls the RPC that takes the request, and commits its write. */
    synchronized Message call(Message request) {
        var method = SERVICE.getMethods().stream()
                .filter(one -> one.getInputType().equals(request.getDescriptorForType()))
                .findFirst()
                .orElseThrow();
        beforeCall.run();
        NodeState state = cluster.leader().state();
        ApiEndpoint.Result result =
                new ApiEndpoint(cluster.world, cluster.leader()).call(method, request, state, List.of());
        if (result instanceof ApiEndpoint.Proposed(var write)) {
            var endpoint = new ApiEndpoint(cluster.world, cluster.leader());
            result = endpoint.call(method, request, state, List.of(propose(write)));
        }
        return switch (result) {
            case ApiEndpoint.Responded(Message response) -> response;
            case ApiEndpoint.Rejected(Status status) -> throw status.asRuntimeException();
            default -> throw Status.INTERNAL.withDescription(result.toString()).asRuntimeException();
        };
    }

    /** The simulation's clients own the request cache, so only the precondition of the write's origin applies. */
    private Outcome propose(Command.Requested write) {
        ClusterState latest = cluster.latest();
        return write.origin().expectedRevision().orElse(latest.revision()) == latest.revision()
                ? cluster.propose(write.command())
                : StateMachine.apply(latest, write).outcome();
    }

    /** Runs lbctl with the words of a line. */
    Output lbctl(String line) {
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        int status = InProcessLbctl.run(
                "--endpoints 127.0.0.1:%d --timeout 60s %s"
                        .formatted(server.listening().getFirst().getPort(), line)
                        .split(" ", -1),
                new Console(
                        new PrintStream(out, true, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8),
                        Console.Colour.OFF,
                        new TreeMap<>()));
        synchronized (this) {
            return new Output(status, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
        }
    }

    @Override
    public void close() {
        server.close();
    }
}
