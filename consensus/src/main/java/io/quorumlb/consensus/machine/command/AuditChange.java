package io.quorumlb.consensus.machine.command;

import io.quorumlb.net.PlainText;

/**
 * One field that a write changed. Each text is truncated to {@value #LENGTH_MAX} characters.
 *
 * @param object kind and name, for example {@code node n3}
 * @param field the field name
 * @param before the old value; empty if it was not set
 * @param after the new value; empty if it is no longer set
 */
public record AuditChange(String object, String field, String before, String after) {
    private static final int LENGTH_MAX = 200;

    /** Truncates the texts. */
    public AuditChange {
        object = PlainText.of(object, LENGTH_MAX);
        field = PlainText.of(field, LENGTH_MAX);
        before = PlainText.of(before, LENGTH_MAX);
        after = PlainText.of(after, LENGTH_MAX);
    }
}
