package io.quorumlb.consensus.manifest;

import io.quorumlb.consensus.machine.Command.CreateListener;
import io.quorumlb.consensus.machine.Command.CreateMember;
import io.quorumlb.consensus.model.LabelSelector;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.LoadBalancer;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.ObjectMeta;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.PoolUpgrade;
import io.quorumlb.consensus.model.Segment;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A desired configuration without IDs, in which objects refer to each other by name. Transient settings, namely guard
 * overrides and member ceilings, are not part of it.
 *
 * @param segments sorted by name
 * @param pools sorted by name
 * @param members sorted by pool and name
 * @param listeners sorted by name
 * @param loadBalancers sorted by name
 */
public record Site(
        List<Segment> segments,
        List<Pool> pools,
        List<CreateMember> members,
        List<CreateListener> listeners,
        List<LoadBalancer> loadBalancers) {
    /**
     * Sorts the objects and strips IDs and transient settings.
     *
     * @throws IllegalArgumentException naming a duplicate object
     */
    public Site {
        segments = byName("segments", segments, Segment::name, Site::lasting);
        pools = byName("pools", pools, Pool::name, Site::lasting);
        members = byName("members", members, Site::name, Site::lasting);
        listeners = byName("listeners", listeners, Site::name, Site::lasting);
        loadBalancers = byName("load_balancers", loadBalancers, LoadBalancer::name, Site::lasting);
    }

    /** Creates a manifest without load balancers. */
    public Site(List<Segment> segments, List<Pool> pools, List<CreateMember> members, List<CreateListener> listeners) {
        this(segments, pools, members, listeners, List.of());
    }

    /** Returns the manifest of a model, omitting the copied members of linked pools. */
    public static Site of(Model model) {
        Site all = withCopies(model);
        return all.without(all.copied());
    }

    /** Returns the names of the linked pools. */
    SortedSet<String> copied() {
        return pools.stream()
                .filter(pool -> pool.follow().isPresent())
                .map(Pool::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns a copy without the members of the given pools. */
    Site without(SortedSet<String> membersOf) {
        return membersOf.isEmpty()
                ? this
                : new Site(
                        segments,
                        pools,
                        members.stream()
                                .filter(member -> !membersOf.contains(member.pool()))
                                .toList(),
                        listeners,
                        loadBalancers);
    }

    /** Returns all objects of a model, including the members of linked pools but not retired members. */
    public static Site withCopies(Model model) {
        return new Site(
                List.copyOf(model.segments().values()),
                List.copyOf(model.pools().values()),
                model.members().values().stream()
                        .filter(member -> !member.retired())
                        .map(member -> named(member, model))
                        .toList(),
                model.listeners().values().stream()
                        .map(listener -> named(listener, model))
                        .toList(),
                List.copyOf(model.loadBalancers().values()));
    }

    /** Returns the objects whose labels match the selector. */
    public Site chosenBy(LabelSelector selector) {
        if (selector.equals(LabelSelector.ALL)) {
            return this;
        }
        return new Site(
                chosen(segments, Segment::meta, selector),
                chosen(pools, Pool::meta, selector),
                chosen(members, wanted -> wanted.member().meta(), selector),
                chosen(listeners, wanted -> wanted.listener().meta(), selector),
                chosen(loadBalancers, LoadBalancer::meta, selector));
    }

    private static <T> List<T> chosen(List<T> objects, Function<T, ObjectMeta> meta, LabelSelector selector) {
        return objects.stream()
                .filter(object -> selector.chooses(meta.apply(object).labels()))
                .toList();
    }

    /** Returns a manifest with only the named object, or an empty one if the object does not exist. */
    static Site of(Model model, ObjectKind kind, String name) {
        return model.object(kind, name)
                .map(object -> switch (object) {
                    case Segment segment -> new Site(List.of(segment), List.of(), List.of(), List.of());
                    case Pool pool -> new Site(List.of(), List.of(pool), List.of(), List.of());
                    case Member member -> new Site(List.of(), List.of(), List.of(named(member, model)), List.of());
                    case Listener listener ->
                        new Site(List.of(), List.of(), List.of(), List.of(named(listener, model)));
                    case LoadBalancer owner -> new Site(List.of(), List.of(), List.of(), List.of(), List.of(owner));
                })
                .orElseGet(() -> new Site(List.of(), List.of(), List.of(), List.of()));
    }

    private static CreateMember named(Member member, Model model) {
        return new CreateMember(
                name(model.pools(), member.poolId(), Pool::name),
                name(model.segments(), member.segmentId(), Segment::name),
                member);
    }

    private static CreateListener named(Listener listener, Model model) {
        return new CreateListener(name(model.pools(), listener.poolId(), Pool::name), listener);
    }

    private static <T> String name(SortedMap<Integer, T> objects, int id, Function<T, String> name) {
        return Optional.ofNullable(objects.get(id)).map(name).orElse("");
    }

    private static <T> List<T> byName(String kind, List<T> objects, Function<T, String> name, Function<T, T> lasting) {
        SortedMap<String, T> sorted = new TreeMap<>(Comparator.naturalOrder());
        for (T object : objects) {
            if (sorted.putIfAbsent(name.apply(object), lasting.apply(object)) != null) {
                throw new IllegalArgumentException(
                        "site.%s: '%s' is defined twice".formatted(kind, name.apply(object)));
            }
        }
        return List.copyOf(sorted.values());
    }

    /** Returns the member's name, qualified by its pool. */
    static String name(CreateMember wanted) {
        return wanted.pool() + "/" + wanted.member().name();
    }

    static String name(CreateListener wanted) {
        return wanted.listener().name();
    }

    private static Segment lasting(Segment segment) {
        return segment.withId(0).withMeta(segment.meta().at(0));
    }

    private static LoadBalancer lasting(LoadBalancer owner) {
        return owner.withId(0).withMeta(owner.meta().at(0));
    }

    /** A pending upgrade counts as the desired algorithm and slot count. */
    private static Pool lasting(Pool pool) {
        return new Pool(
                0,
                pool.name(),
                pool.upgrade().map(PoolUpgrade::algorithm).orElse(pool.algorithm()),
                pool.upgrade().map(PoolUpgrade::slots).orElse(pool.slots()),
                pool.monitor(),
                pool.guards(),
                Optional.empty(),
                pool.minEligible(),
                false,
                pool.follow(),
                Optional.empty(),
                pool.meta().at(0));
    }

    private static CreateMember lasting(CreateMember wanted) {
        Member member = wanted.member();
        return new CreateMember(
                wanted.pool(),
                wanted.segment(),
                member.placed(0, 0, 0).withMeta(member.meta().at(0)));
    }

    private static CreateListener lasting(CreateListener wanted) {
        Listener listener = wanted.listener();
        return new CreateListener(
                wanted.pool(), listener.placed(0, 0).withMeta(listener.meta().at(0)));
    }
}
