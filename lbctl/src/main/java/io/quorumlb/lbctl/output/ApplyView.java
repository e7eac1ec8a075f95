package io.quorumlb.lbctl.output;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.ChangeVerb;
import io.quorumlb.proto.v1.FieldChange;
import io.quorumlb.proto.v1.ObjectChange;
import io.quorumlb.proto.v1.ObjectKind;
import io.quorumlb.proto.v1.PlannedGeneration;
import io.quorumlb.proto.v1.PoolChange;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Shows the changes that a manifest makes and their effect on the pools. */
public enum ApplyView implements View<ApplyResponse> {
    /** The changes were applied. */
    DONE,
    /** The changes are a dry run. */
    PLANNED;

    /** The default form summarises more applied changes than this. */
    private static final int LISTED_MAX = 50;

    /** Fields with their default values, as the nodes print them. */
    private static final Set<String> DEFAULT_FIELDS = Set.of(
            "algorithm v2",
            "slots 1024",
            "monitor.interval_millis 1000",
            "monitor.timeout_millis 500",
            "monitor.rise 2",
            "monitor.fall 3",
            "monitor.fast_interval_millis 200",
            "guards.mass_failure_percent 50",
            "guards.moved_max_percent 60",
            "guards.panic_percent 0",
            "guards.flap_limit 4000",
            "guards.flap_reuse 1500",
            "guards.flap_half_life_millis 60000",
            "guards.generation_interval_millis 200",
            "guards.settle_max_millis 3000",
            "service.check_ports true",
            "weight 100",
            "admin enabled",
            "state enabled",
            "hash five_tuple",
            "affinity slot",
            "when_empty drop");

    @Override
    public void show(ApplyResponse response, Page page) {
        int changes = response.getChangesCount();
        if (this == DONE && page.width() == Page.Width.NORMAL && changes > LISTED_MAX) {
            summarise(response, page);
            return;
        }
        response.getChangesList().forEach(change -> show(change, page));
        if (changes == 0) {
            page.line(
                    new Cell("no changes, revision " + Long.toUnsignedString(response.getRevision()), Cell.Tone.GOOD));
        } else {
            page.line(
                    switch (this) {
                        case DONE -> "%s, revision %d".formatted(count(changes), response.getRevision());
                        case PLANNED ->
                            "%s would be applied to revision %d".formatted(count(changes), response.getRevision());
                    });
        }
        response.getPoolsList().forEach(pool -> show(pool, page));
    }

    /** Shows one line for each verb and kind of object, and only the pools that a guard holds. */
    private static void summarise(ApplyResponse response, Page page) {
        Map<String, List<String>> names = response.getChangesList().stream()
                .collect(Collectors.groupingBy(
                        ApplyView::action,
                        LinkedHashMap::new,
                        Collectors.mapping(ObjectChange::getName, Collectors.toList())));
        names.forEach((action, all) -> page.line("%s (%d): %s".formatted(action, all.size(), NameList.of(all))));
        page.line("%s, revision %d; for details, run 'lbctl history %2$d'"
                .formatted(count(response.getChangesCount()), response.getRevision()));
        response.getPoolsList().stream()
                .filter(pool -> pool.getHoldsCount() > 0)
                .forEach(pool -> show(pool, page));
    }

    /**
     * Copies the fields that the responses of all multi-object writes share with {@code Apply}, so that they print
     * alike.
     */
    public static ApplyResponse convert(Message response) {
        ApplyResponse.Builder result = ApplyResponse.newBuilder();
        for (FieldDescriptor field : ApplyResponse.getDescriptor().getFields()) {
            FieldDescriptor source = response.getDescriptorForType().findFieldByName(field.getName());
            if (source != null) {
                result.setField(field, response.getField(source));
            }
        }
        return result.build();
    }

    /** Returns this view for the response of another multi-object write. */
    public View<Message> converting() {
        return (response, page) -> show(convert(response), page);
    }

    /** Returns for example {@code 2 changes}. */
    public static String count(int changes) {
        return changes == 1 ? "1 change" : changes + " changes";
    }

    /**
     * Shows the change to one object. The default form fits the page, and omits the fields that a created or deleted
     * object has by default.
     */
    public static void show(ObjectChange change, Page page) {
        page.list(heading(change), details(change, page.width()));
    }

    /** Describes the change to one object in one line, including its fields. */
    public static String describe(ObjectChange change, Page.Width form) {
        List<String> details = details(change, form);
        return heading(change) + (details.isEmpty() ? "" : ": " + String.join(", ", details));
    }

    private static String heading(ObjectChange change) {
        return action(change) + " " + change.getName();
    }

    private static String action(ObjectChange change) {
        return EnumNames.lower(ChangeVerb.class, change.getVerbValue()) + " "
                + EnumNames.lower(ObjectKind.class, change.getKindValue());
    }

    private static List<String> details(ObjectChange change, Page.Width form) {
        return switch (change.getVerb()) {
            case CHANGE_VERB_CREATE -> fields(change, FieldChange::getAfter, form);
            case CHANGE_VERB_DELETE -> fields(change, FieldChange::getBefore, form);
            default -> change.getDetailsList();
        };
    }

    private static List<String> fields(ObjectChange change, Function<FieldChange, String> value, Page.Width form) {
        return change.getFieldsList().stream()
                // Each of these listeners has its own line.
                .filter(field -> form == Page.Width.WIDE || !field.getField().equals("service.listeners"))
                .map(field -> field.getField() + " " + value.apply(field))
                .filter(field -> form == Page.Width.WIDE || !DEFAULT_FIELDS.contains(field))
                .toList();
    }

    /** Returns the pools whose generations verify that the changes are installed. */
    public static SortedSet<String> affectedPools(List<ObjectChange> changes) {
        SortedSet<String> pools = new TreeSet<>();
        for (ObjectChange change : changes) {
            if (change.getKind() == ObjectKind.OBJECT_KIND_MEMBER) {
                pools.add(change.getName()
                        .substring(0, Math.max(0, change.getName().indexOf('/'))));
            }
        }
        changes.stream()
                .filter(change -> change.getKind() == ObjectKind.OBJECT_KIND_POOL)
                .filter(change -> change.getVerb() == ChangeVerb.CHANGE_VERB_DELETE)
                .forEach(change -> pools.remove(change.getName()));
        return pools;
    }

    /** Shows the planned effect on a pool. */
    public static void show(PoolChange pool, Page page) {
        page.blankLine()
                .line("pool %s, generation %d%s%s"
                        .formatted(
                                pool.getPool(),
                                pool.getGeneration(),
                                ForwardingText.suffix(pool.getForwardingValue()),
                                SlotSharesTable.listenersSuffix(pool.getListenersList())));
        pool.getHoldsList()
                .forEach(hold -> page.line(
                        new Cell("held: %s: %s".formatted(hold.getCode(), hold.getDetail()), Cell.Tone.WARNING)));
        if (pool.hasNext()) {
            page.line("next: " + describe(pool.getNext()));
        } else if (!pool.hasUnguarded()) {
            boolean deleted = pool.getMembersList().stream().anyMatch(member -> member.getLost() > 0);
            page.line(deleted ? "the pool and its slot table are deleted" : "slot table unchanged");
            return;
        }
        if (pool.hasUnguarded() && !pool.getUnguarded().equals(pool.getNext())) {
            page.line("without guards: " + describe(pool.getUnguarded()));
        }
        page.table(SlotSharesTable.of(pool.getMembersList()));
    }

    private static String describe(PlannedGeneration next) {
        return "generation %d: %s; %s".formatted(next.getNumber(), next.getReason(), PlanText.describeMovement(next));
    }
}
