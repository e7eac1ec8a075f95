package io.quorumlb.consensus.manifest;

import io.quorumlb.consensus.field.MemberFields;
import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.DepartingMembers;
import io.quorumlb.consensus.machine.state.OutgoingMembers;
import io.quorumlb.consensus.manifest.PlannedChange.Verb;
import io.quorumlb.consensus.manifest.UndoPlan.Conflict;
import io.quorumlb.consensus.model.ConfigObject;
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
public final class UndoPlanner {
    private final ClusterState state;
    private final Revision revision;
    private final SortedMap<Long, Configuration> since;
    private final Model before;
    private final Model after;
    private final Model now;
    private final List<Command.Edit> edits = new ArrayList<>();
    private final List<Conflict> conflicts = new ArrayList<>();

    private UndoPlanner(ClusterState state, Revision revision) {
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
                .map(known -> new UndoPlanner(state, known).plan())
                .orElseGet(UndoPlan.Unknown::new);
    }

    private Model model(long number) {
        return Optional.ofNullable(since.get(number))
                .map(Configuration::model)
                .orElseThrow(
                        () -> new IllegalStateException("revision %d is missing in the history".formatted(number)));
    }

    private UndoPlan plan() {
        if (revision.cause() == Revision.Cause.DNS) {
            return irreversible();
        }
        List<PlannedChange> inverse;
        try {
            inverse = ManifestDiff.changes(Manifest.of(before), Manifest.withCopies(after));
        } catch (ImmutableFieldException e) {
            return new UndoPlan.Blocked(List.of(new Conflict(e.rejection().message(), 0)));
        }
        SortedSet<String> touched = touched();
        inverse.forEach(change -> {
            if (touched.contains(key(change.kind(), change.name()))) {
                merge(change);
            } else {
                edits.addAll(change.edits());
            }
        });
        checkRelinkedPools(touched);
        revertCeilings();
        revertOutgoingDrains();
        if (!conflicts.isEmpty()) {
            return new UndoPlan.Blocked(conflicts);
        }
        List<Command.Edit> gapless =
                ExactServices.replacedBetween(before, after).awaitingReplacements(edits);
        Optional<UndoPlan> timed = new TimerUndo(state, revision, since).plan(gapless);
        if (timed.isPresent()) {
            return timed.get();
        }
        boolean revertible = !inverse.isEmpty() || !edits.isEmpty() || ceilingsChanged();
        return revertible
                ? new UndoPlan.Possible(new Command.Batch(ManifestDiff.deletionsFirst(gapless)))
                : irreversible();
    }

    /** No manifest lists an outgoing member. */
    private void revertOutgoingDrains() {
        revision.reverseDelta()
                .members()
                .old()
                .forEach((id, old) -> now.members()
                        .find(id)
                        .filter(member -> old.retired() && OutgoingMembers.contains(state, member))
                        .filter(member -> OutgoingMembers.isDrained(member) != OutgoingMembers.isDrained(old))
                        .ifPresent(member -> edits.add(Command.setMemberAdmin(
                                now.pools().find(member.poolId()).orElseThrow().name(),
                                DepartingMembers.reference(member),
                                OutgoingMembers.asConfigured(old).admin()))));
    }

    private UndoPlan irreversible() {
        return new UndoPlan.Blocked(
                List.of(new Conflict("revision %d: %s".formatted(revision.number(), nothingToRevert()), 0)));
    }

    private String nothingToRevert() {
        return switch (revision.cause()) {
            case WRITE, GATEWAYS ->
                "it changed no object field; an action that affects only one generation, such as a guard override or"
                        + " a compaction, cannot be reverted";
            case DNS -> "members followed their pool's DNS name: change the records, or drain the members";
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
        touched(ObjectKind.PREFIX_LIST, after.prefixLists(), now.prefixLists(), names);
        for (int id : now.members().changedSince(after.members())) {
            for (Model model : List.of(after, now)) {
                model.members().find(id).ifPresent(member -> names.add(key(ObjectKind.MEMBER, name(model, member))));
            }
        }
        return Collections.unmodifiableSortedSet(names);
    }

    private static <T extends ConfigObject> void touched(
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
    private void merge(PlannedChange change) {
        Manifest original = Manifest.of(before, change.kind(), change.name());
        Manifest left = Manifest.of(after, change.kind(), change.name());
        Manifest current = Manifest.of(now, change.kind(), change.name());
        if (current.equals(left)) {
            edits.addAll(change.edits());
            return;
        }
        if (current.equals(original)) {
            return;
        }
        SortedSet<Aspect> changed = aspects(left, current);
        SortedSet<Aspect> missing = aspects(current, original);
        if (change.verb() != Verb.SET || changed.contains(Aspect.EXISTENCE) || missing.contains(Aspect.EXISTENCE)) {
            addConflict(change.kind(), change.name(), Aspect.EXISTENCE);
            return;
        }
        for (Command.Edit edit : change.edits()) {
            Aspect aspect = Aspect.of(edit);
            if (!changed.contains(aspect)) {
                edits.add(edit);
            } else if (missing.contains(aspect)) {
                addConflict(change.kind(), change.name(), aspect);
            }
        }
    }

    /** Relinking a pool would discard later changes to its members, so those are conflicts. */
    private void checkRelinkedPools(SortedSet<String> touched) {
        for (Command.Edit edit : edits) {
            if (edit instanceof Command.UpdatePool(String pool, var patch)
                    && patch.get(PoolFields.FOLLOW).filter(Optional::isPresent).isPresent()) {
                touched.stream()
                        .filter(key -> key.startsWith(key(ObjectKind.MEMBER, pool + "/")))
                        .findFirst()
                        .ifPresent(key -> addConflict(
                                ObjectKind.MEMBER,
                                key.substring(key(ObjectKind.MEMBER, "").length()),
                                Aspect.EXISTENCE));
            }
        }
    }

    /** Returns true if the pool is linked after the edits. */
    private boolean isLinkedAfterEdits(String pool) {
        boolean follows = now.pool(pool).flatMap(Pool::follow).isPresent();
        for (Command.Edit edit : edits) {
            switch (edit) {
                case Command.CreatePool(var created)
                when created.name().equals(pool) -> follows = created.follow().isPresent();
                case Command.UpdatePool(String name, var patch)
                when name.equals(pool) ->
                    follows = patch.get(PoolFields.FOLLOW)
                            .map(Optional::isPresent)
                            .orElse(follows);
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
    private static SortedSet<Aspect> aspects(Manifest from, Manifest to) {
        SortedSet<Aspect> aspects = new TreeSet<>();
        try {
            ManifestDiff.changes(to, from).stream()
                    .flatMap(change -> change.edits().stream())
                    .map(Aspect::of)
                    .forEach(aspects::add);
        } catch (ImmutableFieldException _) {
            aspects.add(Aspect.EXISTENCE);
        }
        return aspects;
    }

    private void addConflict(ObjectKind kind, String name, Aspect aspect) {
        long later = lastChange(
                kind, name, aspect.equals(Aspect.EXISTENCE) ? _ -> true : aspects -> aspects.contains(aspect));
        String object = "%s %s".formatted(kind.displayName(), name);
        Manifest current = Manifest.of(now, kind, name);
        boolean deleted = current.equals(Manifest.of(Model.empty(), kind, name));
        boolean existed = after.object(kind, name).isPresent();
        String reason;
        if (deleted) {
            reason = object + " has been deleted since";
        } else if (!existed) {
            reason = "another %s has been created since".formatted(object);
        } else if (aspect.equals(Aspect.EXISTENCE)) {
            reason = object + " has changed since";
        } else {
            reason = "%s of %s has changed since".formatted(aspect, object);
        }
        conflicts.add(new Conflict(reason, later));
    }

    /** Returns the last revision that changed the given aspects of an object, or 0 if none did. */
    private long lastChange(ObjectKind kind, String name, Predicate<SortedSet<Aspect>> filter) {
        long found = 0;
        Manifest one = Manifest.of(after, kind, name);
        for (Configuration later : since.tailMap(revision.number() + 1).values()) {
            Manifest next = Manifest.of(later.model(), kind, name);
            if (!next.equals(one) && filter.test(aspects(one, next))) {
                found = later.revision();
            }
            one = next;
        }
        return found;
    }

    /** Reverts member ceilings, which manifests do not cover. */
    private void revertCeilings() {
        SortedMap<String, Aspect> done = new TreeMap<>();
        edits.forEach(edit -> {
            switch (edit) {
                case Command.CreateMember create -> done.put(Manifest.name(create), Aspect.EXISTENCE);
                case Command.UpdateMember(String pool, String member, var patch)
                when patch.sets(MemberFields.WEIGHT) -> done.put(pool + "/" + member, Aspect.WEIGHT);
                default -> {
                    // No other edit changes a ceiling.
                }
            }
        });
        revision.reverseDelta().members().old().forEach((id, old) -> {
            if (!old.retired()
                    && before.pools().find(old.poolId()).filter(Pool::portPool).isEmpty()
                    && !isLinkedAfterEdits(
                            name(before, old).substring(0, name(before, old).indexOf('/')))) {
                ceiling(id, old, Optional.ofNullable(done.get(name(before, old))));
            }
        });
    }

    private void ceiling(int id, Member old, Optional<Aspect> done) {
        String pool = name(before, old).substring(0, name(before, old).indexOf('/'));
        Optional<Member> left = after.members().find(id).filter(member -> !member.retired());
        Optional<Member> current = now.members().find(id).filter(member -> !member.retired());
        boolean whole = old.ceiling() == old.weight();
        if (done.equals(Optional.of(Aspect.EXISTENCE))) {
            if (!whole) {
                edits.add(Command.setMemberCeiling(pool, old.name(), old.ceiling()));
            }
            return;
        }
        if (left.isEmpty() || current.isEmpty()) {
            return;
        }
        boolean reweighted = left.get().weight() != old.weight();
        if (done.isEmpty() && (reweighted || left.get().ceiling() == old.ceiling())) {
            // There is nothing to revert, or the weight conflict is already reported.
            return;
        }
        boolean untouched = current.get().ceiling() == left.get().ceiling();
        long later = untouched ? 0 : lastCeilingWrite(id);
        if (later != 0 && current.get().ceiling() != old.ceiling()) {
            conflicts.add(new Conflict(
                    "%s of member %s has changed since".formatted(Aspect.CEILING, name(before, old)), later));
        } else if (done.isPresent() ? !whole : current.get().ceiling() != old.ceiling()) {
            int weight = done.isPresent() ? old.weight() : current.get().weight();
            edits.add(Command.setMemberCeiling(pool, old.name(), Math.min(old.ceiling(), weight)));
        }
    }

    /** Returns the last revision in which a client set the member's ceiling. Ramp steps do not count, unless evicted. */
    private long lastCeilingWrite(int id) {
        long found = 0;
        Optional<Integer> one = ceiling(after, id);
        for (Configuration later : since.tailMap(revision.number() + 1).values()) {
            Optional<Integer> next = ceiling(later.model(), id);
            boolean written = state.revisions()
                    .revision(later.revision())
                    .map(by -> by.cause() == Revision.Cause.WRITE)
                    .orElse(true);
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
        return revision.reverseDelta().members().old().entrySet().stream()
                .anyMatch(old -> !old.getValue().retired()
                        && ceiling(after, old.getKey())
                                .filter(ceiling -> ceiling != old.getValue().ceiling())
                                .isPresent());
    }
}
