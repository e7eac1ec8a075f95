package io.quorumlb.consensus.model;

import io.quorumlb.net.PrefixSet;
import io.soabase.recordbuilder.core.RecordBuilder;

/**
 * A named set of networks, which listeners use to allow or deny clients.
 *
 * @param id 1..65535, assigned by the state machine
 * @param name unique among prefix lists
 * @param prefixes the state machine accepts at most {@value #SIZE_MAX}
 * @param meta labels and the revision of the last change
 */
@RecordBuilder
public record PrefixList(int id, String name, PrefixSet prefixes, ObjectMeta meta)
        implements ConfigObject, PrefixListBuilder.With {
    /** The maximum number of prefixes in one list. */
    public static final int SIZE_MAX = 10_000;

    /** The maximum number of prefixes in all lists. With it they fit into one log entry, and so into one manifest. */
    public static final int TOTAL_MAX = 50_000;

    /** Validates the name. */
    public PrefixList {
        ObjectName.require("prefix list name", name);
    }
}
