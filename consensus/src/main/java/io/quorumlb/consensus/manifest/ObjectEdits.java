package io.quorumlb.consensus.manifest;

import io.quorumlb.consensus.machine.Command;
import io.quorumlb.consensus.machine.Command.CreateListener;
import io.quorumlb.consensus.machine.Command.CreateMember;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.LoadBalancer;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.ObjectMeta;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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

    private List<Command.Edit> reaching(T wanted) {
        if (!reached.equals(wanted)) {
            throw new IllegalStateException("no edit produces %s from %s".formatted(wanted, reached));
        }
        return List.copyOf(edits);
    }

    static List<Command.Edit> of(Segment before, Segment after) {
        String name = after.name();
        if (before.isRenumberedBy(after)) {
            throw new FixedException(
                    "segments[%s].prefix".formatted(name),
                    "segments[%s]: the network cannot change from %s to %s: create another segment, move the members, then delete this one"
                            .formatted(name, before.prefixes(), after.prefixes()));
        }
        return new ObjectEdits<>(before)
                .edit(segment -> after.withMeta(segment.meta()), new Command.SetSegmentGateways(after))
                .edit(segment -> segment.withMeta(after.meta()), labels(ObjectKind.SEGMENT, name, after.meta()))
                .reaching(after);
    }

    static List<Command.Edit> of(Pool before, Pool after) {
        String name = after.name();
        return new ObjectEdits<>(before)
                .edit(
                        pool -> pool.withTable(after.algorithm(), after.slots()),
                        new Command.PreparePoolUpgrade(name, after.algorithm(), after.slots()))
                .edit(pool -> pool.withMonitor(after.monitor()), new Command.SetPoolMonitor(name, after.monitor()))
                .edit(pool -> pool.withGuards(after.guards()), new Command.SetPoolGuards(name, after.guards()))
                .edit(
                        pool -> pool.withMinEligible(after.minEligible()),
                        new Command.SetMinEligible(name, after.minEligible()))
                .edit(pool -> pool.withFollow(after.follow()), new Command.SetPoolFollow(name, after.follow()))
                .edit(pool -> pool.withMeta(after.meta()), labels(ObjectKind.POOL, name, after.meta()))
                .reaching(after);
    }

    static List<Command.Edit> of(CreateMember before, CreateMember after) {
        String name = Site.name(after);
        Member wanted = after.member();
        if (!before.member().key().equals(wanted.key())) {
            throw fixedMember(name, "address", before.member().key(), wanted.key());
        }
        if (!before.segment().equals(after.segment())) {
            throw fixedMember(name, "segment", before.segment(), after.segment());
        }
        return new ObjectEdits<>(before.member())
                .edit(
                        member -> member.withWeight(wanted.weight()),
                        new Command.SetMemberWeight(after.pool(), wanted.name(), wanted.weight()))
                .edit(
                        member -> member.withAdmin(wanted.admin()),
                        new Command.SetMemberAdmin(after.pool(), wanted.name(), wanted.admin()))
                .edit(
                        member -> member.withStaticMac(wanted.staticMac()),
                        new Command.SetMemberMac(after.pool(), wanted.name(), wanted.staticMac()))
                .edit(member -> member.withMeta(wanted.meta()), labels(ObjectKind.MEMBER, name, wanted.meta()))
                .reaching(wanted);
    }

    private static FixedException fixedMember(String name, String field, Object before, Object after) {
        return new FixedException(
                "members[%s].%s".formatted(name, field),
                "members[%s]: %s cannot change from %s to %s: create another member, then delete this one"
                        .formatted(name, field, before, after));
    }

    static List<Command.Edit> of(LoadBalancer before, LoadBalancer after) {
        String name = after.name();
        if (!before.vips().equals(after.vips())) {
            throw new FixedException(
                    "load_balancers[%s].vip".formatted(name),
                    "load_balancers[%s]: the VIPs cannot change from %s to %s: create another load balancer, move the listeners to it, then delete this one"
                            .formatted(name, before.addresses(), after.addresses()));
        }
        return new ObjectEdits<>(before)
                .edit(
                        owner -> owner.withService(after.service()).withDescription(after.description()),
                        new Command.SetLoadBalancer(
                                name, Optional.of(after.service()), Optional.of(after.description())))
                .edit(owner -> owner.withMeta(after.meta()), labels(ObjectKind.LOAD_BALANCER, name, after.meta()))
                .reaching(after);
    }

    static List<Command.Edit> of(CreateListener before, CreateListener after) {
        Listener old = before.listener();
        Listener wanted = after.listener();
        String name = wanted.name();
        var edits = new ObjectEdits<>(old);
        boolean policyAlone = before.pool().equals(after.pool())
                && old.withWhenEmpty(wanted.whenEmpty()).withMeta(wanted.meta()).equals(wanted);
        if (policyAlone) {
            edits.edit(
                    listener -> listener.withWhenEmpty(wanted.whenEmpty()),
                    new Command.SetWhenEmpty(name, wanted.whenEmpty()));
        } else {
            edits.edits.add(new Command.SetListener(after.pool(), wanted));
            edits.reached = wanted.withMeta(old.meta());
        }
        return edits.edit(
                        listener -> listener.withMeta(wanted.meta()), labels(ObjectKind.LISTENER, name, wanted.meta()))
                .reaching(wanted);
    }

    private static Command.Edit labels(ObjectKind kind, String name, ObjectMeta wanted) {
        return new Command.SetLabels(kind, name, wanted.labels());
    }
}
