package io.quorumlb.legacy;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Derives the details of a rejection from its message, for a client of a node of release 0.3 or earlier. The texts are
 * those of released programs, so they never change.
 */
public final class LegacyTexts {
    private static final String OBJECT =
            "(?<kind>segment|pool|member|listener|load balancer|prefix list) '(?<name>[^']*)'"
                    + "(?: (?:in|of) pool '(?<pool>[^']*)')?";

    private static final Pattern NAMED = Pattern.compile(OBJECT + " (?:does not exist|exists already)$");
    private static final Pattern TAKEN =
            Pattern.compile("(?:.*: )?(?<value>.+) as (?:that of )?" + OBJECT + " exists already");
    private static final Pattern LINKED = Pattern.compile("pool '[^']+' follows '([^']+)' and mirrors its members");

    private LegacyTexts() {}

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
