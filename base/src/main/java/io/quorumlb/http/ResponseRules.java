package io.quorumlb.http;

/**
 * What a {@link ResponseReader} accepts. Sizes include line ends. A limit on the whole response belongs in the reader's
 * source.
 *
 * @param statusLineBytes the maximum size of a status line
 * @param lineBytes the maximum size of a header, trailer or chunk size line
 * @param headers the maximum number of headers, and of trailers
 * @param interimBytes the maximum size of the headers of a skipped interim response
 */
public record ResponseRules(Syntax syntax, int statusLineBytes, int lineBytes, int headers, int interimBytes) {
    /** The value of a limit that does not apply. */
    public static final int UNLIMITED = Integer.MAX_VALUE;

    /** How malformed headers and framing are treated. Bare line feeds and repeated headers are always accepted. */
    public enum Syntax {
        /** They are rejected, so a body is either exact or an error, and the connection can be reused. */
        STRICT,
        /** They are read as well as possible, as curl does. Trailers are not read. */
        LENIENT
    }

    /** Returns rules without limits. */
    public static ResponseRules unlimited(Syntax syntax) {
        return new ResponseRules(syntax, UNLIMITED, UNLIMITED, UNLIMITED, UNLIMITED);
    }

    boolean strict() {
        return syntax == Syntax.STRICT;
    }
}
