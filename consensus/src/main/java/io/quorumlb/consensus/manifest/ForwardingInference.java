package io.quorumlb.consensus.manifest;

import io.quorumlb.consensus.machine.command.Command.CreateListener;
import io.quorumlb.consensus.machine.command.Command.CreateMember;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.LabelSelector;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Chooses the forwarding mode of the pools that specify none. That mode is NAT wherever NAT can work. Elsewhere an
 * existing pool keeps its other mode, and any other pool gets source NAT. A NAT pool that can have connections is never
 * switched, so the request is rejected instead.
 */
public final class ForwardingInference {
    private static final int LISTED_MAX = 20;

    private final Model model;
    private final ManifestOverlay before;
    private final ManifestOverlay after;
    private final Predicate<String> isShared;
    private final SortedMap<String, Forwarding> modes = new TreeMap<>();
    private final SortedMap<String, String> switched = new TreeMap<>();

    /**
     * The completed manifest.
     *
     * @param warnings name each pool that gets source NAT with this change, and the reason
     */
    public record Result(Manifest manifest, List<String> warnings) {}

    private ForwardingInference(Model model, ManifestOverlay after, Predicate<String> isShared) {
        this.model = model;
        this.before = ManifestOverlay.of(model);
        this.after = after;
        this.isShared = isShared;
    }

    /**
     * Returns the manifest with the modes filled in.
     *
     * @param desired a manifest in which every member has a segment
     * @param open the names of its pools that specify no mode
     * @param pruned selects the objects that are deleted if the manifest omits them; empty for none
     * @param isShared tests whether a node shares its link to the named segment with its host
     */
    public static Result complete(
            Manifest desired,
            Collection<String> open,
            ClusterState cluster,
            Optional<LabelSelector> pruned,
            Predicate<String> isShared) {
        if (open.isEmpty()) {
            return new Result(desired, List.of());
        }
        var inference = new ForwardingInference(
                cluster.model(), new ManifestOverlay(desired, cluster.model(), pruned), isShared);
        inference.choose(new TreeSet<>(open));
        return new Result(
                desired.withPools(desired.pools().stream()
                        .map(pool -> Optional.ofNullable(inference.modes.get(pool.name()))
                                .map(pool::withForwarding)
                                .orElse(pool))
                        .toList()),
                inference.warnings());
    }

    /** A pool and its fallback need the same mode, so a choice can force another. */
    private void choose(SortedSet<String> open) {
        Deque<String> pending = new ArrayDeque<>(open);
        while (!pending.isEmpty()) {
            String name = pending.removeFirst();
            Optional<Pool> pool = after.pool(name).filter(_ -> open.contains(name) && !modes.containsKey(name));
            Optional<String> reason =
                    pool.flatMap(found -> obstacle(found, after).or(() -> sourceNatPartner(name)));
            Optional<Pool> existing = model.pool(name);
            Forwarding current = existing.map(Pool::forwarding).orElse(Forwarding.NAT);
            if (reason.isPresent()
                    && (current != Forwarding.NAT
                            || existing.map(this::maySwitch).orElse(true))) {
                modes.put(name, current == Forwarding.NAT ? Forwarding.SOURCE_NAT : current);
                if (current == Forwarding.NAT) {
                    switched.put(name, reason.get());
                }
                partners(name).forEach(pending::addLast);
            }
        }
    }

    /** An obstacle that exists already, for example after a link has changed, must not make an export a change. */
    private boolean maySwitch(Pool pool) {
        return (model.membersOf(pool.id()).isEmpty()
                        || model.listenersReaching(pool.id()).isEmpty())
                && obstacle(pool, before).isEmpty();
    }

    private Stream<String> partners(String pool) {
        return after.listenersReaching(pool).stream()
                .flatMap(listener -> listener.pool().equals(pool)
                        ? ManifestOverlay.fallbackOf(listener).stream()
                        : Stream.of(listener.pool()));
    }

    private Optional<String> sourceNatPartner(String pool) {
        return partners(pool)
                .flatMap(name -> after.pool(name).stream())
                .filter(other -> modes.getOrDefault(other.name(), other.forwarding()) == Forwarding.SOURCE_NAT)
                .findFirst()
                .map(other -> "it shares a listener with the source_nat pool " + other.name());
    }

    /** Returns the reason why NAT cannot serve the pool. */
    private Optional<String> obstacle(Pool pool, ManifestOverlay objects) {
        if (pool.singlePrimary()) {
            return Optional.of("it is a single-primary pool");
        }
        if (pool.logConnections()) {
            return Optional.of("it logs its connections");
        }
        List<CreateListener> listeners = objects.listenersReaching(pool.name());
        SortedSet<String> checked = new TreeSet<>();
        for (CreateMember member : objects.membersOf(pool)) {
            Segment segment = objects.segments().get(member.segment());
            IpAddress address = member.member().key().address();
            if (segment == null) {
                continue;
            }
            if (segment.isRemote(address)) {
                return Optional.of("member %s is behind a router".formatted(address));
            }
            Optional<String> reason = checked.add(segment.name()) ? obstacle(segment, listeners) : Optional.empty();
            if (reason.isPresent()) {
                return reason;
            }
        }
        // The members that DNS will add can be in any segment.
        Collection<Segment> all = objects.segments().values();
        return pool.dns().isPresent()
                        && all.stream()
                                .allMatch(
                                        segment -> obstacle(segment, listeners).isPresent())
                ? all.stream().findFirst().flatMap(segment -> obstacle(segment, listeners))
                : Optional.empty();
    }

    private Optional<String> obstacle(Segment segment, List<CreateListener> listeners) {
        if (segment.routed()) {
            return Optional.of("segment %s is routed".formatted(segment.name()));
        }
        return isShared.test(segment.name())
                ? Optional.of("segment %s is a shared link".formatted(segment.name()))
                : listeners.stream()
                        .map(listener -> listener.listener().vip())
                        .filter(segment::contains)
                        .findFirst()
                        .map(vip -> "VIP %s is in the members' segment %s".formatted(vip, segment.name()));
    }

    private List<String> warnings() {
        String consequence =
                "members see a node's address instead of the client's; forwarding direct or tunnel keeps it";
        if (switched.size() > LISTED_MAX) {
            return List.of("%d pools, among them %s, get forwarding source_nat, because nat cannot work there: %s"
                    .formatted(switched.size(), switched.firstKey(), consequence));
        }
        return switched.entrySet().stream()
                .map(pool -> "pool %s gets forwarding source_nat instead of nat, because %s: %s"
                        .formatted(pool.getKey(), pool.getValue(), consequence))
                .toList();
    }
}
