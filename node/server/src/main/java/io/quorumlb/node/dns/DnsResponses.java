package io.quorumlb.node.dns;

import java.util.Optional;
import java.util.stream.IntStream;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Recognises the responses that do not give a name's records, or that may give only some of them. */
final class DnsResponses {
    /** Consul's default limit on the records of a UDP response without EDNS. */
    private static final int CONSUL_ANSWERS_MAX = 3;

    private static final int PLAIN_UDP_BYTES_MAX = 512;

    private DnsResponses() {}

    /** Returns the reason why another server must be queried; empty if the response has the records or denies them. */
    static Optional<String> failure(Message response) {
        return switch (response.getRcode()) {
            case Rcode.NXDOMAIN -> Optional.empty();
            case Rcode.NOERROR ->
                isLame(response) ? Optional.of("neither authoritative nor recursive for the name") : Optional.empty();
            default -> Optional.of(Rcode.string(response.getRcode()));
        };
    }

    /** An empty response denies the records only if it is no referral (RFC 2308, section 2.2) and its server could know. */
    private static boolean isLame(Message response) {
        Header header = response.getHeader();
        return answers(response) == 0
                && !header.getFlag(Flags.AA)
                && !hasAuthority(response, Type.SOA)
                && (hasAuthority(response, Type.NS) || !header.getFlag(Flags.RA));
    }

    private static boolean hasAuthority(Message response, int type) {
        return response.getSection(Section.AUTHORITY).stream().anyMatch(record -> record.getType() == type);
    }

    /**
     * Returns true if TCP may give more records than this UDP response. Consul drops records without setting the TC
     * flag, and a forwarder can shrink such a response until it no longer looks full.
     */
    static boolean deservesTcp(Message overUdp) {
        return answers(overUdp) >= CONSUL_ANSWERS_MAX || isAtUdpLimit(overUdp);
    }

    /** Returns true if the UDP response is as large as a server would make it. Consul may count it uncompressed. */
    static boolean isAtUdpLimit(Message response) {
        int uncompressed = Header.LENGTH
                + IntStream.rangeClosed(Section.QUESTION, Section.ADDITIONAL)
                        .flatMap(section ->
                                response.getSection(section).stream().mapToInt(record -> record.toWire(section).length))
                        .sum();
        OPTRecord edns = response.getOPT();
        return edns == null
                ? answers(response) == CONSUL_ANSWERS_MAX || isFull(response, uncompressed, PLAIN_UDP_BYTES_MAX)
                : isFull(
                        response,
                        uncompressed,
                        Math.clamp(edns.getPayloadSize(), PLAIN_UDP_BYTES_MAX, DnsExchange.UDP_BYTES_MAX));
    }

    /** Returns true if the TCP response is as large as a DNS message can be. */
    static boolean isAtTcpLimit(Message response) {
        return isFull(response, response.numBytes(), Message.MAXLENGTH);
    }

    /** Requires room for two average answers with their additional records, because their sizes differ. */
    private static boolean isFull(Message response, int bytes, int limit) {
        return answers(response) > 1 && bytes + 2 * bytes / answers(response) > limit;
    }

    private static int answers(Message response) {
        return response.getSection(Section.ANSWER).size();
    }
}
