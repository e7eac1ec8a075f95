package io.quorumlb.consensus.manifest;

import io.quorumlb.consensus.machine.ClusterState;
import io.quorumlb.consensus.machine.Command;
import io.quorumlb.consensus.manifest.SiteChange.Verb;
import io.quorumlb.consensus.manifest.UndoPlan.Obstacle;
import io.quorumlb.consensus.model.Configured;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.revision.Configuration;
import io.quorumlb.consensus.revision.Revision;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Plans the undo of one revision as a three-way merge: the fields that it changed get their previous values, and
 * everything else stays as it is now. A later change to the same field is never overwritten; it is reported as a
 * conflict.
 */
public final class Undoing {
    private final ClusterState state;
    private final Revision revision;
    private final SortedMap<Long, Configuration> since;
    private final Model before;
    private final Model after;
    private final Model now;
    private final List<Command.Edit> edits = new ArrayList<>();
    private final List<Obstacle> obstacles = new ArrayList<>();

    private Undoing(ClusterState state, Revision revision) {
        this.state = state;
        this.revision = revision;
        this.since = state.revisions().configurations(state.configuration(), revision.number() - 1);
        this.before = model(revision.number() - 1);
        this.after = model(revision.number());
        this.now = state.model();
    }

    /** Returns the plan for reverting a revision. The state machine still validates the resulting command. */
    public static UndoPlan of(ClusterState state, long revision) {
        return state.revisions()
                .revision(revision)
                .map(known -> new Undoing(state, known).plan())
                .orElseGet(UndoPlan.Unknown::new);
    }

    private Model model(long number) {
        return Optional.ofNullable(since.get(number))
                .map(Configuration::model)
                .orElseThrow(
                        () -> new IllegalStateException("revision %d is missing in the history".formatted(number)));
    }

    private UndoPlan plan() {
        List<SiteChange> back;
        try {
            back = SiteDiff.changes(Site.of(before), Site.withCopies(after));
        } catch (FixedException e) {
            return new UndoPlan.Blocked(List.of(new Obstacle(e.refused().message(), 0)));
        }
        SortedSet<String> touched = touched();
        back.forEach(change -> {
            if (touched.contains(key(change.kind(), change.name()))) {
                merge(change);
            } else {
                edits.addAll(change.edits());
            }
        });
        followed(touched);
        ceilings();
        if (!obstacles.isEmpty()) {
            return new UndoPlan.Blocked(obstacles);
        }
        Optional<UndoPlan> timed = new TimersBack(state, revision, since).plan(edits);
        if (timed.isPresent()) {
            return timed.get();
        }
        boolean asked = !back.isEmpty() || !edits.isEmpty() || ceilingsChanged();
        return asked
                ? new UndoPlan.Possible(new Command.Batch(edits))
                : new UndoPlan.Blocked(
                        List.of(new Obstacle("revision %d: %s".formatted(revision.number(), nothing()), 0)));
    }

    private String nothing() {
        return switch (revision.cause()) {
            case WRITE ->
                "it changed no object field; an action that affects only one generation, such as a guard override or"
                        + " a compaction, cannot be reverted";
            case TIME -> "a timer expired, which cannot be reverted";
            case TRIAL -> "a new health monitor passed its trial, which cannot be reverted";
            case UPGRADE ->
                "a pool switched to the algorithm or slot count that an earlier revision requested: revert that"
                        + " revision instead";
        };
    }

    private static String key(ObjectKind kind, String name) {
        return kind + " " + name;
    }

    /** Returns the objects that changed after the revision, by kind and name. */
    private SortedSet<String> touched() {
        SortedSet<String> names = new TreeSet<>();
        touched(ObjectKind.SEGMENT, after.segments(), now.segments(), names);
        touched(ObjectKind.POOL, after.pools(), now.pools(), names);
        touched(ObjectKind.LISTENER, after.listeners(), now.listeners(), names);
        touched(ObjectKind.LOAD_BALANCER, after.loadBalancers(), now.loadBalancers(), names);
        for (int id : now.members().changedSince(after.members())) {
            for (Model model : List.of(after, now)) {
                model.members().find(id).ifPresent(member -> names.add(key(ObjectKind.MEMBER, name(model, member))));
            }
        }
        return Collections.unmodifiableSortedSet(names);
    }

    private static <T extends Configured> void touched(
            ObjectKind kind, IdMap<T> after, IdMap<T> now, SortedSet<String> names) {
        for (int id : now.changedSince(after)) {
            Optional.ofNullable(after.get(id)).ifPresent(object -> names.add(key(kind, object.name())));
            Optional.ofNullable(now.get(id)).ifPresent(object -> names.add(key(kind, object.name())));
        }
    }

    private static String name(Model model, Member member) {
        return model.pools().find(member.poolId()).map(Pool::name).orElse("") + "/" + member.name();
    }

    /** Merges the inverse change for an object that was modified after the revision. */
    private void merge(SiteChange change) {
        Site was = Site.of(before, change.kind(), change.name());
        Site left = Site.of(after, change.kind(), change.name());
        Site is = Site.of(now, change.kind(), change.name());
        if (is.equals(left)) {
            edits.addAll(change.edits());
            return;
        }
        if (is.equals(was)) {
            return;
        }
        SortedSet<Aspect> changed = aspects(left, is);
        SortedSet<Aspect> missing = aspects(is, was);
        if (change.verb() != Verb.SET || changed.contains(Aspect.EXISTENCE)) {
            block(change.kind(), change.name(), Aspect.EXISTENCE);
            return;
        }
        for (Command.Edit edit : change.edits()) {
            Aspect aspect = Aspect.of(edit);
            if (!changed.contains(aspect)) {
                edits.add(edit);
            } else if (missing.contains(aspect)) {
                block(change.kind(), change.name(), aspect);
            }
        }
    }

    /** Relinking a pool would discard later changes to its members, so those are conflicts. */
    private void followed(SortedSet<String> touched) {
        for (Command.Edit edit : edits) {
            if (edit instanceof Command.SetPoolFollow(String pool, var follow) && follow.isPresent()) {
                touched.stream()
                        .filter(key -> key.startsWith(key(ObjectKind.MEMBER, pool + "/")))
                        .findFirst()
                        .ifPresent(key -> block(
                                ObjectKind.MEMBER,
                                key.substring(key(ObjectKind.MEMBER, "").length()),
                                Aspect.EXISTENCE));
            }
        }
    }

    /** Returns true if the pool is linked after the edits. */
    private boolean follows(String pool) {
        boolean follows = now.pool(pool).flatMap(Pool::follow).isPresent();
        for (Command.Edit edit : edits) {
            switch (edit) {
                case Command.CreatePool(var made)
                when made.name().equals(pool) -> follows = made.follow().isPresent();
                case Command.SetPoolFollow(String name, var follow)
                when name.equals(pool) -> follows = follow.isPresent();
                default -> {
                    // No other edit changes the link.
                }
            }
        }
        return follows;
    }

    /**
     * Returns the aspects in which two versions of an object differ, or its existence if an immutable field differs.
     */
    private static SortedSet<Aspect> aspects(Site from, Site to) {
        SortedSet<Aspect> aspects = new TreeSet<>();
        try {
            SiteDiff.changes(to, from).stream()
                    .flatMap(change -> change.edits().stream())
                    .map(Aspect::of)
                    .forEach(aspects::add);
        } catch (FixedException _) {
            aspects.add(Aspect.EXISTENCE);
        }
        return aspects;
    }

    private void block(ObjectKind kind, String name, Aspect aspect) {
        long later = last(kind, name, aspect == Aspect.EXISTENCE ? _ -> true : aspects -> aspects.contains(aspect));
        String object = "%s %s".formatted(kind.word(), name);
        Site is = Site.of(now, kind, name);
        boolean gone = is.equals(Site.of(Model.empty(), kind, name));
        boolean wasThere = after.object(kind, name).isPresent();
        String what;
        if (gone) {
            what = object + " has been deleted since";
        } else if (!wasThere) {
            what = "another %s has been created since".formatted(object);
        } else if (aspect == Aspect.EXISTENCE) {
            what = object + " has changed since";
        } else {
            what = "%s of %s has changed since".formatted(aspect, object);
        }
        obstacles.add(new Obstacle(what, later));
    }

    /** Returns the last revision that changed the given aspects of an object, or 0 if none did. */
    private long last(ObjectKind kind, String name, Predicate<SortedSet<Aspect>> wanted) {
        long found = 0;
        Site one = Site.of(after, kind, name);
        for (Configuration later : since.tailMap(revision.number() + 1).values()) {
            Site next = Site.of(later.model(), kind, name);
            if (!next.equals(one) && wanted.test(aspects(one, next))) {
                found = later.revision();
            }
            one = next;
        }
        return found;
    }

    /** Reverts member ceilings, which manifests do not cover. */
    private void ceilings() {
        SortedMap<String, Aspect> done = new TreeMap<>();
        edits.forEach(edit -> {
            switch (edit) {
                case Command.CreateMember create -> done.put(Site.name(create), Aspect.EXISTENCE);
                case Command.SetMemberWeight(String pool, String member, int _) ->
                    done.put(pool + "/" + member, Aspect.WEIGHT);
                default -> {
                    // No other edit changes a ceiling.
                }
            }
        });
        revision.replaced().members().old().forEach((id, old) -> {
            if (!old.retired()
                    && !follows(name(before, old).substring(0, name(before, old).indexOf('/')))) {
                ceiling(id, old, Optional.ofNullable(done.get(name(before, old))));
            }
        });
    }

    private void ceiling(int id, Member old, Optional<Aspect> done) {
        String pool = name(before, old).substring(0, name(before, old).indexOf('/'));
        Optional<Member> left = after.members().find(id).filter(member -> !member.retired());
        Optional<Member> is = now.members().find(id).filter(member -> !member.retired());
        boolean whole = old.ceiling() == old.weight();
        if (done.equals(Optional.of(Aspect.EXISTENCE))) {
            if (!whole) {
                edits.add(new Command.SetMemberCeiling(pool, old.name(), old.ceiling()));
            }
            return;
        }
        if (left.isEmpty() || is.isEmpty()) {
            return;
        }
        boolean weighed = left.get().weight() != old.weight();
        if (done.isEmpty() && (weighed || left.get().ceiling() == old.ceiling())) {
            // There is nothing to revert, or the weight conflict is already reported.
            return;
        }
        boolean untouched = is.get().ceiling() == left.get().ceiling();
        long later = untouched ? 0 : asked(id);
        if (later != 0 && is.get().ceiling() != old.ceiling()) {
            obstacles.add(new Obstacle(
                    "%s of member %s has changed since".formatted(Aspect.CEILING, name(before, old)), later));
        } else if (done.isPresent() ? !whole : is.get().ceiling() != old.ceiling()) {
            int weight = done.isPresent() ? old.weight() : is.get().weight();
            edits.add(new Command.SetMemberCeiling(pool, old.name(), Math.min(old.ceiling(), weight)));
        }
    }

    /** Returns the last revision in which a client set the member's ceiling. Ramp steps do not count. */
    private long asked(int id) {
        long found = 0;
        Optional<Integer> one = ceiling(after, id);
        for (Configuration later : since.tailMap(revision.number() + 1).values()) {
            Optional<Integer> next = ceiling(later.model(), id);
            boolean written = state.revisions()
                    .revision(later.revision())
                    .filter(by -> by.cause() == Revision.Cause.WRITE)
                    .isPresent();
            if (!next.equals(one) && written) {
                found = later.revision();
            }
            one = next;
        }
        return found;
    }

    private static Optional<Integer> ceiling(Model model, int id) {
        return model.members().find(id).map(Member::ceiling);
    }

    private boolean ceilingsChanged() {
        return revision.replaced().members().old().entrySet().stream()
                .anyMatch(old -> !old.getValue().retired()
                        && ceiling(after, old.getKey())
                                .filter(ceiling -> ceiling != old.getValue().ceiling())
                                .isPresent());
    }
}
