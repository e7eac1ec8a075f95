package io.quorumlb.consensus.machine.edit;

import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.command.Outcome.Rejected;
import io.quorumlb.consensus.machine.command.Rejections;
import io.quorumlb.consensus.machine.edit.ConfigValidator.ValidationError;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.feature.Feature;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpFamily;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Validates that a pool's members and the listeners that reach them share one address family. */
final class AddressFamilyChecks {
    private final Model next;
    private final ConfigTransaction.Touched touched;
    private final boolean joinsPortPools;
    /** The first member and the first listener of each address family, for each touched pool. */
    private final SortedMap<Integer, SortedMap<IpFamily, Member>> members = new TreeMap<>();

    private final SortedMap<Integer, SortedMap<IpFamily, Listener>> listeners = new TreeMap<>();

    private AddressFamilyChecks(ConfigTransaction transaction, Model next) {
        this.next = next;
        this.touched = transaction.touched();
        joinsPortPools = transaction.before().supports(Feature.DECLARED_PORTS);
    }

    static Optional<ValidationError> validate(ConfigTransaction transaction, Model next) {
        if (transaction.touched().members.isEmpty()
                && transaction.touched().listeners.isEmpty()) {
            return Optional.empty();
        }
        var checks = new AddressFamilyChecks(transaction, next);
        checks.gather();
        return checks.checkMembers().or(checks::checkListeners);
    }

    private void gather() {
        SortedSet<Integer> pools = new TreeSet<>();
        touched.members.keySet().forEach(id -> next.members().find(id).ifPresent(member -> pools.add(member.poolId())));
        touched.listeners
                .keySet()
                .forEach(id -> next.listeners().find(id).ifPresent(listener -> pools.addAll(reached(listener))));
        // A tunnel carries both families to its IPv4 members.
        pools.removeIf(pool -> next.forwardingOf(pool) == Forwarding.TUNNEL);
        next.members().values().stream()
                .filter(member -> !member.retired() && pools.contains(member.poolId()))
                .forEach(member -> members.computeIfAbsent(member.poolId(), _ -> new TreeMap<>())
                        .putIfAbsent(member.key().address().family(), member));
        next.listeners()
                .values()
                .forEach(listener -> reached(listener).stream()
                        .filter(pools::contains)
                        .forEach(pool -> listeners
                                .computeIfAbsent(pool, _ -> new TreeMap<>())
                                .putIfAbsent(listener.vip().family(), listener)));
    }

    private List<Integer> reached(Listener listener) {
        List<Integer> pools = new ArrayList<>(List.of(listener.poolId()));
        next.configuredPool(listener.poolId())
                .map(Pool::id)
                .filter(id -> joinsPortPools && id != listener.poolId())
                .ifPresent(pools::add);
        next.fallbackOf(listener).map(Pool::id).ifPresent(pools::add);
        return pools;
    }

    private Optional<ValidationError> checkMembers() {
        for (Map.Entry<Integer, ObjectRef> entry : touched.members.entrySet()) {
            Member member = next.members().get(entry.getKey());
            Optional<String> mismatch = member == null
                    ? Optional.empty()
                    : findOtherFamily(member.poolId(), member.key().address().family());
            if (member != null && mismatch.isPresent()) {
                Rejected rejection = Rejections.invalid(
                        "member.address",
                        "address %s is %s, but %s in the same pool is not: a pool and its listeners must use one address family"
                                .formatted(
                                        member.key().address(),
                                        member.key().address().family().label(),
                                        mismatch.get()));
                return Optional.of(new ValidationError(entry.getValue(), rejection));
            }
        }
        return Optional.empty();
    }

    private Optional<ValidationError> checkListeners() {
        for (Map.Entry<Integer, ObjectRef> entry : touched.listeners.entrySet()) {
            Listener listener = next.listeners().get(entry.getKey());
            Optional<String> mismatch = listener == null
                    ? Optional.empty()
                    : reached(listener).stream()
                            .flatMap(
                                    pool -> findOtherFamily(pool, listener.vip().family()).stream())
                            .findFirst();
            if (listener != null && mismatch.isPresent()) {
                Rejected rejection = Rejections.invalid(
                        "listener.vip",
                        "VIP %s is %s, but %s in the same pool is not: a pool and its listeners must use one address family"
                                .formatted(
                                        listener.vip(), listener.vip().family().label(), mismatch.get()));
                return Optional.of(new ValidationError(entry.getValue(), rejection));
            }
        }
        return Optional.empty();
    }

    /** Describes a member or listener of the pool that has the other address family. */
    private Optional<String> findOtherFamily(int pool, IpFamily family) {
        IpFamily other = family == IpFamily.IPV4 ? IpFamily.IPV6 : IpFamily.IPV4;
        Optional<String> member = Optional.ofNullable(members.get(pool))
                .map(byFamily -> byFamily.get(other))
                .map(mismatch -> "member '%s' (%s)".formatted(mismatch.name(), mismatch.key()));
        return member.or(() -> Optional.ofNullable(listeners.get(pool))
                .map(byFamily -> byFamily.get(other))
                .map(mismatch -> "VIP %s of listener '%s'".formatted(mismatch.vip(), mismatch.name())));
    }
}
