package io.quorumlb.consensus.machine.edit;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Outcome.Rejected;
import io.quorumlb.consensus.machine.command.Rejections;
import io.quorumlb.consensus.machine.edit.ConfigValidator.ValidationError;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.LoadBalancer;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectKind;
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
final class LoadBalancerEdits {
    private LoadBalancerEdits() {}

    static Outcome create(ConfigTransaction transaction, LoadBalancer loadBalancer) {
        if (transaction.loadBalancer(loadBalancer.name()).isPresent()) {
            return Rejections.exists("load_balancer.name", ObjectRef.loadBalancer(loadBalancer.name()));
        }
        return transaction.nextId(ObjectKind.LOAD_BALANCER).isEmpty()
                ? Rejections.idsExhausted("load_balancer")
                : Edits.success(transaction.add(loadBalancer));
    }

    static Outcome set(ConfigTransaction transaction, Command.SetLoadBalancer set) {
        try {
            set.description().ifPresent(LoadBalancer::requireDescription);
        } catch (IllegalArgumentException e) {
            return Rejections.invalid("load_balancer.description", String.valueOf(e.getMessage()));
        }
        return update(
                transaction,
                set.name(),
                loadBalancer -> loadBalancer
                        .withState(set.service().orElse(loadBalancer.state()))
                        .withOverflow(set.overflow().orElse(loadBalancer.overflow()))
                        .withDescription(set.description().orElse(loadBalancer.description())));
    }

    static Outcome update(ConfigTransaction transaction, String name, UnaryOperator<LoadBalancer> change) {
        Optional<LoadBalancer> loadBalancer = transaction.loadBalancer(name);
        loadBalancer.map(change).ifPresent(transaction::put);
        return loadBalancer.map(it -> Edits.success(it.id())).orElseGet(() -> notFound(name));
    }

    static Outcome delete(ConfigTransaction transaction, String name) {
        Optional<LoadBalancer> loadBalancer = transaction.loadBalancer(name);
        loadBalancer.ifPresent(transaction::remove);
        return loadBalancer.map(it -> Edits.success(it.id())).orElseGet(() -> notFound(name));
    }

    private static Outcome notFound(String name) {
        return Rejections.notFound("load_balancer.name", ObjectRef.loadBalancer(name));
    }

    /** Returns the first conflict among the touched load balancers and the listeners on their VIPs. */
    static Optional<ValidationError> validate(ConfigTransaction transaction, Model next) {
        Optional<ValidationError> foreign = checkForeignVips(transaction, next);
        if (foreign.isPresent()) {
            return foreign;
        }
        ConfigTransaction.Touched touched = transaction.touched();
        if (touched.loadBalancers.isEmpty() && touched.listeners.isEmpty()) {
            return Optional.empty();
        }
        SortedMap<IpAddress, LoadBalancer> owners = new TreeMap<>();
        for (LoadBalancer loadBalancer : next.loadBalancers().values()) {
            for (IpAddress vip : loadBalancer.vips()) {
                LoadBalancer other = owners.putIfAbsent(vip, loadBalancer);
                if (other != null) {
                    // The one with the higher ID is the new one, because the earlier ones were valid.
                    return toError(
                            touched.loadBalancers,
                            loadBalancer.id(),
                            Optional.of(Rejections.taken(
                                    "load_balancer.vip", "VIP " + vip, ObjectRef.loadBalancer(other.name()))));
                }
            }
        }
        return transaction
                .firstError(touched.loadBalancers, next.loadBalancers(), loadBalancer -> check(next, loadBalancer))
                .or(() -> transaction.firstError(
                        touched.listeners, next.listeners(), listener -> checkListener(owners, next, listener)));
    }

    /** A node answers ARP for every VIP inside a segment, which would take it from the other cluster. */
    private static Optional<ValidationError> checkForeignVips(ConfigTransaction transaction, Model next) {
        return next.loadBalancers().changedSince(transaction.before().model().loadBalancers()).stream()
                .flatMap(id -> next.loadBalancers().find(id).stream())
                .filter(loadBalancer -> loadBalancer.overflow().only())
                .flatMap(loadBalancer -> loadBalancer.vips().stream()
                        .flatMap(vip -> next.segmentOf(vip).stream()
                                .map(segment -> new ValidationError(
                                        new ObjectRef(ObjectKind.LOAD_BALANCER, loadBalancer.name()),
                                        Rejections.invalid(
                                                "load_balancer.overflow.only",
                                                "VIP %s is inside segment '%s', so this cluster would answer ARP/ND for it: the VIP of another cluster must be outside every segment"
                                                        .formatted(vip, segment.name()))))))
                .findFirst();
    }

    private static Optional<ValidationError> toError(
            SortedMap<Integer, ObjectRef> subjects, int id, Optional<Rejected> rejection) {
        return rejection.flatMap(
                it -> Optional.ofNullable(subjects.get(id)).map(subject -> new ValidationError(subject, it)));
    }

    private static Optional<Rejected> check(Model next, LoadBalancer loadBalancer) {
        return loadBalancer.vips().stream()
                .filter(vip -> !vip.routable())
                .findFirst()
                .map(vip -> Rejections.invalid(
                        "load_balancer.vip",
                        "VIP %s is unspecified, loopback, link-local, multicast or reserved: a routable unicast address expected"
                                .formatted(vip)))
                .or(() -> checkVipsFree(next, loadBalancer))
                .or(() -> checkListenerVips(next, loadBalancer));
    }

    private static Optional<Rejected> checkVipsFree(Model next, LoadBalancer loadBalancer) {
        return loadBalancer.vips().stream()
                .flatMap(vip -> next.listenersOn(vip).stream())
                .filter(listener -> !listener.loadBalancer().equals(Optional.of(loadBalancer.name())))
                .min(Comparator.comparingInt(Listener::id))
                .map(listener -> Rejections.invalid(
                        "load_balancer.vip",
                        "VIP %s is used by listener '%s', which does not name load balancer '%s': set the listener's load balancer in the same change"
                                .formatted(listener.vip(), listener.name(), loadBalancer.name())));
    }

    /** Checks the existing listeners, because one change may delete and re-create a load balancer. */
    private static Optional<Rejected> checkListenerVips(Model next, LoadBalancer loadBalancer) {
        return next.listenersOfLoadBalancer(loadBalancer.name()).stream()
                .filter(listener -> !loadBalancer.vips().contains(listener.vip()))
                .findFirst()
                .map(listener -> Rejections.invalid(
                        "load_balancer.vip",
                        "VIP %s of listener '%s' does not belong to load balancer '%s' (%s)"
                                .formatted(
                                        listener.vip(),
                                        listener.name(),
                                        loadBalancer.name(),
                                        loadBalancer.addresses())));
    }

    private static Optional<Rejected> checkListener(
            SortedMap<IpAddress, LoadBalancer> owners, Model next, Listener listener) {
        Optional<LoadBalancer> loadBalancer = Optional.ofNullable(owners.get(listener.vip()));
        if (listener.loadBalancer().equals(loadBalancer.map(LoadBalancer::name))) {
            return Optional.empty();
        }
        if (listener.loadBalancer().isEmpty()) {
            return loadBalancer.map(it -> Rejections.invalid(
                    "listener.vip",
                    "VIP %s belongs to load balancer '%s': a listener on this VIP must name that load balancer"
                            .formatted(listener.vip(), it.name())));
        }
        String name = listener.loadBalancer().get();
        Optional<LoadBalancer> named = next.loadBalancers().values().stream()
                .filter(it -> it.name().equals(name))
                .findFirst();
        return Optional.of(named.map(it -> Rejections.invalid(
                        "listener.vip",
                        "VIP %s does not belong to load balancer '%s' (%s)"
                                .formatted(listener.vip(), it.name(), it.addresses())))
                .orElseGet(() -> Rejections.notFound("listener.load_balancer", ObjectRef.loadBalancer(name))));
    }

    /** Rejects the deletion of a load balancer that a listener still names. */
    static Optional<Rejected> checkUnused(Model next, LoadBalancer deleted) {
        return next.listenersOfLoadBalancer(deleted.name()).stream()
                .filter(_ -> next.loadBalancer(deleted.name()).isEmpty())
                .findFirst()
                .map(listener -> Rejections.inUse(
                        "load balancer '%s'".formatted(deleted.name()), "listener '%s'".formatted(listener.name())));
    }
}
