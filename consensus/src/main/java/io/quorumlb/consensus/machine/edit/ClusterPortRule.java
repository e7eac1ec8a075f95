package io.quorumlb.consensus.machine.edit;

import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.command.Rejections;
import io.quorumlb.consensus.machine.edit.ConfigValidator.ValidationError;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.ClusterPorts;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.feature.Feature;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps listeners and probes away from the nodes' {@link ClusterPorts}. Their traffic comes from the cluster's own
 * addresses, so it would pass the firewall that protects those ports. A port range may include them, because the
 * switch leaves them out.
 *
 * <p>The rule looks only at what a change adds, so a stored configuration that breaks it can still be edited. The state
 * machine applies it to the committed addresses, which no concurrent write can evade. A node applies it to all addresses
 * that it knows.
 *
 * @param nodeAt returns the node that has an address
 */
public record ClusterPortRule(ClusterPorts ports, Function<IpAddress, Optional<NodeId>> nodeAt) {
    /**
     * A change that breaks the rule.
     *
     * @param field the field of the subject
     * @param message the reason and the alternative
     */
    public record Violation(ObjectRef subject, String field, String message) {}

    /** A listener, or a pool's check or members, and the port that it uses on a member. */
    private record Use(ObjectRef user, String field, int port) {}

    /** A use that reaches one cluster port of a node. */
    private record Exposure(Pool pool, Member member, NodeId node, Use use) {
        /** Does not name a listener's pool, because the listeners of a service move between its port pools. */
        String identity() {
            return "%s %s %d".formatted(use.user(), member.key().address(), use.port());
        }
    }

    static Optional<ValidationError> validate(ClusterState before, Model next) {
        if (!before.supports(Feature.ADDRESS_CONFINEMENT)) {
            return Optional.empty();
        }
        return new ClusterPortRule(before.nodes().ports(), address -> AddressChecks.nodeAt(before, address))
                .check(before.model(), next)
                .map(found -> new ValidationError(
                        found.subject(),
                        Rejections.invalid(
                                found.subject().kind().name().toLowerCase(Locale.ROOT) + "." + found.field(),
                                found.message())));
    }

    /** Returns the reason why a host that is not a node yet cannot become one. */
    static Optional<String> checkNewNode(ClusterState state, ClusterNode node) {
        if (!state.supports(Feature.ADDRESS_CONFINEMENT)) {
            return Optional.empty();
        }
        var rule = new ClusterPortRule(
                state.nodes().ports(), address -> Optional.of(node.id()).filter(_ -> address.equals(node.address())));
        return rule.exposures(state.model()).findFirst().map(rule::describe);
    }

    /** Returns the first cluster port that a change exposes. */
    public Optional<Violation> check(Model before, Model after) {
        List<Exposure> found = after.poolsWithChangedTargets(before).stream()
                .flatMap(id -> after.pools().find(id).stream())
                .flatMap(pool -> exposures(after, pool))
                .toList();
        if (found.isEmpty()) {
            return Optional.empty();
        }
        Set<String> stored = exposures(before).map(Exposure::identity).collect(Collectors.toCollection(TreeSet::new));
        return found.stream()
                .filter(exposure -> !stored.contains(exposure.identity()))
                .findFirst()
                .map(exposure -> before.members().containsKey(exposure.member().id())
                        ? new Violation(exposure.use().user(), exposure.use().field(), describe(exposure))
                        : new Violation(
                                ObjectRef.member(
                                        exposure.pool().configuredName(),
                                        exposure.member().name()),
                                "address",
                                describe(exposure)));
    }

    private Stream<Exposure> exposures(Model model) {
        return model.pools().values().stream().flatMap(pool -> exposures(model, pool));
    }

    private Stream<Exposure> exposures(Model model, Pool pool) {
        List<Use> shared = sharedUses(model, pool).filter(this::isClusterPort).toList();
        return model.membersOf(pool.id()).stream()
                .filter(member -> member.mayServe()
                        && (!shared.isEmpty()
                                || ports.numbers().contains(member.key().port())))
                .flatMap(member -> nodeAt.apply(member.key().address()).stream()
                        .flatMap(node -> Stream.concat(ownPortUses(model, pool, member), shared.stream())
                                .filter(this::isClusterPort)
                                .map(use -> new Exposure(pool, member, node, use))));
    }

    private boolean isClusterPort(Use use) {
        return ports.numbers().contains(use.port());
    }

    /** Returns the uses whose ports are the same on every member. */
    private static Stream<Use> sharedUses(Model model, Pool pool) {
        // Port 0 stands for the member's own port.
        return Stream.concat(
                pool.monitor().port().stream()
                        .mapToObj(port -> new Use(ObjectRef.pool(pool.configuredName()), "monitor.port", port)),
                listenerUses(model, pool, 0));
    }

    private static Stream<Use> ownPortUses(Model model, Pool pool, Member member) {
        int port = member.key().port();
        return Stream.concat(
                Stream.of(new Use(ObjectRef.pool(pool.configuredName()), "port", port)),
                listenerUses(model, pool, port));
    }

    /** With direct server return a packet keeps the VIP as its destination, and no node listens there. */
    private static Stream<Use> listenerUses(Model model, Pool pool, int ownPort) {
        return model.listenersReaching(pool.id()).stream()
                .filter(listener -> !pool.forwarding().returnsDirectly()
                        && !listener.traffic().transport().equals(Optional.of(Protocol.UDP)))
                .flatMap(listener -> Stream.of(listener.traffic().repliesFrom(ownPort))
                        .filter(target -> target.first() == target.last())
                        .map(target -> new Use(ObjectRef.listener(listener.name()), "member_port", target.first())));
    }

    private String describe(Exposure exposure) {
        Use use = exposure.use();
        return "%s would reach port %d of node %s through member '%s/%s' (%s), but the ports %s of a node belong to the cluster: use another port"
                .formatted(
                        use.user().kind() == ObjectKind.LISTENER ? use.user().describe() : "probes or clients",
                        use.port(),
                        exposure.node(),
                        exposure.pool().configuredName(),
                        exposure.member().name(),
                        exposure.member().key().address(),
                        ports.numbers());
    }
}
