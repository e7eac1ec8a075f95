package io.quorumlb.consensus.monitor;

import io.quorumlb.net.IpFamily;
import io.quorumlb.net.PlainText;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The query of a DNS probe.
 *
 * @param name a DNS name, stored in lower case without the final dot; "." for the root
 * @param type the record type's mnemonic, stored in upper case
 */
public record DnsQuestion(String name, String type) {
    private static final List<String> TYPES = List.of("A", "AAAA", "CNAME", "MX", "NS", "PTR", "SOA", "SRV", "TXT");
    private static final int SHOWN_MAX = 64;

    /** Validates and normalises the name and the type. */
    public DnsQuestion {
        if (!name.equals(".")) {
            name = (name.endsWith(".") ? name.substring(0, name.length() - 1) : name).toLowerCase(Locale.ROOT);
            if (!ProbeTls.isDnsName(name)) {
                throw new IllegalArgumentException(
                        "monitor dns_name '%s': a DNS name expected, for example www.example.com"
                                .formatted(PlainText.of(name, SHOWN_MAX)));
            }
        }
        type = type.toUpperCase(Locale.ROOT);
        if (!TYPES.contains(type)) {
            throw new IllegalArgumentException("monitor dns_type '%s': one of %s expected"
                    .formatted(PlainText.of(type, SHOWN_MAX), String.join(", ", TYPES)));
        }
    }

    /** Returns the address family of the answers; empty if they are not addresses. */
    public Optional<IpFamily> family() {
        return switch (type) {
            case "A" -> Optional.of(IpFamily.IPV4);
            case "AAAA" -> Optional.of(IpFamily.IPV6);
            default -> Optional.empty();
        };
    }
}
