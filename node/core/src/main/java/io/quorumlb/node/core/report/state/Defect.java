package io.quorumlb.node.core.report.state;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * An exception that the core caught and contained. It is always a bug in this program, never an operator's mistake.
 *
 * @param scope the kind of object that is affected
 * @param id id of the pool or listener; 0 for {@link Scope#NODE}
 * @param task the work that failed, for example {@code flow computation}
 * @param error class, message and origin of the exception
 * @param unserved ids of the affected listeners that have no flows in this node's switch
 */
public record Defect(Scope scope, int id, String task, String error, SortedSet<Integer> unserved) {
    private static final int MESSAGE_MAX = 300;

    /** The kind of object that a defect affects. */
    public enum Scope {
        POOL,
        LISTENER,
        /** One task of the node; its other tasks continue. */
        NODE
    }

    public Defect {
        unserved = Collections.unmodifiableSortedSet(new TreeSet<>(unserved));
    }

    /** Returns the defect for a caught exception. */
    public static Defect of(Scope scope, int id, String task, RuntimeException cause) {
        return new Defect(scope, id, task, describe(cause), new TreeSet<>());
    }

    private static String describe(RuntimeException cause) {
        String text = cause.toString();
        String shortened = text.length() > MESSAGE_MAX ? text.substring(0, MESSAGE_MAX) + "..." : text;
        for (StackTraceElement frame : cause.getStackTrace()) {
            if (frame.getClassName().startsWith("io.quorumlb.")) {
                return "%s at %s:%d".formatted(shortened, frame.getFileName(), frame.getLineNumber());
            }
        }
        return shortened;
    }

    /** Returns this defect with the listeners that have no flows. */
    public Defect withUnserved(SortedSet<Integer> listeners) {
        return new Defect(scope, id, task, error, listeners);
    }

    /** Returns true if the defect is about this object. */
    public boolean concerns(Scope otherScope, int otherId) {
        return scope == otherScope && id == otherId;
    }
}
