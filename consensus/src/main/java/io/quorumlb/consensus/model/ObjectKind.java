package io.quorumlb.consensus.model;

import java.util.Locale;

/** The kinds of configuration object. */
public enum ObjectKind {
    SEGMENT("segments"),
    POOL("pools"),
    MEMBER("members"),
    LISTENER("listeners"),
    LOAD_BALANCER("load_balancers"),
    PREFIX_LIST("prefix_lists");

    private final String plural;

    ObjectKind(String plural) {
        this.plural = plural;
    }

    /** Returns the singular name used in messages. */
    public String displayName() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    /** Returns the plural name used in manifests and field paths. */
    public String plural() {
        return plural;
    }
}
