package io.quorumlb.legacy;

import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Maps the texts of the previous release to the codes and details that this release sends beside them. Only wire codecs call it.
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

    private static final String OBJECT =
            "(?<kind>segment|pool|member|listener|load balancer|prefix list) '(?<name>[^']*)'"
                    + "(?: (?:in|of) pool '(?<pool>[^']*)')?";

    private static final Pattern NAMED = Pattern.compile(OBJECT + " (?:does not exist|exists already)$");
    private static final Pattern TAKEN =
            Pattern.compile("(?:.*: )?(?<value>.+) as (?:that of )?" + OBJECT + " exists already");
    private static final Pattern LINKED = Pattern.compile("pool '[^']+' follows '([^']+)' and mirrors its members");

    private LegacyTexts() {}

    /** Returns the doctor code of a problem in a node's report; empty if the text is not recognised. */
    public static String conditionCode(String problem) {
        return CONDITIONS.stream()
                .filter(prefix -> problem.startsWith(prefix.text()))
                .map(Prefix::code)
                .findFirst()
                .orElse("");
    }

    /** Returns the metadata that this release sends with a rejection's message; empty if the text is not recognised. */
    public static Map<String, String> rejectionDetails(String message) {
        Matcher taken = TAKEN.matcher(message);
        if (taken.matches()) {
            return Map.of("kind", kind(taken), "name", name(taken), "value", taken.group("value"));
        }
        Matcher named = NAMED.matcher(message);
        if (named.find()) {
            return Map.of("kind", kind(named), "name", name(named));
        }
        Matcher linked = LINKED.matcher(message);
        return linked.find() ? Map.of("follows", linked.group(1)) : Map.of();
    }

    private static String kind(Matcher object) {
        return object.group("kind").replace(' ', '_');
    }

    private static String name(Matcher object) {
        String pool = object.group("pool");
        return (pool == null ? "" : pool + "/") + object.group("name");
    }
}
