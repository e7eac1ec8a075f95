package io.quorumlb.client;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The address of a node's API: a host and port, or the unix socket of the local node.
 *
 * @param host a host name, an IP address (IPv6 without brackets), or the path of a unix socket
 * @param port 1..65535; 0 for a unix socket
 * @param scheme the transport
 */
public record Endpoint(String host, int port, Scheme scheme) {
    /** The transport to a node. */
    public enum Scheme {
        HTTP,
        HTTPS,
        /** HTTP over a unix socket. */
        UNIX,
        /** HTTPS if a CA is configured, otherwise HTTP. */
        UNSPECIFIED
    }

    private static final String NOT_IN_HOST = "\\[\\]\\p{javaWhitespace}\\p{Cntrl}";
    private static final Pattern SYNTAX =
            Pattern.compile("(https?://)?(?:\\[([^%1$s]+)\\]|([^:%1$s]+)):(\\d{1,5})/?".formatted(NOT_IN_HOST));
    private static final int PORT_MAX = 65_535;
    private static final String UNIX = "unix:";

    /**
     * Parses a comma-separated list of endpoints.
     *
     * @param text for example 127.0.0.1:7403,https://[::1]:7403,unix:/run/quorumlb/api.sock
     * @throws IllegalArgumentException if an entry is neither [http://|https://]HOST:PORT nor unix:PATH
     */
    public static List<Endpoint> parseAll(String text) {
        return Arrays.stream(text.split(",", -1))
                .map(String::strip)
                .map(Endpoint::parse)
                .toList();
    }

    /** Returns the endpoint of a unix socket. */
    public static Endpoint local(Path socket) {
        return new Endpoint(socket.toString(), 0, Scheme.UNIX);
    }

    private static Endpoint parse(String text) {
        if (text.startsWith(UNIX + "/")) {
            return local(Path.of(text.substring(UNIX.length())));
        }
        Matcher matcher = SYNTAX.matcher(text);
        if (matcher.matches()) {
            int port = Integer.parseInt(matcher.group(4));
            String host = matcher.group(2) == null ? matcher.group(3) : matcher.group(2);
            if (host != null && port > 0 && port <= PORT_MAX) {
                return new Endpoint(host, port, scheme(matcher.group(1)));
            }
        }
        boolean host = text.matches("(https?://)?[A-Za-z0-9.-]+");
        throw new IllegalArgumentException("'%s' is not HOST:PORT with a port in 1..65535, for example %s:7403"
                .formatted(text, host ? text : "127.0.0.1"));
    }

    private static Scheme scheme(@Nullable String prefix) {
        if (prefix == null) {
            return Scheme.UNSPECIFIED;
        }
        return prefix.equals("https://") ? Scheme.HTTPS : Scheme.HTTP;
    }

    /** Returns this endpoint with the given scheme, unless it already has one. */
    Endpoint withDefaultScheme(Scheme fallback) {
        return scheme == Scheme.UNSPECIFIED ? new Endpoint(host, port, fallback) : this;
    }

    /** Returns true if the endpoint uses TLS. */
    boolean secured() {
        return scheme == Scheme.HTTPS;
    }

    /** Returns the value of the Host header, which cannot be a path. */
    String hostHeader() {
        return scheme == Scheme.UNIX ? "localhost" : toString();
    }

    /** Returns {@code HOST:PORT} or {@code unix:PATH}. */
    @Override
    public String toString() {
        if (scheme == Scheme.UNIX) {
            return UNIX + host;
        }
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
