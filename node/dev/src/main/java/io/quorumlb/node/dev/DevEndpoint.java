package io.quorumlb.node.dev;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.proto.v1.DevServiceGrpc;
import io.quorumlb.proto.v1.FailRequest;
import io.quorumlb.proto.v1.FailResponse;
import io.quorumlb.proto.v1.FaultKind;
import io.quorumlb.proto.v1.HealRequest;
import io.quorumlb.proto.v1.HealResponse;
import io.quorumlb.proto.v1.ListFaultsRequest;
import io.quorumlb.proto.v1.ListFaultsResponse;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The gRPC service that injects and heals faults in a dev cluster. */
final class DevEndpoint extends DevServiceGrpc.DevServiceImplBase {
    private static final String LEADER = "leader";

    private final NodeId self;
    private final DevCluster cluster;

    /** Creates the endpoint of one node. */
    DevEndpoint(NodeId self, DevCluster cluster) {
        this.self = self;
        this.cluster = cluster;
    }

    @Override
    public void fail(FailRequest request, StreamObserver<FailResponse> response) {
        respond(response, () -> {
            Fault fault = resolve(request.getFault());
            requireSurvivor(fault);
            cluster.fail(fault, self);
            var done = FailResponse.newBuilder().setFault(toWire(fault));
            cluster.responsive()
                    .forEach(node ->
                            done.addEndpoints("127.0.0.1:" + node.ports().json(node.number())));
            return done.build();
        });
    }

    @Override
    public void heal(HealRequest request, StreamObserver<HealResponse> response) {
        respond(response, () -> {
            String name = request.getName().equals(LEADER) ? leader() : request.getName();
            Optional<Fault.Kind> kind = kind(request.getKind());
            List<Fault> all = cluster.faults();
            List<Fault> healed = all.stream()
                    .filter(fault -> kind.isEmpty() || fault.kind() == kind.get())
                    .filter(fault -> name.isEmpty() || fault.name().equals(name))
                    .toList();
            if (healed.isEmpty() && !name.isEmpty()) {
                throw error(Status.Code.NOT_FOUND, "'%s' has no active fault; %s".formatted(name, describeActive(all)));
            }
            healed.forEach(cluster::heal);
            return HealResponse.newBuilder()
                    .addAllHealed(healed.stream().map(DevEndpoint::toWire).toList())
                    .build();
        });
    }

    private static String describeActive(List<Fault> faults) {
        return faults.isEmpty()
                ? "there are no active faults"
                : "active faults: "
                        + String.join(
                                ", ",
                                faults.stream()
                                        .map(fault -> kindName(fault.kind()) + " " + fault.name())
                                        .toList());
    }

    @Override
    public void listFaults(ListFaultsRequest request, StreamObserver<ListFaultsResponse> response) {
        respond(
                response,
                () -> ListFaultsResponse.newBuilder()
                        .addAllFaults(cluster.faults().stream()
                                .map(DevEndpoint::toWire)
                                .toList())
                        .build());
    }

    private <A> void respond(StreamObserver<A> response, Supplier<A> work) {
        try {
            if (cluster.faults().contains(new Fault(Fault.Kind.NODE, self.value()))) {
                throw error(Status.Code.UNAVAILABLE, self + " is shutting down: use another node");
            }
            response.onNext(work.get());
            response.onCompleted();
        } catch (StatusRuntimeException rejection) {
            response.onError(rejection);
        } catch (IllegalStateException failure) {
            response.onError(error(Status.Code.FAILED_PRECONDITION, String.valueOf(failure.getMessage())));
        }
    }

    private static StatusRuntimeException error(Status.Code code, String message) {
        return Status.fromCode(code).withDescription(message).asRuntimeException();
    }

    /** Resolves the requested fault against the existing nodes, pools and members. */
    private Fault resolve(io.quorumlb.proto.v1.Fault wire) {
        Fault.Kind kind = kind(wire.getKind()).orElseGet(() -> kindOf(wire.getName()));
        SortedSet<NodeId> seenBy = new TreeSet<>();
        if (!kind.affectsNode()) {
            wire.getSeenByList().forEach(node -> seenBy.add(new NodeId(requireNode(node))));
            requireMember(kind, wire.getName());
            return new Fault(kind, wire.getName(), seenBy);
        }
        if (wire.getSeenByCount() > 0) {
            throw error(
                    Status.Code.INVALID_ARGUMENT,
                    "fault.seen_by applies to members and pools only: every node sees a node fault");
        }
        return new Fault(kind, wire.getName().equals(LEADER) ? leader() : requireNode(wire.getName()), seenBy);
    }

    private Fault.Kind kindOf(String name) {
        if (name.contains("/")) {
            return Fault.Kind.MEMBER;
        }
        return cluster.model().pool(name).isPresent() ? Fault.Kind.POOL : Fault.Kind.NODE;
    }

    private String leader() {
        return cluster.leader()
                .map(NodeId::value)
                .orElseThrow(
                        () -> error(Status.Code.FAILED_PRECONDITION, "there is no leader at the moment: name a node"));
    }

    private String requireNode(String node) {
        List<String> names = cluster.names().stream().map(NodeId::value).toList();
        if (!names.contains(node)) {
            throw error(
                    Status.Code.NOT_FOUND,
                    "node '%s' not found; the nodes are %s".formatted(node, String.join(", ", names)));
        }
        return node;
    }

    private void requireMember(Fault.Kind kind, String name) {
        Model model = cluster.model();
        int slash = name.indexOf('/');
        if (kind == Fault.Kind.MEMBER && slash < 0) {
            throw error(Status.Code.INVALID_ARGUMENT, "'%s' is not POOL/MEMBER, for example web/be1".formatted(name));
        }
        String poolName = kind == Fault.Kind.MEMBER ? name.substring(0, slash) : name;
        Pool pool = model.pool(poolName)
                .orElseThrow(() -> error(
                        Status.Code.NOT_FOUND,
                        "pool '%s' not found; pools: %s"
                                .formatted(
                                        poolName,
                                        names(model.pools().values().stream().map(Pool::name)))));
        if (kind == Fault.Kind.MEMBER
                && model.member(pool.id(), name.substring(slash + 1)).isEmpty()) {
            throw error(
                    Status.Code.NOT_FOUND,
                    "member '%s' not found; members: %s"
                            .formatted(
                                    name,
                                    names(model.presentMembersOf(pool.id()).stream()
                                            .map(member -> poolName + "/" + member.name()))));
        }
    }

    private static String names(Stream<String> all) {
        List<String> some = all.limit(20).toList();
        return some.isEmpty() ? "none" : String.join(", ", some);
    }

    /** Keeps one node running, because healing needs a node that responds. */
    private void requireSurvivor(Fault fault) {
        List<DevNode> running = cluster.running();
        if (fault.kind() == Fault.Kind.NODE
                && running.size() == 1
                && running.getFirst().id().value().equals(fault.name())) {
            throw error(
                    Status.Code.FAILED_PRECONDITION,
                    "%s is the last running node: heal another one first, or freeze it instead"
                            .formatted(fault.name()));
        }
    }

    private static String kindName(Fault.Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    private static io.quorumlb.proto.v1.Fault toWire(Fault fault) {
        return io.quorumlb.proto.v1.Fault.newBuilder()
                .setKind(FaultKind.valueOf("FAULT_KIND_" + fault.kind().name()))
                .setName(fault.name())
                .addAllSeenBy(fault.seenBy().stream().map(NodeId::value).toList())
                .build();
    }

    private static Optional<Fault.Kind> kind(FaultKind wire) {
        return switch (wire) {
            case FAULT_KIND_UNSPECIFIED -> Optional.empty();
            case FAULT_KIND_MEMBER -> Optional.of(Fault.Kind.MEMBER);
            case FAULT_KIND_POOL -> Optional.of(Fault.Kind.POOL);
            case FAULT_KIND_NODE -> Optional.of(Fault.Kind.NODE);
            case FAULT_KIND_FROZEN -> Optional.of(Fault.Kind.FROZEN);
            case FAULT_KIND_LINK -> Optional.of(Fault.Kind.LINK);
            case FAULT_KIND_SWITCH -> Optional.of(Fault.Kind.SWITCH);
            case UNRECOGNIZED -> throw error(Status.Code.INVALID_ARGUMENT, "this version does not know the fault kind");
        };
    }
}
