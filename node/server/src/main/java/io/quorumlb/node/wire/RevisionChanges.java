package io.quorumlb.node.wire;

import com.google.protobuf.Message;
import io.quorumlb.consensus.machine.state.DepartingMembers;
import io.quorumlb.consensus.machine.state.OutgoingMembers;
import io.quorumlb.consensus.model.ConfigObject;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.revision.Configuration;
import io.quorumlb.consensus.revision.MemberTimers;
import io.quorumlb.consensus.wire.LoadBalancerCodec;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.consensus.wire.PrefixListCodec;
import io.quorumlb.consensus.wire.WireEnums;
import io.quorumlb.proto.v1.ChangeVerb;
import io.quorumlb.proto.v1.FieldChange;
import io.quorumlb.proto.v1.ObjectChange;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Computes the difference between two configurations: each changed object, with the old and new value of each field.
 */
public final class RevisionChanges {
    /** Fields that identify an object or that the cluster assigns. */
    private static final SortedSet<String> IGNORED_FIELDS =
            new TreeSet<>(List.of("id", "name", "revision", "upgrade.revision", "upgrade.until_millis"));

    private final Configuration before;
    private final Configuration after;
    private final Detail detail;
    private final List<ObjectChange> result = new ArrayList<>();

    /** Selects whether a change includes the old and new field values. */
    public enum Detail {
        NAME,
        FIELDS
    }

    private RevisionChanges(Configuration before, Configuration after, Detail detail) {
        this.before = before;
        this.after = after;
        this.detail = detail;
    }

    /** Returns the changes with their fields, grouped by object kind. */
    public static List<ObjectChange> between(Configuration before, Configuration after) {
        return between(before, after, Detail.FIELDS);
    }

    /** Returns the changes, grouped by object kind. */
    public static List<ObjectChange> between(Configuration before, Configuration after, Detail detail) {
        Model old = ShownObjects.changedSince(before.model(), after.model());
        Model now = ShownObjects.changedSince(after.model(), before.model());
        var changes = new RevisionChanges(
                new Configuration(before.revision(), old, before.timers()),
                new Configuration(after.revision(), now, after.timers()),
                detail);
        changes.add(ObjectKind.SEGMENT, old.segments(), now.segments(), (segment, _) -> ModelCodec.toWire(segment));
        changes.add(ObjectKind.POOL, old.pools(), now.pools(), (pool, _) -> ModelCodec.toWire(pool));
        changes.addMembers();
        changes.add(
                ObjectKind.LOAD_BALANCER,
                old.loadBalancers(),
                now.loadBalancers(),
                (loadBalancer, _) -> LoadBalancerCodec.toWire(loadBalancer));
        changes.add(
                ObjectKind.PREFIX_LIST,
                old.prefixLists(),
                now.prefixLists(),
                (list, _) -> PrefixListCodec.toWire(list));
        changes.add(ObjectKind.LISTENER, old.listeners(), now.listeners(), ModelCodec::toWire);
        return List.copyOf(changes.result);
    }

    private <T extends ConfigObject> void add(
            ObjectKind kind, IdMap<T> old, IdMap<T> now, BiFunction<T, Model, Message> message) {
        for (int id : now.changedSince(old)) {
            if (kind == ObjectKind.POOL && isPortPool(id)) {
                continue;
            }
            add(
                    kind,
                    ConfigObject::name,
                    Optional.ofNullable(old.get(id)),
                    Optional.ofNullable(now.get(id)),
                    message,
                    List.of());
        }
    }

    /** A port pool only mirrors the changes of its service. */
    private boolean isPortPool(int id) {
        return before.model().isPortPool(id) || after.model().isPortPool(id);
    }

    /** Adds the member changes. A member that retires counts as deleted, and timer changes are reported as member fields. */
    private void addMembers() {
        IdMap<Member> old = before.model().members();
        IdMap<Member> now = after.model().members();
        SortedSet<Integer> ids = new TreeSet<>(now.changedSince(old));
        if (!before.timers().equals(after.timers())) {
            ids.addAll(before.timers().members().keySet());
            ids.addAll(after.timers().members().keySet());
        }
        ids.removeIf(id -> now.find(id)
                .or(() -> old.find(id))
                .filter(member -> isPortPool(member.poolId()))
                .isPresent());
        for (int id : ids) {
            Member was = old.get(id);
            Member is = now.get(id);
            if (was != null && is != null && was.retired() && is.retired()) {
                add(
                        ObjectKind.MEMBER,
                        _ -> path(is),
                        Optional.of(OutgoingMembers.asConfigured(was)),
                        Optional.of(OutgoingMembers.asConfigured(is)),
                        ModelCodec::toWire,
                        timers(before.timers().of(id), after.timers().of(id)));
                continue;
            }
            Optional<Member> previous = Optional.ofNullable(was).filter(member -> !member.retired());
            Optional<Member> current = Optional.ofNullable(is).filter(member -> !member.retired());
            boolean copy = current.or(() -> previous).filter(this::isLinkedCopy).isPresent();
            if (copy
                    && (current.isEmpty()
                            || before.timers().of(id).equals(after.timers().of(id)))) {
                // The change is reported for the source pool's member.
                continue;
            }
            add(
                    ObjectKind.MEMBER,
                    this::path,
                    copy ? current : previous,
                    current,
                    ModelCodec::toWire,
                    current.isPresent()
                            ? timers(before.timers().of(id), after.timers().of(id))
                            : List.of());
        }
    }

    /** Returns true if the member belongs to a linked pool, or did until that pool was deleted. */
    private boolean isLinkedCopy(Member member) {
        return after.model()
                .pools()
                .find(member.poolId())
                .or(() -> before.model().pools().find(member.poolId()))
                .flatMap(Pool::follow)
                .isPresent();
    }

    private String path(Member member) {
        Model model = after.model().pools().containsKey(member.poolId()) ? after.model() : before.model();
        return ModelCodec.toWire(member, model).getPool() + "/" + DepartingMembers.reference(member);
    }

    private <T> void add(
            ObjectKind kind,
            Function<T, String> name,
            Optional<T> previous,
            Optional<T> current,
            BiFunction<T, Model, Message> message,
            List<FieldChange> extraFields) {
        Optional<T> any = current.or(() -> previous);
        if (any.isEmpty()) {
            return;
        }
        ChangeVerb verb = previous.isEmpty()
                ? ChangeVerb.CHANGE_VERB_CREATE
                : current.isEmpty() ? ChangeVerb.CHANGE_VERB_DELETE : ChangeVerb.CHANGE_VERB_SET;
        boolean isSet = verb == ChangeVerb.CHANGE_VERB_SET;

        List<FieldChange> fields = new ArrayList<>();
        if (isSet || detail == Detail.FIELDS) {
            fields.addAll(fields(
                    kind,
                    previous.map(object -> message.apply(object, before.model())),
                    current.map(object -> message.apply(object, after.model()))));
            fields.addAll(extraFields);
        }
        if (isSet && fields.isEmpty()) {
            return;
        }

        var change = ObjectChange.newBuilder()
                .setKind(WireEnums.OBJECT_KIND.toWire(kind))
                .setName(name.apply(any.get()))
                .setVerb(verb);
        if (detail == Detail.FIELDS) {
            change.addAllFields(fields);
            if (isSet) {
                change.addAllDetails(fields.stream().map(FieldChanges::text).toList());
            }
        }
        result.add(change.build());
    }

    private static List<FieldChange> fields(ObjectKind kind, Optional<Message> old, Optional<Message> now) {
        Message none = old.or(() -> now).orElseThrow().getDefaultInstanceForType();
        return FieldChanges.between(old.orElse(none), now.orElse(none)).stream()
                .filter(field -> !IGNORED_FIELDS.contains(field.getField()))
                .filter(field -> kind != ObjectKind.MEMBER || !field.getField().equals("pool"))
                .toList();
    }

    private static List<FieldChange> timers(MemberTimers before, MemberTimers after) {
        List<FieldChange> fields = new ArrayList<>();
        compare("hold", hold(before), hold(after), fields);
        compare("deleted_at", deletion(before), deletion(after), fields);
        compare("ramp", ramp(before), ramp(after), fields);
        compare("run", claim(before), claim(after), fields);
        return fields;
    }

    private static void compare(String field, String before, String after, List<FieldChange> into) {
        if (!before.equals(after)) {
            into.add(FieldChange.newBuilder()
                    .setField(field)
                    .setBefore(before)
                    .setAfter(after)
                    .build());
        }
    }

    private static String hold(MemberTimers timers) {
        return timers.hold()
                .map(hold -> "%s until %s%s"
                        .formatted(
                                hold.health().name().toLowerCase(Locale.ROOT),
                                Instant.ofEpochMilli(hold.untilMillis()),
                                hold.reason().isEmpty() ? "" : " (" + hold.reason() + ")"))
                .orElse("");
    }

    private static String deletion(MemberTimers timers) {
        return timers.drain()
                .map(end -> Instant.ofEpochMilli(end.untilMillis()).toString())
                .orElse("");
    }

    private static String claim(MemberTimers timers) {
        return timers.claim()
                .map(claim -> "%s %s"
                        .formatted(
                                claim.run(),
                                claim.stopped()
                                        ? "stopped"
                                        : claim.phase().name().toLowerCase(Locale.ROOT)))
                .orElse("");
    }

    private static String ramp(MemberTimers timers) {
        return timers.ramp()
                .map(ramp -> "%d of %d steps".formatted(ramp.done(), ramp.steps()))
                .orElse("");
    }
}
