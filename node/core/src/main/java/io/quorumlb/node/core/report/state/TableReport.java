package io.quorumlb.node.core.report.state;

import io.quorumlb.net.MacAddress;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A node's report on its connection table.
 *
 * @param status whether the table is complete
 * @param reason why it is not; otherwise empty
 * @param receivers the MAC addresses to which the switch is verified to send copies
 */
public record TableReport(TableStatus status, String reason, SortedSet<MacAddress> receivers) {
    /** The report of a node without a replicated table. */
    public static final TableReport NONE = new TableReport(TableStatus.UNKNOWN, "", new TreeSet<>());

    public TableReport {
        receivers = Collections.unmodifiableSortedSet(new TreeSet<>(receivers));
    }

    /** Describes the gap, as a predicate of the node; empty if there is none. */
    public Optional<String> describeGap() {
        return switch (status) {
            case UNKNOWN, COMPLETE -> Optional.empty();
            case UNCONFIRMED -> Optional.of("has an unconfirmed connection table (%s)".formatted(reason));
            case INCOMPLETE -> Optional.of("has an incomplete connection table (%s)".formatted(reason));
            case FILLING -> Optional.of("is filling its connection table (%s)".formatted(reason));
        };
    }
}
