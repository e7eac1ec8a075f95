package io.quorumlb.node.json;

import com.google.rpc.Code;
import io.quorumlb.node.http.Request;
import java.util.Collections;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Checks the Host and Origin headers against this node's names, to prevent DNS rebinding. Without authentication, a web
 * page could point its own domain at the node and make a visitor's browser call the API; such a request carries the
 * page's host name.
 */
public final class HostNames {
    private static final String LOCALHOST = "localhost";

    /** IP literals are safe: they cannot be rebound. */
    private static final Pattern ADDRESS = Pattern.compile("[0-9.]+|\\[[0-9a-f:.]+]");

    private static final Pattern PORT = Pattern.compile(":\\d*$");

    private final SortedSet<String> names;
    private final UnknownNames unknownNames;

    /** The handling of requests for an unknown host name. */
    public enum UnknownNames {
        REJECTED,
        /** Served, unless they come from a browser (they have an Origin header). */
        SERVED
    }

    /**
     * Creates the check.
     *
     * @param names the allowed names in lower case, in addition to localhost and IP addresses
     */
    public HostNames(SortedSet<String> names, UnknownNames unknownNames) {
        this.names = Collections.unmodifiableSortedSet(new TreeSet<>(names));
        this.unknownNames = unknownNames;
    }

    /** Rejects cross-origin requests and requests for an unknown host name. */
    void check(Request request) throws GatewayException {
        Optional<String> host = request.header("Host").map(text -> text.toLowerCase(Locale.ROOT));
        Optional<String> origin = request.header("Origin").map(text -> text.toLowerCase(Locale.ROOT));
        if (origin.isPresent()
                && !origin.equals(
                        host.map(authority -> (request.session().isPresent() ? "https://" : "http://") + authority))) {
            throw rejected(
                    "ORIGIN",
                    "cross-origin requests from '%s' are not allowed"
                            .formatted(GatewayException.excerpt(origin.get())));
        }
        // With TLS, the certificate binds the name and callers authenticate.
        boolean mustBeKnown =
                request.session().isEmpty() && (unknownNames == UnknownNames.REJECTED || origin.isPresent());
        if (mustBeKnown && host.filter(name -> !isKnown(name)).isPresent()) {
            throw rejected(
                    "HOST",
                    "'%s' is not a known name of this node: use its address or localhost, or add the name to hostNames in its configuration"
                            .formatted(GatewayException.excerpt(host.get())));
        }
    }

    private boolean isKnown(String host) {
        String name = PORT.matcher(host).replaceFirst("");
        return name.equals(LOCALHOST)
                || names.contains(name)
                || ADDRESS.matcher(name).matches();
    }

    private static GatewayException rejected(String reason, String message) {
        return GatewayException.of(Code.PERMISSION_DENIED, reason, message);
    }
}
