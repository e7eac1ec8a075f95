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
 * Computes the changes that bring the configuration in line with a manifest. Objects are matched by name, and their
 * order in the manifest does not matter.
 */
public final class SiteDiff {
    private final Site wanted;
    private final Site present;
    /** The objects to delete if the manifest omits them. */
    private final Site owned;

    private SiteDiff(Site wanted, Site present, Site owned) {
        SortedSet<String> copied = copied(wanted, present);
        this.wanted = wanted;
        this.present = present.without(copied);
        this.owned = owned.without(copied);
    }

    /**
     * Returns the pools that are linked after the changes. Their members are never created or deleted individually.
     *
     * @throws FixedException if the manifest lists a member of such a pool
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
                            "members[%s]: pool '%s' follows '%s' and mirrors its members: define %s/%s instead"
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

    /** The treatment of existing objects that the manifest omits. */
    public enum Absent {
        KEPT,
        DELETED
    }

    /**
     * Returns the plan for a manifest that may cover only some of the objects.
     *
     * @param owned selects the objects that count as absent if the manifest omits them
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
     * Rejects a change of a pool's algorithm or slot count. It moves most slots and can break connections, so it has
     * its own command with a preview.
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
                "pools[%s]: a manifest cannot change %s from %s to %s: preview the change with 'lbctl pool upgrade %s %s --plan', then run it without --plan"
                        .formatted(pool.name(), field, before, after, pool.name(), option));
    }

    /**
     * Returns the changes that turn the current manifest into the desired one.
     *
     * @throws FixedException if an immutable field differs
     */
    static List<SiteChange> changes(Site wanted, Site present) {
        return new SiteDiff(wanted, present, present).changes();
    }

    /**
     * Orders the changes. Listeners and members are deleted first, so that a pool whose members are all replaced gets a
     * new base. Dependencies are created before their dependents and deleted after them.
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
