package io.quorumlb.consensus.webhook;

import io.quorumlb.net.SecretHeaders;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The URL of a receiver. Everything but its scheme, host and port is secret, because many receivers put a token in the
 * path. Neither {@link #toString} nor an error message contains those parts.
 *
 * @param credentials {@code user:password}, percent-encoded; empty if there are none
 * @param authority the host and the optional port
 * @param target the path and the query
 */
public record WebhookUrl(boolean tls, String credentials, String authority, String target) {
    private static final int LENGTH_MAX = 2048;
    private static final int PORT_MAX = 65_535;
    private static final String MASK = "/***";
    private static final String OMITTED_TARGET = "/" + SecretHeaders.OMITTED;

    /** Stands for a URL of which a backup had no part. */
    public static final WebhookUrl OMITTED = new WebhookUrl(false, "", "omitted.invalid", OMITTED_TARGET);

    private static final Pattern FORMAT = Pattern.compile("(?i)(https?)://(?:([!-~&&[^/?#@]]+)@)?"
            + "((?:[a-z0-9_][a-z0-9_.-]{0,252}|\\[[0-9a-f:.]{2,45}])(?::[0-9]{1,5})?)([/?][!-~&&[^#]]*)?");
    private static final Pattern BAD_ESCAPE = Pattern.compile("%(?![0-9a-fA-F]{2})");

    /**
     * Parses a URL.
     *
     * @throws IllegalArgumentException if it is not a valid HTTP or HTTPS URL
     */
    public static WebhookUrl parse(String text) {
        Matcher parts = FORMAT.matcher(text);
        if (!parts.matches() || BAD_ESCAPE.matcher(text).find()) {
            throw new IllegalArgumentException(
                    "expected http[s]://[USER:PASSWORD@]HOST[:PORT][/PATH][?QUERY]; percent-encode spaces, '#', '%' and other special characters");
        }
        String target = Objects.requireNonNullElse(parts.group(4), "");
        var url = new WebhookUrl(
                parts.group(1).equalsIgnoreCase("https"),
                Objects.requireNonNullElse(parts.group(2), ""),
                parts.group(3),
                target.startsWith("/") ? target : "/" + target);
        if (url.reveal().length() > LENGTH_MAX) {
            throw new IllegalArgumentException("the URL has %d characters, at most %d are allowed"
                    .formatted(url.reveal().length(), LENGTH_MAX));
        }
        if (url.port() < 1 || url.port() > PORT_MAX) {
            throw new IllegalArgumentException("port %d is outside 1..%d".formatted(url.port(), PORT_MAX));
        }
        if (target.equals(MASK)) {
            throw new IllegalArgumentException("the path is masked: give the real URL");
        }
        return url;
    }

    /** Returns the DNS name or the IP address, without brackets. */
    public String host() {
        return authority.substring(0, hostEnd()).replace("[", "").replace("]", "");
    }

    /** Returns the port, or the scheme's default. */
    public int port() {
        if (hostEnd() < authority.length()) {
            return Integer.parseInt(authority.substring(hostEnd() + 1));
        }
        return tls ? 443 : 80;
    }

    private int hostEnd() {
        int colon = authority.lastIndexOf(':');
        return colon > authority.indexOf(']') ? colon : authority.length();
    }

    /** Returns the URL without its secret parts, marked as omitted if it had any. */
    public WebhookUrl withoutSecrets() {
        return hasSecrets() ? new WebhookUrl(tls, "", authority, OMITTED_TARGET) : this;
    }

    /** Returns true if a backup lacked the secret parts. */
    public boolean isOmitted() {
        return target.equals(OMITTED_TARGET);
    }

    private boolean hasSecrets() {
        return !credentials.isEmpty() || !target.equals("/");
    }

    /** Returns the complete URL, for storage only. */
    public String reveal() {
        return scheme() + (credentials.isEmpty() ? "" : credentials + "@") + authority + target;
    }

    private String scheme() {
        return tls ? "https://" : "http://";
    }

    @Override
    public String toString() {
        return scheme() + authority + (hasSecrets() ? MASK : "");
    }
}
