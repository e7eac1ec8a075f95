package io.quorumlb.consensus.machine.edit;

import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Outcome.Rejected;
import io.quorumlb.consensus.machine.command.Rejections;
import io.quorumlb.consensus.machine.edit.ConfigValidator.ValidationError;
import io.quorumlb.consensus.model.Affinity;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.ReplyKey;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Applies and validates listener edits. A switch identifies a reply's listener from the packet. If several listeners
 * share a member port, it tracks which one each connection used.
 */
final class ListenerEdits {
    /** The switch distinguishes nested ranges by flow priority, and the number of priorities is limited. */
    private static final int RANGES_MAX = 256;

    private ListenerEdits() {}

    static Outcome create(ConfigTransaction transaction, String poolName, Listener listener) {
        Optional<Pool> pool = transaction.pool(poolName);
        if (pool.isEmpty()) {
            return Rejections.notFound("listener.pool", ObjectRef.pool(poolName));
        }
        if (transaction.listener(listener.name()).isPresent()) {
            return Rejections.exists("listener.name", ObjectRef.listener(listener.name()));
        }
        return transaction.nextId(ObjectKind.LISTENER).isEmpty()
                ? Rejections.idsExhausted("listener")
                : Edits.success(transaction.add(listener, pool.get().id()));
    }

    static Outcome set(ConfigTransaction transaction, String poolName, Listener desired) {
        Optional<Pool> pool = transaction.pool(poolName);
        if (pool.isEmpty()) {
            return Rejections.notFound("listener.pool", ObjectRef.pool(poolName));
        }
        return update(
                transaction,
                desired.name(),
                present -> desired.withIds(present.id(), pool.get().id()).withMeta(present.meta()));
    }

    static Outcome setWhenEmpty(ConfigTransaction transaction, String name, EmptyPolicy policy) {
        return update(transaction, name, present -> present.withWhenEmpty(policy));
    }

    private static Outcome update(ConfigTransaction transaction, String name, UnaryOperator<Listener> change) {
        Optional<Listener> listener = transaction.listener(name);
        listener.map(change).ifPresent(transaction::put);
        return listener.map(it -> Edits.success(it.id())).orElseGet(() -> notFound(name));
    }

    static Outcome delete(ConfigTransaction transaction, String name) {
        Optional<Listener> listener = transaction.listener(name);
        listener.ifPresent(transaction::remove);
        return listener.map(it -> Edits.success(it.id())).orElseGet(() -> notFound(name));
    }

    private static Outcome notFound(String name) {
        return Rejections.notFound("listener.name", ObjectRef.listener(name));
    }

    /** Returns the first new or changed listener that conflicts with another listener or a pool. */
    static Optional<ValidationError> validate(ConfigTransaction transaction, Model next) {
        if (transaction.touched().listeners.isEmpty()) {
            return Optional.empty();
        }
        SortedMap<PortGroup, List<Listener>> groups = new TreeMap<>(PortGroup.ORDER);
        for (Listener listener : next.listeners().values()) {
            groups.computeIfAbsent(PortGroup.of(listener), _ -> new ArrayList<>())
                    .add(listener);
        }
        return transaction.firstError(
                transaction.touched().listeners,
                next.listeners(),
                listener -> check(next, groups.getOrDefault(PortGroup.of(listener), List.of()), listener));
    }

    /**
     * The listeners that can conflict with each other. A single port conflicts only with the same port, because it may
     * lie in any range. The wider listeners of a VIP and protocol form one group, which {@link #RANGES_MAX} keeps
     * small.
     *
     * @param protocol IP protocol number; 0 for all protocols
     * @param port the single port; 0 for the wider listeners
     */
    private record PortGroup(IpAddress vip, int protocol, int port) {
        static final Comparator<PortGroup> ORDER = Comparator.comparing(PortGroup::vip)
                .thenComparingInt(PortGroup::protocol)
                .thenComparingInt(PortGroup::port);

        static PortGroup of(Listener listener) {
            PortRange ports = listener.traffic().ports();
            return new PortGroup(
                    listener.vip(),
                    listener.traffic().transport().map(Protocol::number).orElse(0),
                    ports.first() == ports.last() ? ports.first() : 0);
        }
    }

    private static Optional<Rejected> check(Model next, List<Listener> group, Listener listener) {
        List<Listener> others =
                group.stream().filter(other -> other.id() != listener.id()).toList();
        return checkVip(listener)
                .or(() -> checkAffinity(listener))
                .or(() -> checkOverlap(others, listener))
                .or(() -> checkRangeCount(others, listener))
                .or(() -> checkFallback(next, listener));
    }

    private static Optional<Rejected> checkVip(Listener listener) {
        if (!listener.vip().routable()) {
            return Optional.of(Rejections.invalid(
                    "listener.vip",
                    "VIP %s is unspecified, loopback, link-local, multicast or reserved: a routable unicast address expected"
                            .formatted(listener.vip())));
        }
        return Optional.empty();
    }

    private static Optional<Rejected> checkAffinity(Listener listener) {
        return listener.affinity() == Affinity.REMEMBERED
                        && !listener.traffic().transport().equals(Optional.of(Protocol.UDP))
                ? Optional.of(Rejections.invalid(
                        "listener.affinity",
                        "listener '%s' (%s) cannot use affinity REMEMBERED: it is for UDP only, and TCP connections keep their member without it"
                                .formatted(listener.name(), listener.traffic())))
                : Optional.empty();
    }

    private static Optional<Rejected> checkOverlap(List<Listener> others, Listener listener) {
        Optional<Listener> overlapping = others.stream()
                .filter(other -> !other.traffic().canShareVipWith(listener.traffic()))
                .findFirst();
        return overlapping.map(other -> other.traffic()
                        .ports()
                        .equals(listener.traffic().ports())
                ? Rejections.taken(
                        "listener.vip", listener.vip() + " " + listener.traffic(), ObjectRef.listener(other.name()))
                : Rejections.invalid(
                        "listener.port",
                        "ports %s of %s overlap %s of listener '%s': ranges may be nested, but may not partially overlap"
                                .formatted(listener.traffic(), listener.vip(), other.traffic(), other.name())));
    }

    private static Optional<Rejected> checkRangeCount(List<Listener> others, Listener listener) {
        long ranges = others.stream()
                .filter(other -> isRange(other) && isRange(listener))
                .filter(other -> other.traffic().sharesProtocol(listener.traffic()))
                .count();
        return ranges < RANGES_MAX
                ? Optional.empty()
                : Optional.of(Rejections.limit(
                        "listener.port",
                        "VIP %s already has %d port ranges for %s, at most %d are allowed"
                                .formatted(listener.vip(), ranges, listener.traffic(), RANGES_MAX)));
    }

    private static boolean isRange(Listener listener) {
        return listener.traffic() instanceof Traffic.Ports(var _, PortRange ports, var _)
                && ports.first() < ports.last();
    }

    private static Optional<Rejected> checkFallback(Model next, Listener listener) {
        Optional<String> name = listener.fallback();
        if (name.isEmpty()) {
            return Optional.empty();
        }
        Optional<Pool> pool = next.pool(name.get());
        if (pool.isEmpty()) {
            return Optional.of(Rejections.notFound("listener.fallback_pool", ObjectRef.pool(name.get())));
        }
        return pool.filter(it -> it.id() == listener.poolId())
                .map(own -> Rejections.invalid(
                        "listener.fallback_pool",
                        "fallback pool '%s' of listener '%s' is the listener's own pool: name another pool"
                                .formatted(own.name(), listener.name())));
    }

    /** Returns the listener field to blame for a reply key conflict. */
    static String conflictingField(ReplyKey.Conflict conflict, Listener listener) {
        if (conflict.one().member().poolId() != listener.poolId()) {
            return "listener.fallback_pool";
        }
        return conflict.one().member().equals(conflict.other().member()) ? "listener.port" : "listener.pool";
    }
}
