package io.quorumlb.consensus.monitor;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.PlainText;
import io.quorumlb.net.SecretHeaders;
import io.quorumlb.net.SecretPaths;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The type and parameters of a probe. */
public sealed interface MonitorCheck {
    /** Returns the name of the client certificate that probes present; empty for none. */
    default String clientCertificate() {
        Optional<ProbeTls> settings = switch (this) {
            case Http http -> http.tls();
            case Grpc grpc -> grpc.tls();
            case Dialogue dialogue -> dialogue.tls();
            case Tls handshake -> Optional.of(handshake.tls());
            case Tcp _, Udp _, Icmp _, Dns _, None _ -> Optional.empty();
        };
        return settings.map(ProbeTls::clientCertificate).orElse("");
    }

    /** Names the secrets that the check lacks, because it was restored from a backup without them. */
    default List<String> omittedSecrets() {
        List<String> omitted = new ArrayList<>();
        switch (this) {
            case Http http -> {
                http.request().headers().values().forEach((name, value) -> {
                    if (SecretHeaders.isMask(value)) {
                        omitted.add("header " + name);
                    }
                });
                if (SecretPaths.hasMask(http.request().path())) {
                    omitted.add("the query");
                }
            }
            case Udp udp -> {
                if (udp.expect().isOmitted()) {
                    omitted.add("the expected response");
                }
                if (udp.payload().isOmitted()) {
                    omitted.add("the payload");
                }
            }
            case Dialogue dialogue -> {
                if (dialogue.steps().stream().anyMatch(ProbeStep::isOmitted)) {
                    omitted.add("the steps");
                }
            }
            case Tcp _, Tls _, Grpc _, Icmp _, Dns _, None _ -> {}
        }
        return omitted;
    }

    /** Returns the reason why every probe fails, if the check was restored from a backup without its secrets. */
    default Optional<String> omittedSecret() {
        return omittedSecrets().stream()
                .findFirst()
                .map("the backup omitted %s: set the check again with 'lbctl pool set'"::formatted);
    }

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
                throw new IllegalArgumentException("monitor expect conflicts with silence_up: set only one of them");
            }
        }
    }

    /**
     * A TCP connection on which bytes are sent and expected.
     *
     * @param tls the TLS settings; empty for plaintext
     */
    record Dialogue(List<ProbeStep> steps, Optional<ProbeTls> tls) implements MonitorCheck {
        private static final int STEPS_MAX = 16;

        /** Fits the send buffer of a new connection, so that no write blocks. */
        private static final int BYTES_MAX = 4096;

        /** Validates the size, and that the member has to respond. */
        public Dialogue {
            steps = List.copyOf(steps);
            int bytes = steps.stream()
                    .filter(step -> !step.isOmitted())
                    .mapToInt(step -> step.bytes().length())
                    .sum();
            if (steps.size() > STEPS_MAX || bytes > BYTES_MAX) {
                throw new IllegalArgumentException(
                        "monitor has %d steps with %d bytes, at most %d steps with %d bytes are allowed"
                                .formatted(steps.size(), bytes, STEPS_MAX, BYTES_MAX));
            }
            if (steps.stream().noneMatch(step -> step.action() == ProbeStep.Action.EXPECT)) {
                throw new IllegalArgumentException("monitor steps check no response: add a step 'expect TEXT'");
            }
        }
    }

    /** An ICMP or ICMPv6 echo request. */
    record Icmp() implements MonitorCheck {}

    /**
     * A DNS query that must have an answer.
     *
     * @param expect the address that an answer must have, or text that it must contain; empty accepts any answer
     */
    record Dns(DnsQuestion question, String expect) implements MonitorCheck {
        private static final int EXPECT_LENGTH_MAX = 255;

        /** Validates that an answer can match. */
        public Dns {
            String shown = PlainText.of(expect, EXPECT_LENGTH_MAX);
            if (!shown.equals(expect)) {
                throw new IllegalArgumentException("monitor dns_expect '%s': one line of 0..%d characters expected"
                        .formatted(shown, EXPECT_LENGTH_MAX));
            }
            Optional<IpFamily> family = question.family();
            if (!expect.isEmpty() && family.isPresent() && !isAddress(expect, family.get())) {
                throw new IllegalArgumentException("monitor dns_expect '%s': an %s address expected for dns_type %s"
                        .formatted(shown, family.get().label(), question.type()));
            }
        }

        private static boolean isAddress(String text, IpFamily family) {
            try {
                return IpAddress.parse(text).family() == family;
            } catch (IllegalArgumentException _) {
                return false;
            }
        }
    }

    /** No probe. A member is up while its MAC address resolves, which every switch needs in order to forward to it. */
    record None() implements MonitorCheck {}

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
