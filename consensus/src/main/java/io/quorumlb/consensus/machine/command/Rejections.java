package io.quorumlb.consensus.machine.command;

import io.quorumlb.consensus.machine.command.Outcome.Cause;
import io.quorumlb.consensus.machine.command.Outcome.Rejected;

/**
 * Factories for the rejections that all edits share. Clients and other nodes match on the endings "does not exist" and
 * "exists already", so those must not change.
 */
public final class Rejections {
    private Rejections() {}

    public static Rejected invalid(String field, String message) {
        return new Rejected(Cause.INVALID, field, message);
    }

    public static Rejected limit(String field, String message) {
        return new Rejected(Cause.LIMIT, field, message);
    }

    public static Rejected notFound(String field, String object) {
        return new Rejected(Cause.NOT_FOUND, field, object + " does not exist");
    }

    public static Rejected exists(String field, String object) {
        return new Rejected(Cause.ALREADY_EXISTS, field, object + " exists already");
    }

    public static Rejected inUse(String object, String user) {
        return new Rejected(Cause.IN_USE, "name", "%s is used by %s: remove that first".formatted(object, user));
    }

    public static Rejected idsExhausted(String kind) {
        return invalid(kind + ".id", "all %s IDs are in use".formatted(kind));
    }
}
