package io.quorumlb.consensus.model;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * An operator's request to take a node out of traffic.
 *
 * @param reason free text; empty if none was given
 * @param sinceMillis the start on the replicated clock, in milliseconds since 1970; 0 if unknown
 * @param by the requester; empty if unknown
 */
public record Maintenance(String reason, long sinceMillis, String by) {
    /** The reason with which a removal or replacement starts. The state machine recognises this exact text. */
    public static final String REMOVAL = "being removed or replaced";

    private static final long MILLIS_PER_SECOND = 1000;

    /** Returns true if a removal or replacement has started this maintenance. */
    public boolean precedesRemoval() {
        return reason.equals(REMOVAL);
    }

    /** Returns a description such as {@code maintenance (new disk, since 2026-12-24T04:12:00Z, by admin)}. */
    public String describe() {
        List<String> parts = new ArrayList<>();
        if (!reason.isEmpty()) {
            parts.add(reason);
        }
        if (sinceMillis > 0) {
            parts.add("since " + Instant.ofEpochSecond(sinceMillis / MILLIS_PER_SECOND));
        }
        if (!by.isEmpty()) {
            parts.add("by " + by);
        }
        return parts.isEmpty() ? "maintenance" : "maintenance (%s)".formatted(String.join(", ", parts));
    }
}
