package io.quorumlb.storm.check;

import com.google.protobuf.Message;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.CreateListenerRequest;
import io.quorumlb.proto.v1.CreateLoadBalancerRequest;
import io.quorumlb.proto.v1.CreateMemberRequest;
import io.quorumlb.proto.v1.CreatePoolRequest;
import io.quorumlb.proto.v1.CreatePrefixListRequest;
import io.quorumlb.proto.v1.CreateSegmentRequest;
import io.quorumlb.proto.v1.DeleteCascadeRequest;
import io.quorumlb.proto.v1.DeleteListenerRequest;
import io.quorumlb.proto.v1.DeleteLoadBalancerRequest;
import io.quorumlb.proto.v1.DeleteMemberRequest;
import io.quorumlb.proto.v1.DeletePoolRequest;
import io.quorumlb.proto.v1.DeletePrefixListRequest;
import io.quorumlb.proto.v1.DeleteSegmentRequest;
import io.quorumlb.proto.v1.DrainMemberRequest;
import io.quorumlb.proto.v1.EnableMemberRequest;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.ObjectKind;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.SetHealthMonitorRequest;
import io.quorumlb.proto.v1.SetLabelsRequest;
import io.quorumlb.proto.v1.SetListenerWhenEmptyRequest;
import io.quorumlb.proto.v1.SetLoadBalancerRequest;
import io.quorumlb.proto.v1.SetMemberCeilingRequest;
import io.quorumlb.proto.v1.SetMemberMacRequest;
import io.quorumlb.proto.v1.SetMemberWeightRequest;
import io.quorumlb.proto.v1.SetPoolGuardsRequest;
import io.quorumlb.proto.v1.SetPoolMinEligibleRequest;
import io.quorumlb.proto.v1.UndoRequest;
import io.quorumlb.proto.v1.UpdateMemberRequest;
import io.quorumlb.proto.v1.UpdatePoolRequest;
import io.quorumlb.proto.v1.UpdatePrefixListRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What a successful write does to one object: the checker's sequential model of the API.
 *
 * @param values the values that the object has afterwards, by field path
 * @param changes the fields that may change; empty if any may
 */
record Effect(ObjectKey key, Verb verb, Map<String, Optional<Object>> values, Set<String> changes) {
    /** The fields that the cluster stores exactly as a request gives them, if it does. */
    private static final List<String> VERBATIM =
            List.of("weight", "admin", "pool", "slots", "monitor.interval_millis", "monitor.rise", "monitor.fall");

    enum Verb {
        CREATE,
        UPDATE,
        /** Creates or updates. */
        PUT,
        DELETE
    }

    /**
     * Returns the effect of a write that names one object and changes no other; empty for any other write.
     */
    static Optional<Effect> single(Message request) {
        return Optional.ofNullable(
                switch (request) {
                    case CreateSegmentRequest it -> put(Verb.CREATE, it.getSegment());
                    case CreatePoolRequest it -> put(Verb.CREATE, it.getPool());
                    case CreateMemberRequest it -> put(Verb.CREATE, it.getMember());
                    case CreateListenerRequest it -> put(Verb.CREATE, it.getListener());
                    case CreateLoadBalancerRequest it -> put(Verb.CREATE, it.getLoadBalancer());
                    case CreatePrefixListRequest it -> put(Verb.CREATE, it.getPrefixList());
                    case UpdatePrefixListRequest it ->
                        touch(new ObjectKey(ObjectKind.OBJECT_KIND_PREFIX_LIST, it.getName()), "prefixes");
                    case DeletePrefixListRequest it ->
                        delete(new ObjectKey(ObjectKind.OBJECT_KIND_PREFIX_LIST, it.getName()));
                    case DeleteSegmentRequest it -> delete(new ObjectKey(ObjectKind.OBJECT_KIND_SEGMENT, it.getName()));
                    case DeletePoolRequest it -> delete(ObjectKey.pool(it.getName()));
                    case DeleteMemberRequest it -> delete(ObjectKey.member(it.getPool(), it.getMember()));
                    case DeleteListenerRequest it ->
                        delete(new ObjectKey(ObjectKind.OBJECT_KIND_LISTENER, it.getName()));
                    case DeleteLoadBalancerRequest it ->
                        delete(new ObjectKey(ObjectKind.OBJECT_KIND_LOAD_BALANCER, it.getName()));
                    case DrainMemberRequest it ->
                        set(
                                ObjectKey.member(it.getPool(), it.getMember()),
                                "admin",
                                AdminState.ADMIN_STATE_DRAINED.getValueDescriptor());
                    case EnableMemberRequest it ->
                        set(
                                ObjectKey.member(it.getPool(), it.getMember()),
                                "admin",
                                AdminState.ADMIN_STATE_ENABLED.getValueDescriptor());
                    case SetMemberWeightRequest it ->
                        set(ObjectKey.member(it.getPool(), it.getMember()), "weight", it.getWeight());
                    case SetMemberCeilingRequest it -> touch(ObjectKey.member(it.getPool(), it.getMember()), "ceiling");
                    case SetMemberMacRequest it -> touch(ObjectKey.member(it.getPool(), it.getMember()), "static_mac");
                    case SetLabelsRequest it ->
                        set(new ObjectKey(it.getKind(), it.getName()), "labels", new TreeMap<>(it.getLabelsMap()));
                    case SetPoolGuardsRequest it -> touch(ObjectKey.pool(it.getPool()), "guards");
                    case SetPoolMinEligibleRequest it ->
                        it.getMinEligible() > 1
                                ? set(ObjectKey.pool(it.getPool()), "min_eligible", it.getMinEligible())
                                : touch(ObjectKey.pool(it.getPool()), "min_eligible");
                    case SetHealthMonitorRequest it ->
                        update(
                                Pool.newBuilder()
                                        .setName(it.getPool())
                                        .setMonitor(it.getMonitor())
                                        .build(),
                                List.of("monitor"));
                    case SetListenerWhenEmptyRequest it ->
                        new Effect(
                                new ObjectKey(ObjectKind.OBJECT_KIND_LISTENER, it.getListener()),
                                Verb.UPDATE,
                                Map.of("fallback_pool", Optional.of(it.getFallbackPool())),
                                Set.of("when_empty", "fallback_pool"));
                    case SetLoadBalancerRequest it ->
                        new Effect(
                                new ObjectKey(ObjectKind.OBJECT_KIND_LOAD_BALANCER, it.getName()),
                                Verb.UPDATE,
                                it.getStateValue() == 0 ? Map.of() : Map.of("state", Fields.get(it, "state")),
                                Set.of("state", "description"));
                    case UpdateMemberRequest it ->
                        update(it.getMember(), it.getUpdateMask().getPathsList());
                    // A new link replaces the pool's members.
                    case UpdatePoolRequest it
                    when !it.getUpdateMask().getPathsList().contains("follow") ->
                        update(it.getPool(), it.getUpdateMask().getPathsList());
                    default -> null;
                });
    }

    /** Returns the effects of a write that the model knows. A write to many objects may have more. */
    static List<Effect> all(Message request, Revisions revisions) {
        return switch (request) {
            case ApplyRequest apply ->
                Stream.of(
                                apply.getSite().getSegmentsList(),
                                apply.getSite().getPoolsList(),
                                apply.getSite().getMembersList(),
                                apply.getSite().getListenersList(),
                                apply.getSite().getPrefixListsList(),
                                apply.getSite().getLoadBalancersList())
                        .<Message>flatMap(List::stream)
                        .map(object -> put(Verb.PUT, object))
                        .toList();
            case DeleteCascadeRequest cascade -> List.of(delete(new ObjectKey(cascade.getKind(), cascade.getName())));
            case UndoRequest undo ->
                revisions
                        .at(undo.getRevision() - 1)
                        .flatMap(before -> revisions
                                .at(undo.getRevision())
                                .map(after -> undo(before.configuration(), after.configuration())))
                        .orElse(List.of());
            default -> single(request).stream().toList();
        };
    }

    private static List<Effect> undo(Configuration before, Configuration after) {
        List<Effect> effects = new ArrayList<>();
        after.objects().keySet().stream()
                .filter(key -> before.get(key).isEmpty())
                .forEach(key -> effects.add(new Effect(key, Verb.DELETE, Map.of(), Set.of())));
        before.objects().forEach((key, old) -> {
            Optional<Message> changed = after.get(key);
            Map<String, Optional<Object>> values = new TreeMap<>();
            changed.ifPresent(now -> Stream.of("weight", "admin", "labels")
                    .filter(field -> !Fields.get(old, field).equals(Fields.get(now, field)))
                    .forEach(field -> values.put(field, Fields.get(old, field))));
            if (changed.isEmpty() || !values.isEmpty()) {
                effects.add(new Effect(key, Verb.PUT, values, Set.of()));
            }
        });
        return effects;
    }

    private static Effect put(Verb verb, Message object) {
        Map<String, Optional<Object>> values = new TreeMap<>();
        values.put("labels", Fields.get(object, "labels"));
        VERBATIM.stream()
                .filter(path -> isGiven(object, path))
                .forEach(path -> values.put(path, Fields.get(object, path)));
        return new Effect(ObjectKey.of(object), verb, values, Set.of());
    }

    private static Effect update(Message object, List<String> mask) {
        Map<String, Optional<Object>> values = new TreeMap<>();
        Set<String> changes = new TreeSet<>();
        for (String path : mask) {
            String field = path.replaceFirst("\\..*", "");
            changes.add(field);
            if (field.equals("labels")) {
                values.put(path, Fields.get(object, path));
            }
            VERBATIM.stream()
                    .filter(known -> (known.equals(path) || known.startsWith(path + ".")) && isGiven(object, known))
                    .forEach(known -> values.put(known, Fields.get(object, known)));
        }
        return new Effect(ObjectKey.of(object), Verb.UPDATE, values, changes);
    }

    /** A field that a request leaves at 0 gets a default instead. */
    private static boolean isGiven(Message object, String path) {
        return path.equals("weight")
                ? object instanceof Member member && member.hasWeight()
                : !Fields.get(object, path).equals(Fields.get(object.getDefaultInstanceForType(), path));
    }

    private static Effect set(ObjectKey key, String field, Object value) {
        return new Effect(key, Verb.UPDATE, Map.of(field, Optional.of(value)), Set.of(field));
    }

    private static Effect touch(ObjectKey key, String field) {
        return new Effect(key, Verb.UPDATE, Map.of(), Set.of(field));
    }

    private static Effect delete(ObjectKey key) {
        return new Effect(key, Verb.DELETE, Map.of(), Set.of());
    }

    /** Describes how a configuration lacks this effect; empty if it has it. */
    Optional<String> missingFrom(Configuration configuration) {
        Optional<Message> object = configuration.get(key).map(Configuration::comparable);
        if (object.isEmpty() || verb == Verb.DELETE) {
            return object.isEmpty() == (verb == Verb.DELETE)
                    ? Optional.empty()
                    : Optional.of(key + (object.isEmpty() ? " does not exist" : " still exists"));
        }
        return values.entrySet().stream()
                .filter(value -> !Fields.get(object.get(), value.getKey()).equals(value.getValue()))
                .findFirst()
                .map(value -> "%s has %s %s instead of %s"
                        .formatted(
                                key,
                                value.getKey(),
                                Fields.get(object.get(), value.getKey()).orElse("unset"),
                                value.getValue().orElse("unset")));
    }

    /** Describes a difference between two configurations that is not part of this effect; empty if there is none. */
    Optional<String> exceededBy(Configuration before, Configuration after) {
        return Stream.concat(before.objects().keySet().stream(), after.objects().keySet().stream())
                .filter(other -> !before.get(other).equals(after.get(other)))
                .flatMap(other -> {
                    if (before.get(other).isEmpty() || after.get(other).isEmpty()) {
                        boolean expected = other.equals(key) && verb != Verb.UPDATE;
                        return expected ? Stream.empty() : Stream.of("the existence of " + other);
                    }
                    return Fields.differing(
                                    Configuration.comparable(before.get(other).orElseThrow()),
                                    Configuration.comparable(after.get(other).orElseThrow()))
                            .stream()
                            .filter(field -> !(other.equals(key) && changes.contains(field)))
                            .map(field -> field + " of " + other);
                })
                .findFirst();
    }
}
