package io.quorumlb.client;

/**
 * A field of a request that a node rejected.
 *
 * @param field the field's path, for example {@code members[web/be1].address}; empty if the error concerns no field
 * @param message the node's description
 */
public record FieldError(String field, String message) {}
