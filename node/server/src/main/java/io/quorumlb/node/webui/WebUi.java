package io.quorumlb.node.webui;

import io.quorumlb.node.http.Request;
import io.quorumlb.node.http.Response;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Serves the static files of the web UI: {@code GET /page/FILE}, and one document at {@code /}, {@code /services/NAME}
 * and {@code /nodes/ID}. They contain no secrets and need no authentication; the UI fetches its data from the API with the user's own permissions.
 */
public final class WebUi implements Function<Request, Response> {
    private static final int OK = 200;
    private static final String INDEX = "index.html";
    private static final Pattern FILE = Pattern.compile("/page/([a-z]+(?:-[a-z]+)*\\.([a-z]+))");
    private static final Pattern DOCUMENT = Pattern.compile("/|/(?:services|nodes)(?:/[^/]*/?)?");

    /** The chart library's directory in its WebJar. The version is that in the root POM. */
    private static final String UPLOT = "/META-INF/resources/webjars/uplot/1.6.30/dist/";

    /** Inlined in the document, because this script retries the files that fail to load. */
    private static final String START_SCRIPT = text("start.js").orElseThrow();

    private static final String START_SCRIPT_REFERENCE = "<script src=\"/page/start.js\"></script>";

    /** Allows no other origin, no other inline script or style, and no conversion of text to markup. */
    private static final String POLICY = "default-src 'none'; script-src 'self' 'sha256-" + sha256(START_SCRIPT) + "';"
            + " style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none';"
            + " frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";

    private static final SortedMap<String, String> TYPES = types();

    private final Function<Request, Response> next;

    /**
     * Creates the handler.
     *
     * @param next handles all other requests
     */
    public WebUi(Function<Request, Response> next) {
        this.next = next;
    }

    private static SortedMap<String, String> types() {
        SortedMap<String, String> types = new TreeMap<>();
        types.put("html", "text/html; charset=utf-8");
        types.put("css", "text/css; charset=utf-8");
        types.put("js", "text/javascript; charset=utf-8");
        types.put("svg", "image/svg+xml");
        return Collections.unmodifiableSortedMap(types);
    }

    @Override
    public Response apply(Request request) {
        return file(request).orElseGet(() -> next.apply(request));
    }

    private static Optional<Response> file(Request request) {
        if (!request.method().equals("GET") && !request.method().equals("HEAD")) {
            return Optional.empty();
        }
        Matcher file = FILE.matcher(DOCUMENT.matcher(request.path()).matches() ? "/page/" + INDEX : request.path());
        return file.matches()
                ? Optional.ofNullable(TYPES.get(file.group(2))).flatMap(type -> read(file.group(1), type))
                : Optional.empty();
    }

    private static Optional<Response> read(String name, String type) {
        String resource = switch (name) {
            case "uplot.js" -> UPLOT + "uPlot.esm.js";
            case "uplot.css" -> UPLOT + "uPlot.min.css";
            default -> name;
        };
        return text(resource)
                .map(text -> text.replace(START_SCRIPT_REFERENCE, "<script>" + START_SCRIPT + "</script>"))
                .map(text -> withSecurityHeaders(Response.of(OK, type, text.getBytes(StandardCharsets.UTF_8))));
    }

    /** Reads a resource with LF line endings, because a browser normalizes them before it checks a script's hash. */
    private static Optional<String> text(String name) {
        try (InputStream file = WebUi.class.getResourceAsStream(name)) {
            return file == null
                    ? Optional.empty()
                    : Optional.of(new String(file.readAllBytes(), StandardCharsets.UTF_8).replace("\r\n", "\n"));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the node's jar", e);
        }
    }

    private static String sha256(String script) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(script.getBytes(StandardCharsets.UTF_8));
            return Base64.getEncoder().encodeToString(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    /** The server itself adds {@code nosniff} and {@code no-store}. */
    private static Response withSecurityHeaders(Response response) {
        return response.with("Content-Security-Policy", POLICY)
                .with("X-Frame-Options", "DENY")
                .with("Referrer-Policy", "no-referrer")
                .with("Cross-Origin-Opener-Policy", "same-origin")
                .with("Cross-Origin-Resource-Policy", "same-origin");
    }
}
