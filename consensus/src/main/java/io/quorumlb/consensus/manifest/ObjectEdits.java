package io.quorumlb.consensus.manifest;

import io.quorumlb.consensus.field.MemberFields;
import io.quorumlb.consensus.field.ObjectField;
import io.quorumlb.consensus.field.Patch;
import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Command.CreateListener;
import io.quorumlb.consensus.machine.command.Command.CreateMember;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.LoadBalancer;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.ObjectMeta;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.PrefixList;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.PrefixSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Computes the edits that turn an existing object into the desired one. Each edit is also applied to a working copy,
 * which must end up equal to the desired object, so a forgotten field fails loudly instead of losing a change.
 *
 * @param <T> the object type
 */
final class ObjectEdits<T> {
    private final List<Command.Edit> edits = new ArrayList<>();
    private T reached;

    private ObjectEdits(T before) {
        reached = before;
    }

    /** Adds the edit if it changes the working copy. */
    private ObjectEdits<T> edit(UnaryOperator<T> change, Command.Edit edit) {
        T next = change.apply(reached);
        if (!next.equals(reached)) {
            edits.add(edit);
            reached = next;
        }
        return this;
    }

    /** Adds one edit for each field that differs, so that undo can merge the fields separately. */
    private ObjectEdits<T> update(
            List<ObjectField<T, ?>> fields, T desired, Function<Patch<T>, List<Command.Edit>> toEdits) {
        for (ObjectField<T, ?> field : fields) {
            if (!field.get(reached).equals(field.get(desired))) {
                Patch<T> patch = field.asIn(desired);
                edits.addAll(toEdits.apply(patch));
                reached = patch.applyTo(reached);
            }
        }
        return this;
    }

    private List<Command.Edit> verifyReached(T desired) {
        if (!reached.equals(desired)) {
            throw new IllegalStateException("no edit produces %s from %s".formatted(desired, reached));
        }
        return List.copyOf(edits);
    }

    static List<Command.Edit> of(Segment before, Segment after) {
        String name = after.name();
        if (before.routed() != after.routed()) {
            String field = "segments[%s].routed".formatted(name);
            throw new ImmutableFieldException(field, field + ": " + before.describeFixedKind());
        }
        if (before.isRenumberedBy(after)) {
            throw new ImmutableFieldException(
                    "segments[%s].prefix".formatted(name),
                    "segments[%s]: the network cannot change from %s to %s: create another segment, move the members, then delete this one"
                            .formatted(name, before.prefixes(), after.prefixes()));
        }
        return new ObjectEdits<>(before)
                .edit(segment -> after.withMeta(segment.meta()), new Command.SetSegmentGateways(after))
                .edit(segment -> segment.withMeta(after.meta()), labels(ObjectKind.SEGMENT, name, after.meta()))
                .verifyReached(after);
    }

    static List<Command.Edit> of(Pool before, Pool after) {
        String name = after.name();
        return new ObjectEdits<>(before)
                .edit(
                        pool -> pool.withTable(after.algorithm(), after.slots()),
                        new Command.PreparePoolUpgrade(name, after.algorithm(), after.slots()))
                .update(PoolFields.ALL, after, patch -> new Command.UpdatePool(name, patch).split())
                .verifyReached(after);
    }

    static List<Command.Edit> of(CreateMember before, CreateMember after) {
        String name = Manifest.name(after);
        Member desired = after.member();
        if (!before.member().key().equals(desired.key())) {
            throw immutableMemberField(name, "address", before.member().key(), desired.key());
        }
        if (!before.segment().equals(after.segment())) {
            throw immutableMemberField(name, "segment", before.segment(), after.segment());
        }
        // The DNS state follows from the pool's DNS name.
        return new ObjectEdits<>(before.member().withDiscovery(desired.discovery()))
                .update(
                        MemberFields.ALL,
                        desired,
                        patch -> new Command.UpdateMember(after.pool(), desired.name(), patch).split())
                .verifyReached(desired);
    }

    private static ImmutableFieldException immutableMemberField(
            String name, String field, Object before, Object after) {
        return new ImmutableFieldException(
                "members[%s].%s".formatted(name, field),
                "members[%s]: %s cannot change from %s to %s: create a member with another name, then delete or prune this one%s"
                        .formatted(
                                name,
                                field,
                                before,
                                after,
                                field.equals("address") ? "; in a service, --exact does both" : ""));
    }

    static List<Command.Edit> of(LoadBalancer before, LoadBalancer after) {
        String name = after.name();
        if (!before.vips().equals(after.vips())) {
            throw new ImmutableFieldException(
                    "load_balancers[%s].vip".formatted(name),
                    "load_balancers[%s]: the VIPs cannot change from %s to %s: create another load balancer, move the listeners to it, then delete this one"
                            .formatted(name, before.addresses(), after.addresses()));
        }
        return new ObjectEdits<>(before)
                .edit(
                        loadBalancer -> loadBalancer.withState(after.state()).withDescription(after.description()),
                        new Command.SetLoadBalancer(name, Optional.of(after.state()), Optional.of(after.description())))
                .edit(
                        loadBalancer -> loadBalancer.withOverflow(after.overflow()),
                        new Command.SetLoadBalancer(
                                name, Optional.empty(), Optional.empty(), Optional.of(after.overflow())))
                .edit(
                        loadBalancer -> loadBalancer.withMeta(after.meta()),
                        labels(ObjectKind.LOAD_BALANCER, name, after.meta()))
                .verifyReached(after);
    }

    static List<Command.Edit> of(PrefixList before, PrefixList after) {
        String name = after.name();
        PrefixSet desired = after.prefixes();
        return new ObjectEdits<>(before)
                .edit(
                        list -> list.withPrefixes(desired),
                        new Command.UpdatePrefixList(
                                name,
                                desired.minus(before.prefixes()),
                                before.prefixes().minus(desired)))
                .edit(list -> list.withMeta(after.meta()), labels(ObjectKind.PREFIX_LIST, name, after.meta()))
                .verifyReached(after);
    }

    static List<Command.Edit> of(CreateListener before, CreateListener after) {
        Listener old = before.listener();
        Listener desired = after.listener();
        String name = desired.name();
        var edits = new ObjectEdits<>(old);
        boolean onlyPolicyChanged = before.pool().equals(after.pool())
                && old.withWhenEmpty(desired.whenEmpty())
                        .withMeta(desired.meta())
                        .equals(desired);
        if (onlyPolicyChanged) {
            edits.edit(
                    listener -> listener.withWhenEmpty(desired.whenEmpty()),
                    new Command.SetWhenEmpty(name, desired.whenEmpty()));
        } else {
            edits.edits.add(new Command.SetListener(after.pool(), desired));
            edits.reached = desired.withMeta(old.meta());
        }
        return edits.edit(
                        listener -> listener.withMeta(desired.meta()),
                        labels(ObjectKind.LISTENER, name, desired.meta()))
                .verifyReached(desired);
    }

    private static Command.Edit labels(ObjectKind kind, String name, ObjectMeta desired) {
        return new Command.SetLabels(kind, name, desired.labels());
    }
}
