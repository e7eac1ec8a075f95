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
 * The names by which clients call this node. Where nobody is asked who it is, a web page could have its reader's browser call the
 * node, by a name of its own that leads here: such a call names the page's host, not the node's.
 */
public final class HostNames {
    private static final String LOCALHOST = "localhost";

    /** No page can give itself an address for a name. */
    private static final Pattern ADDRESS = Pattern.compile("[0-9.]+|\\[[0-9a-f:.]+]");

    private static final Pattern PORT = Pattern.compile(":\\d*$");

    private final SortedSet<String> names;
    private final Others others;

    /** What becomes of calls by a name that is not known. */
    public enum Others {
        REFUSED,
        /** Served, unless a browser makes them for a page. */
        SERVED
    }

    /**
     * Makes the names.
     *
     * @param names beside localhost and all addresses; in lower case
     */
    public HostNames(SortedSet<String> names, Others others) {
        this.names = Collections.unmodifiableSortedSet(new TreeSet<>(names));
        this.others = others;
    }

    /** Refuses a call that a page of somebody else makes. */
    void check(Request request) throws Problem {
        Optional<String> host = request.header("Host").map(text -> text.toLowerCase(Locale.ROOT));
        Optional<String> origin = request.header("Origin").map(text -> text.toLowerCase(Locale.ROOT));
        if (origin.isPresent()
                && !origin.equals(host.map(own -> (request.session().isPresent() ? "https://" : "http://") + own))) {
            throw refused("ORIGIN", "a page of '%s' may not call this node".formatted(Problem.excerpt(origin.get())));
        }
        // With TLS the certificate has the name, and callers say who they are.
        boolean mustBeKnown = request.session().isEmpty() && (others == Others.REFUSED || origin.isPresent());
        if (mustBeKnown && host.filter(name -> !known(name)).isPresent()) {
            throw refused(
                    "HOST",
                    "'%s' is no name of this node: call it by its address or localhost, or list the name under hostNames in its configuration"
                            .formatted(Problem.excerpt(host.get())));
        }
    }

    private boolean known(String host) {
        String name = PORT.matcher(host).replaceFirst("");
        return name.equals(LOCALHOST)
                || names.contains(name)
                || ADDRESS.matcher(name).matches();
    }

    private static Problem refused(String reason, String message) {
        return Problem.of(Code.PERMISSION_DENIED, reason, message);
    }
}
