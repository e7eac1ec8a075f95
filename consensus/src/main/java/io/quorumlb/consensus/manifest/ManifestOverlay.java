package io.quorumlb.consensus.manifest;

import io.quorumlb.consensus.machine.command.Command.CreateListener;
import io.quorumlb.consensus.machine.command.Command.CreateMember;
import io.quorumlb.consensus.model.ConfigObject;
import io.quorumlb.consensus.model.LabelSelector;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.EmptyPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The objects that exist after a manifest has been applied, before they are validated. A lookup costs as much as the
 * pool that it concerns.
 */
final class ManifestOverlay {
    private final Model model;
    private final Optional<LabelSelector> pruned;
    private final SortedMap<String, Segment> segments = new TreeMap<>();
    private final SortedMap<String, Pool> pools = new TreeMap<>();
    private final SortedMap<String, List<CreateMember>> members = new TreeMap<>();
    private final SortedMap<String, List<CreateListener>> listeners = new TreeMap<>();
    private final SortedSet<String> memberNames = new TreeSet<>();
    private final SortedSet<String> listenerNames = new TreeSet<>();

    /** Takes the selector of the objects that are deleted if the manifest omits them; empty for none. */
    ManifestOverlay(Manifest manifest, Model model, Optional<LabelSelector> pruned) {
        this.model = model;
        this.pruned = pruned;
        model.segments().values().stream().filter(this::isKept).forEach(kept -> segments.put(kept.name(), kept));
        manifest.segments().forEach(segment -> segments.put(segment.name(), segment));
        manifest.pools().forEach(pool -> pools.put(pool.name(), pool));
        for (CreateMember member : manifest.members()) {
            memberNames.add(Manifest.name(member));
            members.computeIfAbsent(member.pool(), _ -> new ArrayList<>()).add(member);
        }
        for (CreateListener listener : manifest.listeners()) {
            listenerNames.add(Manifest.name(listener));
            listeners.computeIfAbsent(listener.pool(), _ -> new ArrayList<>()).add(listener);
            fallbackOf(listener)
                    .ifPresent(pool -> listeners
                            .computeIfAbsent(pool, _ -> new ArrayList<>())
                            .add(listener));
        }
    }

    /** Returns the view of a configuration without changes. */
    static ManifestOverlay of(Model model) {
        return new ManifestOverlay(new Manifest(List.of(), List.of(), List.of(), List.of()), model, Optional.empty());
    }

    static Optional<String> fallbackOf(CreateListener listener) {
        return listener.listener().whenEmpty() instanceof EmptyPolicy.FallbackPool(String pool)
                ? Optional.of(pool)
                : Optional.empty();
    }

    private boolean isKept(ConfigObject object) {
        return pruned.filter(selector -> selector.matches(object.meta().labels()))
                .isEmpty();
    }

    /** Returns the segments by name. */
    SortedMap<String, Segment> segments() {
        return segments;
    }

    Optional<Pool> pool(String name) {
        return Optional.ofNullable(pools.get(name)).or(() -> model.pool(name));
    }

    /** Returns a pool's members; for a linked pool, those of its source. */
    List<CreateMember> membersOf(Pool pool) {
        String source = pool.follow().map(followed -> followed.name()).orElse(pool.name());
        boolean discovers = pool(source).flatMap(Pool::dns).isPresent();
        List<CreateMember> all = new ArrayList<>(members.getOrDefault(source, List.of()));
        model.pool(source).stream()
                .flatMap(existing -> model.presentMembersOf(existing.id()).stream())
                .filter(member ->
                        isKept(member) || (discovers && member.discovery().isPresent()))
                .map(member -> Manifest.named(member, model))
                .filter(member -> !memberNames.contains(Manifest.name(member)))
                .forEach(all::add);
        return all;
    }

    /** Returns the listeners that use a pool, also as their fallback. */
    List<CreateListener> listenersReaching(String pool) {
        List<CreateListener> all = new ArrayList<>(listeners.getOrDefault(pool, List.of()));
        model.pool(pool).stream()
                .flatMap(existing -> Stream.concat(Stream.of(existing), model.portPoolsOf(pool).stream()))
                .flatMap(existing -> model.listenersReaching(existing.id()).stream())
                .filter(listener -> isKept(listener) && !listenerNames.contains(listener.name()))
                .forEach(listener -> all.add(Manifest.named(listener, model)));
        return all;
    }
}
