package io.quorumlb.legacy;

import java.util.List;

/**
 * Maps the texts of the previous release to the codes that this release sends beside them. Only wire codecs call it.
 * The texts are those of a released program, so they never change.
 */
public final class LegacyTexts {
    private record Prefix(String text, String code) {}

    private static final List<Prefix> CONDITIONS = List.of(
            new Prefix("has stopped: ", "log-failed"),
            new Prefix("the disk of this node's log is slow", "disk-slow"),
            new Prefix("no Raft leader: ", "no-leader"),
            new Prefix("internal error in ", "defect-contained"),
            new Prefix("the switch has not been read yet", "switch-unread"),
            new Prefix("cannot reach Open vSwitch: ", "switch-unreachable"),
            new Prefix("another program keeps changing quorumlb flows", "flows-contested"),
            new Prefix("cannot read OVSDB: ", "database-unreachable"),
            new Prefix("slot function: ", "slot-function"),
            new Prefix("route announcer: ", "announcer-trouble"),
            new Prefix("asked to leave service, ", "leave-pending"));

    private LegacyTexts() {}

    /** Returns the doctor code of a problem in a node's report; empty if the text is not recognised. */
    public static String conditionCode(String problem) {
        return CONDITIONS.stream()
                .filter(prefix -> problem.startsWith(prefix.text()))
                .map(Prefix::code)
                .findFirst()
                .orElse("");
    }
}
