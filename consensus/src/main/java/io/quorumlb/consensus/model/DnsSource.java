package io.quorumlb.consensus.model;

import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.InvalidFieldException;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.PlainText;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A DNS name whose records become members of a pool.
 *
 * @param name fully qualified, in lower case and without the final dot
 * @param port the members' port for address records; 0 to query SRV records
 * @param family selects A or AAAA records, also for the targets of SRV records
 * @param servers tried in order, at most {@value #SERVERS_MAX}; empty to use the host's
 * @param segment the segment whose router leads to addresses outside every segment; empty to skip those
 * @param ttlMin the minimum time between queries
 * @param ttlMax the maximum time between queries
 * @param hold the time for which every response must lack an address before its member is drained
 * @param drain the time from that drain to the member's deletion
 */
@RecordBuilder
public record DnsSource(
        String name,
        int port,
        IpFamily family,
        List<MemberKey> servers,
        Optional<String> segment,
        Duration ttlMin,
        Duration ttlMax,
        Duration hold,
        Duration drain)
        implements DnsSourceBuilder.With {
    /** The maximum number of discovered members in a pool, including those that are draining. */
    public static final int MEMBERS_MAX = 1024;

    /** The maximum number of addresses of a name. It leaves room to replace all of them. */
    public static final int ADDRESSES_MAX = MEMBERS_MAX / 2;

    /** The same limit as in resolv.conf. */
    public static final int SERVERS_MAX = 3;

    /** The default port of a DNS server. */
    public static final int SERVER_PORT = 53;

    private static final int NAME_MAX = 253;
    private static final int PORT_MAX = 65_535;
    private static final Duration TIME_MIN = Duration.ofSeconds(1);
    private static final Duration TIME_MAX = Duration.ofDays(1);

    /** Normalises the name and validates all fields. */
    public DnsSource {
        name = normalize(name);
        servers = List.copyOf(servers);
        if (port < 0 || port > PORT_MAX) {
            throw new InvalidFieldException(
                    "pool.dns.port",
                    "pool.dns.port %d is outside 1..%d: omit it for SRV records".formatted(port, PORT_MAX));
        }
        if (servers.size() > SERVERS_MAX) {
            throw new InvalidFieldException(
                    "pool.dns.servers",
                    "pool.dns.servers has %d entries, at most %d are allowed".formatted(servers.size(), SERVERS_MAX));
        }
        segment.ifPresent(routed -> ObjectName.require("pool.dns.segment", routed));
        requireTime("ttl_min_millis", ttlMin);
        requireTime("ttl_max_millis", ttlMax);
        requireTime("hold_millis", hold);
        requireTime("drain_millis", drain);
        if (ttlMax.compareTo(ttlMin) < 0) {
            throw new InvalidFieldException(
                    "pool.dns.ttl_max_millis",
                    "pool.dns.ttl_max_millis %d is below ttl_min_millis %d: set both"
                            .formatted(ttlMax.toMillis(), ttlMin.toMillis()));
        }
    }

    /** Returns a source whose other fields have their defaults. */
    public static DnsSource withDefaults(String name, int port) {
        return new DnsSource(
                name,
                port,
                IpFamily.IPV4,
                List.of(),
                Optional.empty(),
                Duration.ofSeconds(5),
                Duration.ofMinutes(1),
                Duration.ofSeconds(30),
                Duration.ofHours(1));
    }

    /** Returns true if the name has SRV records. */
    public boolean usesSrv() {
        return port == 0;
    }

    /** Returns the time until the next query after a response with this TTL. */
    public Duration refreshAfter(Duration ttl) {
        return Duration.ofMillis(Math.clamp(ttl.toMillis(), ttlMin.toMillis(), ttlMax.toMillis()));
    }

    private static String normalize(String text) {
        String name = text.endsWith(".") ? text.substring(0, text.length() - 1) : text;
        if (name.length() > NAME_MAX || !name.matches("[A-Za-z0-9_-]{1,63}(\\.[A-Za-z0-9_-]{1,63})*")) {
            throw new InvalidFieldException(
                    "pool.dns.name",
                    "pool.dns.name '%s' is not a DNS name: expected labels of 1 to 63 letters, digits, '-' and '_', at most %d characters in all, and no port"
                            .formatted(PlainText.of(text, NAME_MAX), NAME_MAX));
        }
        if (name.matches("[0-9.]+")) {
            throw new InvalidFieldException(
                    "pool.dns.name",
                    "pool.dns.name '%s' is an address: give a DNS name, or create a member".formatted(name));
        }
        return name.toLowerCase(Locale.ROOT);
    }

    private static void requireTime(String field, Duration time) {
        if (time.compareTo(TIME_MIN) < 0 || time.compareTo(TIME_MAX) > 0) {
            throw new InvalidFieldException(
                    "pool.dns." + field,
                    "pool.dns.%s %d is outside %d..%d"
                            .formatted(field, time.toMillis(), TIME_MIN.toMillis(), TIME_MAX.toMillis()));
        }
    }
}
