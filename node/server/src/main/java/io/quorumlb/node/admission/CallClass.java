package io.quorumlb.node.admission;

import java.util.Locale;

/** The kinds of API calls. A caller has a separate allowance for each, so its flood of one kind blocks no other. */
public enum CallClass {
    /** Status, diagnosis, and the writes that take a member or a node out of service or put it back. Each of these methods has its own allowance. */
    URGENT,
    WRITE,
    READ;

    /** Returns the name in metrics and log events. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
