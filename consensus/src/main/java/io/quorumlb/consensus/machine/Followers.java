package io.quorumlb.consensus.machine;

import io.quorumlb.consensus.machine.Checks.Finding;
import io.quorumlb.consensus.machine.Outcome.Cause;
import io.quorumlb.consensus.machine.Outcome.Refused;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Pool;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Keeps the members of linked pools in sync with the pools that they follow. It runs once after the last edit of a
 * transaction, so individual edits need not handle the copies.
 */
final class Followers {
    private final Draft draft;
    private final Model edited;
    private final List<Pool> pools;

    /** Inspects a transaction after its last edit. */
    Followers(Draft draft) {
        this.draft = draft;
        this.edited = draft.model();
        this.pools = edited.pools().values().stream()
                .filter(pool -> pool.follow().isPresent())
                .toList();
    }

    /** Records an edit of a linked pool's member. The edit is rejected unless the same write unlinks the pool. */
    static void note(Draft draft, Command.Edit edit) {
        Subject subject = Subject.of(edit);
        if (subject.kind() == ObjectKind.MEMBER) {
            draft.pool(subject.pool())
                    .filter(pool -> pool.follow().isPresent())
                    .ifPresent(pool -> draft.touched().ofFollowers.putIfAbsent(pool.id(), edit));
        }
    }

    /** Returns the first invalid link, or the first edit of a linked pool's member. */
    Optional<Finding> misled() {
        Draft.Touched touched = draft.touched();
        return pools.stream()
                .flatMap(pool -> Optional.ofNullable(touched.following.get(pool.id()))
                        .flatMap(subject -> misled(pool).map(refused -> new Finding(subject, refused)))
                        .or(() -> Optional.ofNullable(touched.ofFollowers.get(pool.id()))
                                .map(edit -> new Finding(Subject.of(edit), refusal(pool, edit))))
                        .stream())
                .findFirst()
                .or(this::tooManyCopies);
    }

    /** Runs before the members are copied. */
    private Optional<Finding> tooManyCopies() {
        return pools.isEmpty()
                ? Optional.empty()
                : SizeLimits.copies(draft.before(), edited)
                        .map(refused -> new Finding(
                                new Subject(ObjectKind.POOL, pools.getLast().name()), refused));
    }

    private Optional<Refused> misled(Pool pool) {
        String name = pool.follow().map(FollowedPool::name).orElse("");
        Optional<Pool> followed = edited.pool(name);
        if (followed.isEmpty()) {
            return Optional.of(Refusal.notFound("pool.follow", "pool '%s'".formatted(name)));
        }
        if (name.equals(pool.name())) {
            return Optional.of(Refusal.invalid(
                    "pool.follow", "pool '%s' cannot follow itself: name another pool".formatted(name)));
        }
        Optional<String> beyond = followed.get().follow().map(FollowedPool::name);
        if (beyond.isPresent()) {
            return Optional.of(Refusal.invalid(
                    "pool.follow",
                    "pool '%s' cannot follow '%s', which itself follows '%s': follow '%s' instead"
                            .formatted(pool.name(), name, beyond.get(), beyond.get())));
        }
        return FollowedPool.followers(edited, pool.name()).stream()
                .findFirst()
                .map(other -> Refusal.invalid(
                        "pool.follow",
                        "pool '%s' cannot follow '%s' because '%s' follows it: make that pool follow '%s' first"
                                .formatted(pool.name(), name, other.name(), name)));
    }

    /** Copies member changes to the linked pools and returns the resulting configuration. */
    Model updated() {
        if (pools.isEmpty()) {
            return edited;
        }
        SortedSet<Integer> changed = changed();
        for (Pool pool : pools) {
            draft.checkpoint();
            pool.follow()
                    .flatMap(followed -> edited.pool(followed.name()))
                    .filter(followed -> changed.contains(pool.id()) || changed.contains(followed.id()))
                    .ifPresent(followed -> update(pool, followed));
        }
        return draft.model();
    }

    /** Returns the pools whose members or link changed. */
    private SortedSet<Integer> changed() {
        SortedSet<Integer> changed = new TreeSet<>(draft.touched().pools.keySet());
        changed.addAll(draft.touched().following.keySet());
        IdMap<Member> before = draft.before().model().members();
        for (int id : edited.members().changedSince(before)) {
            Optional.ofNullable(before.get(id)).ifPresent(member -> changed.add(member.poolId()));
            Optional.ofNullable(edited.members().get(id)).ifPresent(member -> changed.add(member.poolId()));
        }
        return changed;
    }

    private void update(Pool pool, Pool followed) {
        FollowedPool follow = pool.follow().orElseThrow();
        SortedMap<String, Member> originals = new TreeMap<>();
        edited.presentMembersOf(followed.id()).forEach(member -> originals.put(member.name(), member));
        for (Member copy : edited.presentMembersOf(pool.id())) {
            Member original = originals.get(copy.name());
            if (original == null
                    || !follow.key(original).equals(copy.key())
                    || original.segmentId() != copy.segmentId()) {
                draft.about(subject(pool, copy));
                PoolMembers.delete(draft, pool, copy);
            }
        }
        for (Member original : edited.presentMembersOf(followed.id())) {
            draft.about(subject(pool, original));
            draft.member(pool.id(), original.name())
                    .ifPresentOrElse(copy -> alter(copy, original), () -> add(pool, follow, original));
        }
    }

    private void add(Pool pool, FollowedPool follow, Member original) {
        Member copy = new Member(
                0,
                0,
                0,
                original.name(),
                follow.key(original),
                original.weight(),
                original.admin(),
                original.ceiling(),
                original.staticMac(),
                original.meta().at(0));
        int id = draft.add(copy, pool.id(), original.segmentId());
        if (original.ceiling() != original.weight()) {
            draft.putRamping(copy.placed(id, pool.id(), original.segmentId()).withCeiling(original.ceiling()));
        }
    }

    private void alter(Member copy, Member original) {
        Member wanted = copy.withWeight(original.weight())
                .withCeiling(original.ceiling())
                .withAdmin(original.admin())
                .withStaticMac(original.staticMac())
                .withMeta(copy.meta().labelled(original.meta().labels()));
        if (!wanted.equals(copy)) {
            draft.putWeighed(wanted);
        }
        if (!wanted.staticMac().equals(copy.staticMac())) {
            draft.putPinned(wanted);
        }
    }

    private static Subject subject(Pool pool, Member member) {
        return new Subject(ObjectKind.MEMBER, pool.name() + "/" + member.name());
    }

    /** Adds the link to a failure about a copied member, because the request did not name that member. */
    static Finding explained(Model next, Finding finding) {
        return finding.subject().kind() != ObjectKind.MEMBER
                ? finding
                : next.pool(finding.subject().pool())
                        .flatMap(pool -> pool.follow()
                                .map(followed -> new Finding(
                                        finding.subject(),
                                        new Refused(
                                                finding.refused().cause(),
                                                finding.refused().field(),
                                                "pool '%s', which follows '%s': %s"
                                                        .formatted(
                                                                pool.name(),
                                                                followed.name(),
                                                                finding.refused()
                                                                        .message())))))
                        .orElse(finding);
    }

    /** Rejects the deletion of a pool that another pool follows. */
    static Optional<Refused> needing(Model next, Pool gone) {
        return FollowedPool.followers(next, gone.name()).stream()
                .findFirst()
                .map(pool -> new Refused(
                        Cause.IN_USE,
                        "name",
                        "pool '%s' is followed by pool '%s': delete that pool first, or unlink it with 'lbctl pool set %s --unfollow'"
                                .formatted(gone.name(), pool.name(), pool.name())));
    }

    private static Refused refusal(Pool pool, Command.Edit edit) {
        return refusal(
                pool,
                Subject.of(edit).name(),
                switch (edit) {
                    case Command.CreateMember _ -> "create";
                    case Command.DeleteMember _ -> "delete";
                    case Command.SetMemberAdmin(String _, String _, var admin) ->
                        admin == AdminState.ENABLED ? "enable" : "drain";
                    case Command.SetMemberWeight _ -> "weight";
                    case Command.SetMemberCeiling _ -> "ramp";
                    case Command.SetMemberMac _ -> "mac";
                    default -> "set";
                });
    }

    /**
     * Returns the rejection for a direct change to a linked pool's member.
     *
     * @param path the member name, qualified by its pool
     * @param verb the lbctl command that makes the change
     */
    static Refused refusal(Pool pool, String path, String verb) {
        String followed = pool.follow().map(FollowedPool::name).orElse("");
        return new Refused(
                Cause.IN_USE,
                "member.pool",
                "pool '%s' follows '%s' and mirrors its members: use 'lbctl member %s %s%s'"
                        .formatted(pool.name(), followed, verb, followed, path.substring(path.indexOf('/'))));
    }
}
