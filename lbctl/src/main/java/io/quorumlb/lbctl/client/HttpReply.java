package io.quorumlb.lbctl.client;

import com.google.protobuf.ByteString;

/**
 * An HTTP response.
 *
 * @param status the HTTP status, 200..599
 * @param type the media type of the body; empty if the header is missing
 * @param body the response body
 */
record HttpReply(int status, String type, ByteString body) {
    /** The media type of binary protobuf. */
    static final String PROTOBUF = "application/x-protobuf";

    /** Returns true if the response has the media type that only a node's HTTP API uses. */
    boolean fromNode() {
        return type.equals(PROTOBUF);
    }
}
