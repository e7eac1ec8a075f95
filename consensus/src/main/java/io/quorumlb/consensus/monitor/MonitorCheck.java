package io.quorumlb.consensus.monitor;

import io.quorumlb.net.PlainText;
import java.util.Optional;

/** The type and parameters of a probe. */
public sealed interface MonitorCheck {
    /**
     * An HTTP/1.1 request and its expected response.
     *
     * @param tls the TLS settings; empty for plaintext
     */
    record Http(HttpProbeRequest request, ExpectedHttpResponse expected, Optional<ProbeTls> tls)
            implements MonitorCheck {
        /** Validates that a HEAD request expects no body. */
        public Http {
            if (request.method() == HttpMethod.HEAD && !expected.body().isEmpty()) {
                throw new IllegalArgumentException(
                        "monitor expect_body '%s' cannot match: a response to HEAD has no body"
                                .formatted(expected.body()));
            }
        }
    }

    /**
     * A TCP connect. It cannot detect a frozen process, because the kernel completes handshakes until the listen
     * backlog is full.
     */
    record Tcp() implements MonitorCheck {}

    /** A TLS handshake, with no request after it. */
    record Tls(ProbeTls tls) implements MonitorCheck {}

    /**
     * A call to the gRPC health protocol, grpc.health.v1.Health/Check.
     *
     * @param service the service to check, 0..255 printable ASCII characters; empty for the whole server
     * @param tls the TLS settings; empty for plaintext
     */
    record Grpc(String service, Optional<ProbeTls> tls) implements MonitorCheck {
        private static final int SERVICE_LENGTH_MAX = 255;

        /** Validates the service name. */
        public Grpc {
            if (service.length() > SERVICE_LENGTH_MAX || !service.chars().allMatch(c -> c > ' ' && c < 127)) {
                throw new IllegalArgumentException(
                        "monitor service '%s': 0..%d printable ASCII characters without spaces expected"
                                .formatted(PlainText.of(service, SERVICE_LENGTH_MAX), SERVICE_LENGTH_MAX));
            }
        }
    }

    /**
     * A UDP datagram and its response. An ICMP port unreachable error fails the probe at once.
     *
     * @param payload the bytes to send, 1..1024
     * @param expect bytes that the response must contain; empty accepts any response
     * @param silence the result if no response arrives within the timeout
     */
    record Udp(ProbeBytes payload, ProbeBytes expect, Silence silence) implements MonitorCheck {
        /**
         * Validates that there is a payload, and that an expected response is not combined with counting silence as up.
         */
        public Udp {
            if (payload.length() == 0) {
                throw new IllegalArgumentException(
                        "monitor payload is empty: a UDP probe sends 1..%d bytes".formatted(ProbeBytes.LENGTH_MAX));
            }
            if (silence == Silence.WEAKLY_UP && expect.length() > 0) {
                throw new IllegalArgumentException(
                        "monitor expect '%s' conflicts with silence_up: set only one of them".formatted(expect));
            }
        }
    }

    /** The result of a UDP probe that gets no response. */
    enum Silence {
        /** The probe fails. */
        FAILURE,
        /**
         * The member counts as up without evidence. Use this only for services that never respond, because a dead host
         * looks the same.
         */
        WEAKLY_UP
    }
}
