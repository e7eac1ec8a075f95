package io.quorumlb.net;

import java.util.List;
import java.util.Locale;

/** Decides which HTTP header values of a probe are secret: all except those of a few well-known headers. */
public final class SecretHeaders {
    /**
     * Replaces a secret value. The trailing space makes it an invalid header value, so that a node of an earlier
     * release rejects it instead of sending it to members.
     */
    public static final String MASK = "<hidden> ";

    /** Stored in place of a secret that a backup lacks. No request can store it, because it is read as a mask. */
    public static final String OMITTED = MASK.strip();

    private static final List<String> PUBLIC = List.of(
            "accept",
            "accept-charset",
            "accept-encoding",
            "accept-language",
            "cache-control",
            "content-type",
            "host",
            "range",
            "user-agent",
            "x-forwarded-for",
            "x-forwarded-host",
            "x-forwarded-port",
            "x-forwarded-proto");

    private SecretHeaders() {}

    /** Returns true if the value of the named header is secret; case is ignored. */
    public static boolean isSecret(String name) {
        return !PUBLIC.contains(name.toLowerCase(Locale.ROOT));
    }

    /** Returns true if a value is {@link #MASK}, also if an editor has stripped its space. */
    public static boolean isMask(String value) {
        return value.strip().equals(MASK.strip());
    }
}
