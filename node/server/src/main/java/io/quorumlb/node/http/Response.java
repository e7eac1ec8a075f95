package io.quorumlb.node.http;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/** An HTTP response. */
public final class Response {
    private static final String TEXT = "text/plain; charset=utf-8";

    private final int status;
    private final SortedMap<String, String> headers;
    private final byte[] body;

    private Response(int status, SortedMap<String, String> headers, byte[] body) {
        this.status = status;
        this.headers = headers;
        this.body = body;
    }

    /**
     * Creates a response.
     *
     * @param status the HTTP status, 200..599
     * @param type the body's media type
     * @param body the body, which is copied
     */
    public static Response of(int status, String type, byte[] body) {
        SortedMap<String, String> headers = new TreeMap<>();
        headers.put("Content-Type", type);
        return new Response(status, headers, body.clone());
    }

    /** Creates a text response. */
    static Response text(int status, String type, String text) {
        return of(status, type, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Creates a plain-text response of one line. */
    static Response line(int status, String line) {
        return text(status, TEXT, line + "\n");
    }

    /** Returns a copy with one more header. */
    public Response with(String name, String value) {
        SortedMap<String, String> more = new TreeMap<>(headers);
        more.put(name, value);
        return new Response(status, more, body);
    }

    int status() {
        return status;
    }

    SortedMap<String, String> headers() {
        return Collections.unmodifiableSortedMap(headers);
    }

    int length() {
        return body.length;
    }

    InputStream content() {
        return new ByteArrayInputStream(body);
    }
}
