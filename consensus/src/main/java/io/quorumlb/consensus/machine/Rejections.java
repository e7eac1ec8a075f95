package io.quorumlb.consensus.machine;

import io.quorumlb.consensus.machine.Outcome.Cause;
import io.quorumlb.consensus.machine.Outcome.Rejected;

/**
 * Factories for the rejections that all edits share. Clients and other nodes match on the endings "does not exist" and
 * "exists already", so those must not change.
 */
final class Rejections {
    private Rejections() {}

    static Rejected invalid(String field, String message) {
        return new Rejected(Cause.INVALID, field, message);
    }

    static Rejected limit(String field, String message) {
        return new Rejected(Cause.LIMIT, field, message);
    }

    static Rejected notFound(String field, String object) {
        return new Rejected(Cause.NOT_FOUND, field, object + " does not exist");
    }

    static Rejected exists(String field, String object) {
        return new Rejected(Cause.ALREADY_EXISTS, field, object + " exists already");
    }

    static Rejected inUse(String object, String user) {
        return new Rejected(Cause.IN_USE, "name", "%s is used by %s: remove that first".formatted(object, user));
    }

    static Rejected idsExhausted(String kind) {
        return invalid(kind + ".id", "all %s IDs are in use".formatted(kind));
    }
}
