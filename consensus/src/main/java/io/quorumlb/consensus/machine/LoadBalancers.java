package io.quorumlb.consensus.machine;

import io.quorumlb.consensus.machine.Checks.Finding;
import io.quorumlb.consensus.machine.Outcome.Refused;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.LoadBalancer;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.IpAddress;
import java.util.Comparator;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Applies and validates load balancer edits. A VIP belongs either to one load balancer, with all listeners on it, or to
 * standalone listeners.
 */
final class LoadBalancers {
    private LoadBalancers() {}

    static Outcome create(Draft draft, LoadBalancer owner) {
        if (draft.loadBalancer(owner.name()).isPresent()) {
            return Refusal.exists("load_balancer.name", "load balancer '%s'".formatted(owner.name()));
        }
        return draft.nextId(ObjectKind.LOAD_BALANCER).isEmpty()
                ? Refusal.idsUsedUp("load_balancer")
                : Edits.made(draft.add(owner));
    }

    static Outcome set(Draft draft, Command.SetLoadBalancer set) {
        try {
            set.description().ifPresent(LoadBalancer::requireDescription);
        } catch (IllegalArgumentException e) {
            return Refusal.invalid("load_balancer.description", String.valueOf(e.getMessage()));
        }
        return changed(
                draft,
                set.name(),
                owner -> owner.withService(set.service().orElse(owner.service()))
                        .withDescription(set.description().orElse(owner.description())));
    }

    static Outcome changed(Draft draft, String name, UnaryOperator<LoadBalancer> change) {
        Optional<LoadBalancer> owner = draft.loadBalancer(name);
        owner.map(change).ifPresent(draft::put);
        return owner.map(it -> Edits.made(it.id())).orElseGet(() -> missing(name));
    }

    static Outcome delete(Draft draft, String name) {
        Optional<LoadBalancer> owner = draft.loadBalancer(name);
        owner.ifPresent(draft::remove);
        return owner.map(it -> Edits.made(it.id())).orElseGet(() -> missing(name));
    }

    private static Outcome missing(String name) {
        return Refusal.notFound("load_balancer.name", "load balancer '%s'".formatted(name));
    }

    /** Returns the first conflict among the touched load balancers and the listeners on their VIPs. */
    static Optional<Finding> first(Draft draft, Model next, SegmentIndex segments) {
        Draft.Touched touched = draft.touched();
        if (touched.loadBalancers.isEmpty() && touched.listeners.isEmpty()) {
            return Optional.empty();
        }
        SortedMap<IpAddress, LoadBalancer> owners = new TreeMap<>();
        for (LoadBalancer owner : next.loadBalancers().values()) {
            for (IpAddress vip : owner.vips()) {
                LoadBalancer other = owners.putIfAbsent(vip, owner);
                if (other != null) {
                    // The one with the higher ID is the new one, because the earlier ones were valid.
                    return finding(
                            touched.loadBalancers,
                            owner.id(),
                            Optional.of(Refusal.exists(
                                    "load_balancer.vip",
                                    "VIP %s as that of load balancer '%s'".formatted(vip, other.name()))));
                }
            }
        }
        return draft.firstFinding(touched.loadBalancers, next.loadBalancers(), owner -> misfit(next, segments, owner))
                .or(() -> draft.firstFinding(
                        touched.listeners, next.listeners(), listener -> stranger(owners, next, listener)));
    }

    private static Optional<Finding> finding(SortedMap<Integer, Subject> subjects, int id, Optional<Refused> refused) {
        return refused.flatMap(it -> Optional.ofNullable(subjects.get(id)).map(subject -> new Finding(subject, it)));
    }

    private static Optional<Refused> misfit(Model next, SegmentIndex segments, LoadBalancer owner) {
        return owner.vips().stream()
                .filter(vip -> !vip.routable())
                .findFirst()
                .map(vip -> Refusal.invalid(
                        "load_balancer.vip",
                        "VIP %s is unspecified, loopback, link-local, multicast or reserved: a routable unicast address expected"
                                .formatted(vip)))
                .or(() -> inside(segments, owner))
                .or(() -> taken(next, owner))
                .or(() -> orphan(next, owner));
    }

    private static Optional<Refused> inside(SegmentIndex segments, LoadBalancer owner) {
        return owner.vips().stream()
                .flatMap(vip -> segments.containing(vip).stream())
                .min(Comparator.comparingInt(Segment::id))
                .flatMap(segment -> owner.vips().stream()
                        .filter(segment::contains)
                        .findFirst()
                        .map(vip -> Refusal.invalid(
                                "load_balancer.vip",
                                "VIP %s is inside segment '%s' (%s): a VIP must be outside every segment"
                                        .formatted(vip, segment.name(), segment.prefixes()))));
    }

    private static Optional<Refused> taken(Model next, LoadBalancer owner) {
        return owner.vips().stream()
                .flatMap(vip -> next.listenersOn(vip).stream())
                .filter(listener -> !listener.loadBalancer().equals(Optional.of(owner.name())))
                .min(Comparator.comparingInt(Listener::id))
                .map(listener -> Refusal.invalid(
                        "load_balancer.vip",
                        "VIP %s is used by listener '%s', which does not name load balancer '%s': set the listener's load balancer in the same change"
                                .formatted(listener.vip(), listener.name(), owner.name())));
    }

    /** Checks the existing listeners, because one change may delete and re-create a load balancer. */
    private static Optional<Refused> orphan(Model next, LoadBalancer owner) {
        return next.listenersOfLoadBalancer(owner.name()).stream()
                .filter(listener -> !owner.vips().contains(listener.vip()))
                .findFirst()
                .map(listener -> Refusal.invalid(
                        "load_balancer.vip",
                        "VIP %s of listener '%s' does not belong to load balancer '%s' (%s)"
                                .formatted(listener.vip(), listener.name(), owner.name(), owner.addresses())));
    }

    private static Optional<Refused> stranger(
            SortedMap<IpAddress, LoadBalancer> owners, Model next, Listener listener) {
        Optional<LoadBalancer> owner = Optional.ofNullable(owners.get(listener.vip()));
        if (listener.loadBalancer().equals(owner.map(LoadBalancer::name))) {
            return Optional.empty();
        }
        if (listener.loadBalancer().isEmpty()) {
            return owner.map(it -> Refusal.invalid(
                    "listener.vip",
                    "VIP %s belongs to load balancer '%s': a listener on this VIP must name that load balancer"
                            .formatted(listener.vip(), it.name())));
        }
        String name = listener.loadBalancer().get();
        Optional<LoadBalancer> named = next.loadBalancers().values().stream()
                .filter(it -> it.name().equals(name))
                .findFirst();
        return Optional.of(named.map(it -> Refusal.invalid(
                        "listener.vip",
                        "VIP %s does not belong to load balancer '%s' (%s)"
                                .formatted(listener.vip(), it.name(), it.addresses())))
                .orElseGet(() -> Refusal.notFound("listener.load_balancer", "load balancer '%s'".formatted(name))));
    }

    /** Rejects the deletion of a load balancer that a listener still names. */
    static Optional<Refused> used(Model next, LoadBalancer gone) {
        return next.listenersOfLoadBalancer(gone.name()).stream()
                .filter(_ -> next.loadBalancer(gone.name()).isEmpty())
                .findFirst()
                .map(listener -> Refusal.inUse(
                        "load balancer '%s'".formatted(gone.name()), "listener '%s'".formatted(listener.name())));
    }
}
