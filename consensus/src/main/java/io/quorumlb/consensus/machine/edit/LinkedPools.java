package io.quorumlb.consensus.machine.edit;

import io.quorumlb.consensus.field.MemberFields;
import io.quorumlb.consensus.field.Patch;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.command.Outcome.Cause;
import io.quorumlb.consensus.machine.command.Outcome.Rejected;
import io.quorumlb.consensus.machine.command.RejectionDetail;
import io.quorumlb.consensus.machine.command.Rejections;
import io.quorumlb.consensus.machine.edit.ConfigValidator.ValidationError;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.model.IdFilter;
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
final class LinkedPools {
    private static final IdFilter<Pool> LINKED =
            new IdFilter<>(pool -> pool.follow().isPresent());

    private final ConfigTransaction transaction;
    private final Model edited;
    private final List<Pool> pools;

    /** Inspects a transaction after its last edit. */
    LinkedPools(ConfigTransaction transaction) {
        this.transaction = transaction;
        this.edited = transaction.model();
        this.pools = LINKED.values(edited.pools());
    }

    /** Records an edit of a linked pool's member. The edit is rejected unless the same write unlinks the pool. */
    static void recordEdit(ConfigTransaction transaction, Command.Edit edit) {
        ObjectRef subject = ObjectRef.of(edit);
        if (subject.kind() == ObjectKind.MEMBER) {
            transaction
                    .pool(subject.pool())
                    .filter(pool -> pool.follow().isPresent())
                    .ifPresent(pool -> transaction.touched().linkedMemberEdits.putIfAbsent(pool.id(), edit));
        }
    }

    /** Returns the first invalid link, or the first edit of a linked pool's member. */
    Optional<ValidationError> validateLinks() {
        ConfigTransaction.Touched touched = transaction.touched();
        return pools.stream()
                .flatMap(pool -> Optional.ofNullable(touched.relinked.get(pool.id()))
                        .flatMap(subject ->
                                validateLinks(pool).map(rejection -> new ValidationError(subject, rejection)))
                        .or(() -> Optional.ofNullable(touched.linkedMemberEdits.get(pool.id()))
                                .map(edit -> new ValidationError(ObjectRef.of(edit), rejectMemberEdit(pool, edit))))
                        .stream())
                .findFirst()
                .or(this::tooManyCopies);
    }

    /** Runs before the members are copied. */
    private Optional<ValidationError> tooManyCopies() {
        return pools.isEmpty()
                ? Optional.empty()
                : SizeLimits.checkCopies(transaction.before(), edited)
                        .map(rejection -> new ValidationError(
                                new ObjectRef(ObjectKind.POOL, pools.getLast().name()), rejection));
    }

    private Optional<Rejected> validateLinks(Pool pool) {
        String name = pool.follow().map(FollowedPool::name).orElse("");
        Optional<Pool> followed = edited.pool(name);
        if (followed.isEmpty()) {
            return Optional.of(Rejections.notFound("pool.follow", ObjectRef.pool(name)));
        }
        if (name.equals(pool.name())) {
            return Optional.of(Rejections.invalid(
                    "pool.follow", "pool '%s' cannot follow itself: name another pool".formatted(name)));
        }
        Optional<String> transitive = followed.get().follow().map(FollowedPool::name);
        if (transitive.isPresent()) {
            return Optional.of(Rejections.invalid(
                    "pool.follow",
                    "pool '%s' cannot follow '%s', which itself follows '%s': follow '%s' instead"
                            .formatted(pool.name(), name, transitive.get(), transitive.get())));
        }
        return FollowedPool.linkedPools(edited, pool.name()).stream()
                .findFirst()
                .map(other -> Rejections.invalid(
                        "pool.follow",
                        "pool '%s' cannot follow '%s' because '%s' follows it: make that pool follow '%s' first"
                                .formatted(pool.name(), name, other.name(), name)));
    }

    /** Copies member changes to the linked pools and returns the resulting configuration. */
    Model synchronize() {
        if (pools.isEmpty()) {
            return edited;
        }
        SortedSet<Integer> changed = changedPools();
        for (Pool pool : pools) {
            transaction.checkpoint();
            pool.follow()
                    .flatMap(followed -> edited.pool(followed.name()))
                    .filter(followed -> changed.contains(pool.id()) || changed.contains(followed.id()))
                    .ifPresent(followed -> update(pool, followed));
        }
        return transaction.model();
    }

    /** Returns the pools whose members or link changed. */
    private SortedSet<Integer> changedPools() {
        SortedSet<Integer> changed = new TreeSet<>(transaction.touched().pools.keySet());
        changed.addAll(transaction.touched().relinked.keySet());
        IdMap<Member> before = transaction.before().model().members();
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
                transaction.setSubject(subject(pool, copy));
                if (transaction.touched().replacing.contains(followed.id())) {
                    MemberEdits.replace(transaction, pool, copy);
                } else {
                    MemberEdits.delete(transaction, pool, copy);
                }
            }
        }
        for (Member original : edited.presentMembersOf(followed.id())) {
            transaction.setSubject(subject(pool, original));
            transaction
                    .member(pool.id(), original.name())
                    .ifPresentOrElse(copy -> updateCopy(copy, original), () -> addCopy(pool, follow, original));
        }
    }

    private void addCopy(Pool pool, FollowedPool follow, Member original) {
        Member copy =
                original.withKey(follow.key(original)).withMeta(original.meta().withRevision(0));
        int id = transaction.add(copy, pool.id(), original.segmentId());
        if (original.ceiling() != original.weight()) {
            transaction.put(copy.withIds(id, pool.id(), original.segmentId()).withCeiling(original.ceiling()));
        }
    }

    private void updateCopy(Member copy, Member original) {
        Member desired = Patch.copying(MemberFields.ALL, original).applyTo(copy).withDiscovery(original.discovery());
        if (!desired.equals(copy)) {
            transaction.putReweighted(desired);
        }
        if (!desired.staticMac().equals(copy.staticMac())) {
            transaction.putWithMac(desired);
        }
    }

    private static ObjectRef subject(Pool pool, Member member) {
        return new ObjectRef(ObjectKind.MEMBER, pool.name() + "/" + member.name());
    }

    /** Adds the link to a failure about a copied member, because the request did not name that member. */
    static ValidationError withLinkContext(Model next, ValidationError error) {
        return error.subject().kind() != ObjectKind.MEMBER
                ? error
                : next.pool(error.subject().pool())
                        .flatMap(pool -> pool.follow()
                                .map(followed -> new ValidationError(
                                        error.subject(),
                                        new Rejected(
                                                error.rejection().cause(),
                                                error.rejection().field(),
                                                "pool '%s', which follows '%s': %s"
                                                        .formatted(
                                                                pool.name(),
                                                                followed.name(),
                                                                error.rejection()
                                                                        .message()),
                                                error.rejection().detail()))))
                        .orElse(error);
    }

    /** Rejects the deletion of a pool that another pool follows. */
    static Optional<Rejected> checkNotFollowed(Model next, Pool deleted) {
        return FollowedPool.linkedPools(next, deleted.name()).stream()
                .findFirst()
                .map(pool -> new Rejected(
                        Cause.IN_USE,
                        "name",
                        "pool '%s' is followed by pool '%s': delete that pool first, or unlink it with 'lbctl pool set %s --unfollow'"
                                .formatted(deleted.name(), pool.name(), pool.name())));
    }

    private static Rejected rejectMemberEdit(Pool pool, Command.Edit edit) {
        return rejectMemberEdit(
                pool,
                ObjectRef.of(edit).name(),
                switch (edit) {
                    case Command.CreateMember _ -> "create";
                    case Command.DeleteMember _ -> "delete";
                    case Command.UpdateMember update -> verb(update.patch());
                    default -> "set";
                });
    }

    /** Returns the lbctl command that makes an update. */
    private static String verb(Patch<Member> patch) {
        if (patch.assignments().size() != 1) {
            return "set";
        }
        return patch.get(MemberFields.ADMIN)
                .map(admin -> admin == AdminState.ENABLED ? "enable" : "drain")
                .or(() -> patch.get(MemberFields.WEIGHT).map(_ -> "weight"))
                .or(() -> patch.get(MemberFields.CEILING).map(_ -> "ramp"))
                .or(() -> patch.get(MemberFields.STATIC_MAC).map(_ -> "mac"))
                .orElse("set");
    }

    /**
     * Returns the rejection for a direct change to a linked pool's member.
     *
     * @param path the member name, qualified by its pool
     * @param verb the lbctl command that makes the change
     */
    static Rejected rejectMemberEdit(Pool pool, String path, String verb) {
        String followed = pool.follow().map(FollowedPool::name).orElse("");
        return new Rejected(
                        Cause.IN_USE,
                        "member.pool",
                        "pool '%s' follows '%s' and mirrors its members: use 'lbctl member %s %s%s'"
                                .formatted(pool.name(), followed, verb, followed, path.substring(path.indexOf('/'))))
                .withDetail(new RejectionDetail.Linked(followed));
    }
}
