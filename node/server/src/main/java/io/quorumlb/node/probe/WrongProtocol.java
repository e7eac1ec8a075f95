package io.quorumlb.node.probe;

import java.nio.charset.StandardCharsets;

/** Detects from a response that a port uses a different protocol than the probe. */
final class WrongProtocol {
    /** The message for a TLS port that was probed in plain text. */
    static final String TLS = "the port expects TLS, not plain text";

    private static final int ALERT = 21;
    private static final int HANDSHAKE = 22;
    private static final int VERSION_MAJOR = 3;
    private static final int FRAME_HEADER = 9;
    private static final int SETTINGS = 4;
    private static final int GOAWAY = 7;

    private WrongProtocol() {}

    /** Returns true if the bytes begin a TLS record: a TLS server's reaction to plain text. */
    static boolean isTls(byte[] bytes, int length) {
        return length > 1 && (bytes[0] == ALERT || bytes[0] == HANDSHAKE) && bytes[1] == VERSION_MAJOR;
    }

    /** Returns true if a plain-text response reports that TLS was expected, as nginx, Apache and Go do. */
    static boolean demandsTls(byte[] bytes, int length) {
        String text = new String(bytes, 0, length, StandardCharsets.ISO_8859_1);
        return text.contains("HTTPS") || text.contains("SSL-enabled");
    }

    /** Returns true if the bytes begin a SETTINGS or GOAWAY frame: an HTTP/2 server's reaction to HTTP/1. */
    static boolean isHttp2(byte[] bytes, int length) {
        return length >= FRAME_HEADER
                && bytes[0] == 0
                && (bytes[3] == SETTINGS || bytes[3] == GOAWAY)
                && (bytes[5] | bytes[6] | bytes[7] | bytes[8]) == 0;
    }

    /** Returns true if the bytes begin an HTTP/1 response. */
    static boolean isHttp1(byte[] bytes, int length) {
        return new String(bytes, 0, length, StandardCharsets.ISO_8859_1).startsWith("HTTP/1.");
    }
}
