package io.quorumlb.consensus.machine.edit;

import io.quorumlb.consensus.field.MemberFields;
import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Rejections;
import io.quorumlb.consensus.model.Labels;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Segment;
import java.util.Optional;

/** Applies label edits. Nothing depends on labels, so these edits need no validation and move no slots. */
final class LabelEdits {
    private LabelEdits() {}

    static Outcome set(ConfigTransaction transaction, Command.SetLabels set) {
        return switch (set.kind()) {
            case SEGMENT -> segment(transaction, set.name(), set.labels());
            case POOL -> PoolEdits.update(transaction, set.name(), PoolFields.LABELS.to(set.labels()));
            case MEMBER -> member(transaction, set.name(), set.labels());
            case LISTENER -> listener(transaction, set.name(), set.labels());
            case PREFIX_LIST -> transaction.prefixLists().setLabels(set.name(), set.labels());
            case LOAD_BALANCER ->
                LoadBalancerEdits.update(
                        transaction,
                        set.name(),
                        loadBalancer ->
                                loadBalancer.withMeta(loadBalancer.meta().withLabels(set.labels())));
        };
    }

    private static Outcome segment(ConfigTransaction transaction, String name, Labels labels) {
        Optional<Segment> segment = transaction.segment(name);
        segment.ifPresent(it -> transaction.put(it.withMeta(it.meta().withLabels(labels))));
        return segment.map(it -> Edits.success(it.id()))
                .orElseGet(() -> Rejections.notFound("segment.name", ObjectRef.segment(name)));
    }

    private static Outcome member(ConfigTransaction transaction, String path, Labels labels) {
        String pool = path.substring(0, Math.max(0, path.indexOf('/')));
        String name = path.substring(path.indexOf('/') + 1);
        Optional<Member> member = transaction.pool(pool).flatMap(it -> transaction.member(it.id(), name));
        member.ifPresent(it -> transaction.put(MemberFields.LABELS.set(it, labels)));
        return member.map(it -> Edits.success(it.id()))
                .orElseGet(() -> Rejections.notFound("member.name", new ObjectRef(ObjectKind.MEMBER, path)));
    }

    private static Outcome listener(ConfigTransaction transaction, String name, Labels labels) {
        Optional<Listener> listener = transaction.listener(name);
        listener.ifPresent(it -> transaction.putLabelled(it.withMeta(it.meta().withLabels(labels))));
        return listener.map(it -> Edits.success(it.id()))
                .orElseGet(() -> Rejections.notFound("listener.name", ObjectRef.listener(name)));
    }
}
