package io.quorumlb.lbctl.run;

/**
 * A request field that a node rejected.
 *
 * @param field the field path, for example {@code members[web/be1].address}; empty if the error has no field
 * @param message the node's description
 */
public record FieldError(String field, String message) {}
