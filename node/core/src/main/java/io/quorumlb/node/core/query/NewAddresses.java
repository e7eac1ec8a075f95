package io.quorumlb.node.core.query;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.LoadBalancer;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.state.NodeState;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/** Finds the addresses on the nodes' links that a write makes the cluster reserve or answer for. */
public final class NewAddresses {
    private final NodeState state;
    private final Model before;
    private final Model after;
    private final SortedMap<IpAddress, Claim> claims = new TreeMap<>();

    /**
     * A new address.
     *
     * @param segment the name of its segment; empty for a VIP in the uplink's network
     * @param name the name of the object that has it
     * @param field that object's field
     */
    public record Claim(IpAddress address, String segment, ObjectKind kind, String name, String field) {}

    /** A host can take a VIP while the cluster does not answer for it, so each step up is checked. */
    private enum Use {
        NONE,
        RESERVED,
        ANSWERED
    }

    private NewAddresses(NodeState state, Model after) {
        this.state = state;
        this.before = state.cluster().model();
        this.after = after;
    }

    /** Returns a write's new addresses in ascending order; empty if this state rejects it. Most writes are not simulated. */
    public static Optional<List<Claim>> of(NodeState state, Command command) {
        if (!mayClaim(state, command)) {
            return Optional.of(List.of());
        }
        ApplyResult result = StateMachine.apply(state.cluster(), command);
        if (result.outcome() instanceof Outcome.Rejected) {
            return Optional.empty();
        }
        var found = new NewAddresses(state, result.state().model());
        found.addSources();
        found.addVips();
        return Optional.of(List.copyOf(found.claims.values()));
    }

    private static boolean mayClaim(NodeState state, Command command) {
        return switch (command) {
            case Command.Requested write -> mayClaim(state, write.command());
            case Command.Batch batch -> batch.parts().stream().anyMatch(part -> mayClaim(state, part));
            case Command.CreateListener(String _, Listener listener) -> mayClaim(state, listener.vip());
            case Command.SetListener(String _, Listener listener) -> mayClaim(state, listener.vip());
            case Command.CreateLoadBalancer(LoadBalancer created) ->
                created.vips().stream().anyMatch(vip -> mayClaim(state, vip));
            case Command.CreateSegment _,
                    Command.SetSegmentGateways _,
                    Command.SetLoadBalancer _,
                    Command.DeleteLoadBalancer _ -> true;
            default -> false;
        };
    }

    private static boolean mayClaim(NodeState state, IpAddress vip) {
        Model model = state.cluster().model();
        return use(model, vip) != Use.ANSWERED && link(state, model, vip).isPresent();
    }

    private void addSources() {
        for (Segment segment : changed(before.segments(), after.segments())) {
            SortedSet<IpAddress> added = segment.allSources();
            added.removeIf(_ -> segment.routed());
            before.segment(segment.name()).ifPresent(old -> added.removeAll(old.allSources()));
            for (IpAddress address : added) {
                boolean gateway = segment.nodeWith(address)
                        .filter(node -> segment.gateways(node).contains(address))
                        .isPresent();
                claims.put(
                        address,
                        new Claim(
                                address,
                                segment.name(),
                                ObjectKind.SEGMENT,
                                segment.name(),
                                gateway ? "gateways" : "source_addresses"));
            }
        }
    }

    /** A new prefix can turn any VIP into an owned one. */
    private void addVips() {
        boolean all = !changed(before.segments(), after.segments()).isEmpty();
        (all ? after.loadBalancers().values() : changed(before.loadBalancers(), after.loadBalancers()))
                .forEach(owner -> owner.vips().forEach(vip -> addVip(vip, ObjectKind.LOAD_BALANCER, owner.name())));
        (all ? after.listeners().values() : changed(before.listeners(), after.listeners()))
                .forEach(listener -> addVip(listener.vip(), ObjectKind.LISTENER, listener.name()));
    }

    private void addVip(IpAddress vip, ObjectKind kind, String name) {
        link(state, after, vip).ifPresent(segment -> {
            Use earlier = link(state, before, vip).equals(Optional.of(segment)) ? use(before, vip) : Use.NONE;
            if (use(after, vip).compareTo(earlier) > 0) {
                claims.putIfAbsent(vip, new Claim(vip, segment, kind, name, "vip"));
            }
        });
    }

    private static <T> Collection<T> changed(IdMap<T> before, IdMap<T> after) {
        return after.changedSince(before).stream()
                .flatMap(id -> after.find(id).stream())
                .toList();
    }

    private static Use use(Model model, IpAddress vip) {
        if (!model.hasVip(vip)
                || model.disabledVips().contains(vip)
                || model.foreignVips().contains(vip)) {
            return Use.NONE;
        }
        return model.listenersOn(vip).isEmpty() ? Use.RESERVED : Use.ANSWERED;
    }

    /** Returns the link as in {@link Claim#segment}; empty for a VIP that only routers lead to. */
    private static Optional<String> link(NodeState state, Model model, IpAddress vip) {

        return model.segmentOf(vip)
                .map(Segment::name)
                .or(() -> Optional.of("").filter(_ -> KnownHosts.isOnUplink(state, vip)));
    }
}
