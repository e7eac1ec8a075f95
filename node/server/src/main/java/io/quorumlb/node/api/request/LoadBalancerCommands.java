package io.quorumlb.node.api.request;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.model.LoadBalancer;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.wire.LoadBalancerCodec;
import io.quorumlb.consensus.wire.TunnelCodec;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.core.query.VipCheck;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.proto.v1.CreateLoadBalancerRequest;
import io.quorumlb.proto.v1.SetLoadBalancerRequest;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * Converts load balancer requests to commands, and resolves the VIP of a listener that names only its load balancer.
 */
public final class LoadBalancerCommands {
    private LoadBalancerCommands() {}

    /**
     * Returns the command that creates a load balancer.
     *
     * @param state the responding node's state, needed because the replicated state lacks node addresses outside
     *     segments
     */
    public static Command create(CreateLoadBalancerRequest request, NodeState state) {
        if (!request.hasLoadBalancer()) {
            throw ApiErrors.invalid("load_balancer", "load_balancer is not set: the object to create is required");
        }
        var message =
                request.getLoadBalancer().toBuilder().clearId().clearRevision().build();
        LoadBalancer loadBalancer = Commands.validated("load_balancer", () -> LoadBalancerCodec.fromWire(message));
        vipConflict(loadBalancer, state).ifPresent(conflict -> {
            throw ApiErrors.invalidInState("load_balancer.vip", conflict);
        });
        return new Command.CreateLoadBalancer(loadBalancer);
    }

    /** Returns the reason why one of the load balancer's VIPs cannot be used, if any. */
    public static Optional<String> vipConflict(LoadBalancer loadBalancer, NodeState state) {
        return loadBalancer.vips().stream()
                .flatMap(vip -> VipCheck.conflict(state, vip).stream())
                .findFirst();
    }

    public static Command set(SetLoadBalancerRequest request) {
        return new Command.SetLoadBalancer(
                Commands.requireName("name", request.getName()),
                Commands.validated("state", () -> LoadBalancerCodec.state("state", request.getState())),
                request.hasDescription() ? Optional.of(request.getDescription()) : Optional.empty(),
                request.hasOverflow()
                        ? Optional.of(Commands.validated("overflow", () -> TunnelCodec.fromWire(request.getOverflow())))
                        : Optional.empty());
    }

    /** Returns the VIPs of all load balancers, keyed by name. */
    public static SortedMap<String, SortedSet<IpAddress>> vips(Model model) {
        SortedMap<String, SortedSet<IpAddress>> vips = new TreeMap<>();
        model.loadBalancers().values().forEach(loadBalancer -> vips.put(loadBalancer.name(), loadBalancer.vips()));
        return vips;
    }

    /**
     * Returns the listener with its load balancer's VIP, unless it specifies one itself.
     *
     * @param field path of the listener, for error messages
     * @param vipsByName VIPs keyed by load balancer name
     * @throws io.grpc.StatusRuntimeException if the load balancer does not exist or has two VIPs
     */
    public static io.quorumlb.proto.v1.Listener withVip(
            String field, io.quorumlb.proto.v1.Listener listener, SortedMap<String, SortedSet<IpAddress>> vipsByName) {
        String name = listener.getLoadBalancer();
        if (name.isEmpty() || !listener.getVip().isEmpty()) {
            return listener;
        }
        SortedSet<IpAddress> vips = vipsByName.get(name);
        if (vips == null) {
            throw ApiErrors.notFound(field + ".load_balancer", ObjectRef.loadBalancer(name));
        }
        if (vips.size() > 1) {
            throw ApiErrors.invalid(
                    field + ".vip",
                    "%s.vip is required: load balancer '%s' has two VIPs, %s".formatted(field, name, vips));
        }
        return listener.toBuilder().setVip(vips.first().toString()).build();
    }
}
