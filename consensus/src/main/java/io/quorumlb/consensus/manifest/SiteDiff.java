package io.quorumlb.consensus.manifest;

import io.quorumlb.consensus.machine.Command;
import io.quorumlb.consensus.machine.Command.CreateListener;
import io.quorumlb.consensus.machine.Command.CreateMember;
import io.quorumlb.consensus.machine.Outcome;
import io.quorumlb.consensus.manifest.SiteChange.Verb;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.model.LabelSelector;
import io.quorumlb.consensus.model.LoadBalancer;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Finds what has to change until a configuration is what a site asks for. Objects are known by their names; the order in
 * which the site has them does not matter.
 */
public final class SiteDiff {
    private final Site wanted;
    private final Site present;
    /** What goes if the wanted site does not have it. */
    private final Site owned;

    private SiteDiff(Site wanted, Site present, Site owned) {
        SortedSet<String> copied = copied(wanted, present);
        this.wanted = wanted;
        this.present = present.without(copied);
        this.owned = owned.without(copied);
    }

    /**
     * Returns the pools that have the members of another one when all is done: nobody creates or deletes these one by one.
     *
     * @throws FixedException if the wanted site has such a member
     */
    private static SortedSet<String> copied(Site wanted, Site present) {
        SortedSet<String> copied = present.copied();
        wanted.pools().forEach(pool -> copied.remove(pool.name()));
        copied.addAll(wanted.copied());
        wanted.members().stream()
                .filter(member -> copied.contains(member.pool()))
                .findFirst()
                .ifPresent(member -> {
                    throw new FixedException(
                            "members[%s].pool".formatted(Site.name(member)),
                            "members[%s]: pool '%s' follows '%s', and has its members as they are there: this is for %s/%s to say"
                                    .formatted(
                                            Site.name(member),
                                            member.pool(),
                                            followed(member.pool(), wanted, present),
                                            followed(member.pool(), wanted, present),
                                            member.member().name()));
                });
        return copied;
    }

    private static String followed(String pool, Site wanted, Site present) {
        return Stream.concat(wanted.pools().stream(), present.pools().stream())
                .filter(one -> one.name().equals(pool))
                .flatMap(one -> one.follow().stream())
                .findFirst()
                .map(FollowedPool::name)
                .orElse("");
    }

    /** What becomes of objects that the site does not have. */
    public enum Absent {
        KEPT,
        DELETED
    }

    /**
     * Returns what has to change for a site that has part of the objects.
     *
     * @param owned which objects are absent if the site does not have them
     */
    public static SitePlan between(Site wanted, Model present, Absent absent, LabelSelector owned) {
        Site all = Site.withCopies(present);
        Site deletable = switch (absent) {
            case KEPT -> new Site(List.of(), List.of(), List.of(), List.of());
            case DELETED -> all.chosenBy(owned);
        };
        Optional<Outcome.Refused> moved = anotherTable(wanted, all);
        if (moved.isPresent()) {
            return new SitePlan.Fixed(moved.get());
        }
        try {
            return new SitePlan.Changes(new SiteDiff(wanted, all, deletable).changes());
        } catch (FixedException e) {
            return new SitePlan.Fixed(e.refused());
        }
    }

    /**
     * Returns why a site cannot give a pool another table: that moves most of its slots, and some of it breaks connections. There is a
     * command that says so beforehand.
     */
    private static Optional<Outcome.Refused> anotherTable(Site wanted, Site present) {
        SortedMap<String, Pool> known = index(present.pools(), Pool::name);
        for (Pool pool : wanted.pools()) {
            Pool before = known.getOrDefault(pool.name(), pool);
            if (before.slots() != pool.slots()) {
                return Optional.of(
                        anotherTable(pool, "slots", before.slots(), pool.slots(), "--slots " + pool.slots()));
            }
            if (before.algorithm() != pool.algorithm()) {
                String number = pool.algorithm().name().substring(1);
                return Optional.of(
                        anotherTable(pool, "algorithm", before.algorithm(), pool.algorithm(), "--algorithm " + number));
            }
        }
        return Optional.empty();
    }

    private static Outcome.Refused anotherTable(Pool pool, String field, Object before, Object after, String option) {
        return new Outcome.Refused(
                Outcome.Cause.INVALID,
                "pools[%s].%s".formatted(pool.name(), field),
                "pools[%s]: %s is %s and cannot become %s by a site: 'lbctl pool upgrade %s %s --plan' shows what that moves, without --plan it is done"
                        .formatted(pool.name(), field, before, after, pool.name(), option));
    }

    /**
     * Returns what makes one site of another.
     *
     * @throws FixedException if nothing does
     */
    static List<SiteChange> changes(Site wanted, Site present) {
        return new SiteDiff(wanted, present, present).changes();
    }

    /**
     * What goes, goes first, so that a pool all of whose members are replaced gets a new base; but what others stand on comes
     * before them and goes after them.
     */
    private List<SiteChange> changes() {
        List<SiteChange> changes = new ArrayList<>();
        changes.addAll(absent(
                ObjectKind.LISTENER,
                owned.listeners(),
                wanted.listeners(),
                Site::name,
                (CreateListener _, String name) -> new Command.DeleteListener(name)));
        changes.addAll(absent(
                ObjectKind.MEMBER,
                owned.members(),
                wanted.members(),
                Site::name,
                (CreateMember member, String _) ->
                        new Command.DeleteMember(member.pool(), member.member().name())));
        changes.addAll(wanted(
                ObjectKind.SEGMENT,
                present.segments(),
                wanted.segments(),
                Segment::name,
                Command.CreateSegment::new,
                ObjectEdits::of));
        changes.addAll(wanted(
                ObjectKind.POOL,
                present.pools(),
                wanted.pools(),
                Pool::name,
                Command.CreatePool::new,
                ObjectEdits::of));
        changes.addAll(wanted(
                ObjectKind.MEMBER,
                present.members(),
                wanted.members(),
                Site::name,
                (CreateMember member) -> member,
                ObjectEdits::of));
        changes.addAll(wanted(
                ObjectKind.LOAD_BALANCER,
                present.loadBalancers(),
                wanted.loadBalancers(),
                LoadBalancer::name,
                Command.CreateLoadBalancer::new,
                ObjectEdits::of));
        changes.addAll(wanted(
                ObjectKind.LISTENER,
                present.listeners(),
                wanted.listeners(),
                Site::name,
                (CreateListener listener) -> listener,
                ObjectEdits::of));
        changes.addAll(absent(
                ObjectKind.LOAD_BALANCER,
                owned.loadBalancers(),
                wanted.loadBalancers(),
                LoadBalancer::name,
                (LoadBalancer _, String name) -> new Command.DeleteLoadBalancer(name)));
        changes.addAll(absent(
                ObjectKind.POOL,
                owned.pools(),
                wanted.pools(),
                Pool::name,
                (Pool _, String name) -> new Command.DeletePool(name)));
        changes.addAll(absent(
                ObjectKind.SEGMENT,
                owned.segments(),
                wanted.segments(),
                Segment::name,
                (Segment _, String name) -> new Command.DeleteSegment(name)));
        return changes;
    }

    private static <T> List<SiteChange> absent(
            ObjectKind kind,
            List<T> have,
            List<T> want,
            Function<T, String> name,
            BiFunction<T, String, Command.Edit> delete) {
        SortedMap<String, T> gone = index(have, name);
        want.forEach(object -> gone.remove(name.apply(object)));
        List<SiteChange> changes = new ArrayList<>();
        gone.forEach((text, object) -> changes.add(SiteChange.delete(kind, text, delete.apply(object, text))));
        return changes;
    }

    private static <T> List<SiteChange> wanted(
            ObjectKind kind,
            List<T> have,
            List<T> want,
            Function<T, String> name,
            Function<T, Command.Edit> create,
            BiFunction<T, T, List<Command.Edit>> edits) {
        SortedMap<String, T> known = index(have, name);
        List<SiteChange> changes = new ArrayList<>();
        for (T object : want) {
            String text = name.apply(object);
            Optional<T> before = Optional.ofNullable(known.get(text));
            if (before.isEmpty()) {
                changes.add(SiteChange.create(kind, text, create.apply(object)));
            } else if (!before.get().equals(object)) {
                changes.add(new SiteChange(kind, text, Verb.SET, edits.apply(before.get(), object)));
            }
        }
        return changes;
    }

    private static <T> SortedMap<String, T> index(List<T> objects, Function<T, String> name) {
        SortedMap<String, T> index = new TreeMap<>();
        objects.forEach(object -> index.put(name.apply(object), object));
        return index;
    }
}
