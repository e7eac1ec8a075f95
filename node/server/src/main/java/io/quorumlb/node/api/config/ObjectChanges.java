package io.quorumlb.node.api.config;

import com.google.protobuf.Message;
import io.quorumlb.consensus.manifest.Manifest;
import io.quorumlb.consensus.manifest.ManifestPlan;
import io.quorumlb.consensus.manifest.PlannedChange;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.wire.WireEnums;
import io.quorumlb.node.wire.FieldChanges;
import io.quorumlb.node.wire.ShownObjects;
import io.quorumlb.proto.v1.ChangeVerb;
import io.quorumlb.proto.v1.FieldChange;
import io.quorumlb.proto.v1.ObjectChange;
import io.quorumlb.proto.v1.Site;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Describes a manifest's changes to each object, field by field. */
final class ObjectChanges {
    private final SortedMap<String, Message> before;
    private final SortedMap<String, Message> after;

    private ObjectChanges(Model before, Model after) {
        this.before = objects(ManifestCodec.toWire(Manifest.changedSince(after, before)));
        this.after = objects(ManifestCodec.toWire(Manifest.changedSince(before, after)));
    }

    /** Returns the changes in the order of application. */
    static List<ObjectChange> of(ManifestPlan.Changes plan, Model before, Model after) {
        var shown =
                new ObjectChanges(ShownObjects.changedSince(before, after), ShownObjects.changedSince(after, before));
        List<ObjectChange> all = plan.changes().stream().map(shown::toWire).toList();
        // An object may change only to name a port that the members' stored port has implied so far.
        List<ObjectChange> visible = all.stream()
                .filter(change -> change.getVerb() != ChangeVerb.CHANGE_VERB_SET || change.getFieldsCount() > 0)
                .toList();
        return visible.isEmpty() ? all : visible;
    }

    /** Returns the changes in the order of application, without fields. */
    static List<ObjectChange> brief(ManifestPlan.Changes plan) {
        return plan.changes().stream().map(change -> header(change).build()).toList();
    }

    private static ObjectChange.Builder header(PlannedChange change) {
        return ObjectChange.newBuilder()
                .setKind(WireEnums.OBJECT_KIND.toWire(change.kind()))
                .setName(change.name())
                .setVerb(
                        switch (change.verb()) {
                            case CREATE -> ChangeVerb.CHANGE_VERB_CREATE;
                            case SET -> ChangeVerb.CHANGE_VERB_SET;
                            case DELETE -> ChangeVerb.CHANGE_VERB_DELETE;
                        });
    }

    private static SortedMap<String, Message> objects(Site site) {
        SortedMap<String, Message> objects = new TreeMap<>();
        site.getSegmentsList().forEach(object -> objects.put(key(ObjectKind.SEGMENT, object.getName()), object));
        site.getPoolsList().forEach(object -> objects.put(key(ObjectKind.POOL, object.getName()), object));
        site.getMembersList()
                .forEach(object ->
                        objects.put(key(ObjectKind.MEMBER, object.getPool() + "/" + object.getName()), object));
        site.getListenersList().forEach(object -> objects.put(key(ObjectKind.LISTENER, object.getName()), object));
        site.getLoadBalancersList()
                .forEach(object -> objects.put(key(ObjectKind.LOAD_BALANCER, object.getName()), object));
        site.getPrefixListsList().forEach(object -> objects.put(key(ObjectKind.PREFIX_LIST, object.getName()), object));
        return objects;
    }

    private static String key(ObjectKind kind, String name) {
        return kind + " " + name;
    }

    private ObjectChange toWire(PlannedChange change) {
        return switch (change.verb()) {
            case CREATE -> header(change).addAllFields(fields(change)).build();
            case SET -> {
                List<FieldChange> fields = fields(change);
                yield header(change)
                        .addAllDetails(fields.stream().map(FieldChanges::text).toList())
                        .addAllFields(fields)
                        .build();
            }
            case DELETE -> header(change).build();
        };
    }

    /** Returns true if the field is part of the object's qualified name. */
    private static boolean isPartOfName(ObjectKind kind, String field) {
        return field.equals("name") || (kind == ObjectKind.MEMBER && field.equals("pool"));
    }

    private List<FieldChange> fields(PlannedChange change) {
        String key = key(change.kind(), change.name());
        return Optional.ofNullable(after.get(key)).stream()
                .flatMap(object ->
                        FieldChanges.between(before.getOrDefault(key, object.getDefaultInstanceForType()), object)
                                .stream())
                .filter(field -> !isPartOfName(change.kind(), field.getField()))
                .toList();
    }
}
