package io.quorumlb.consensus.machine.command;

import io.quorumlb.consensus.machine.command.Outcome.Cause;
import io.quorumlb.consensus.machine.command.Outcome.Rejected;
import io.quorumlb.consensus.model.ObjectKind;

/** Factories for the rejections that all edits share. */
public final class Rejections {
    private Rejections() {}

    public static Rejected invalid(String field, String message) {
        return new Rejected(Cause.INVALID, field, message);
    }

    public static Rejected limit(String field, String message) {
        return new Rejected(Cause.LIMIT, field, message);
    }

    public static Rejected notFound(String field, ObjectRef object) {
        return new Rejected(Cause.NOT_FOUND, field, object.describe() + " does not exist")
                .withDetail(new RejectionDetail.Missing(object));
    }

    public static Rejected exists(String field, ObjectRef object) {
        return new Rejected(Cause.ALREADY_EXISTS, field, object.describe() + " exists already")
                .withDetail(new RejectionDetail.Duplicate(object));
    }

    /** Returns the rejection of a value that another object has. */
    public static Rejected taken(String field, String value, ObjectRef holder) {
        var taken = new RejectionDetail.Taken(value, holder);
        return new Rejected(Cause.ALREADY_EXISTS, field, describe(taken)).withDetail(taken);
    }

    /** Returns the message of {@link #taken}. */
    public static String describe(RejectionDetail.Taken taken) {
        ObjectKind kind = taken.holder().kind();
        return "%s as %s%s '%s' exists already"
                .formatted(
                        taken.value(),
                        kind == ObjectKind.LOAD_BALANCER ? "that of " : "",
                        kind.displayName(),
                        taken.holder().simpleName());
    }

    public static Rejected inUse(String object, String user) {
        return new Rejected(Cause.IN_USE, "name", "%s is used by %s: remove that first".formatted(object, user));
    }

    public static Rejected idsExhausted(String kind) {
        return invalid(kind + ".id", "all %s IDs are in use".formatted(kind));
    }
}
