package io.quorumlb.node.telemetry;

import io.micrometer.core.instrument.Tags;
import io.quorumlb.node.core.report.PoolHealth;
import io.quorumlb.ovs.connection.RetryCounts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Meters for retried source NAT handshakes. Only a member that has had a retry has them, to keep a scrape small. */
final class RetryMeters {
    private final ObjectMeters meters;

    RetryMeters(ObjectMeters meters) {
        this.meters = meters;
    }

    /**
     * Updates the meters of the pools' members, each summed over the ports of its service.
     *
     * @param retries by member ID
     */
    void update(Map<Integer, RetryCounts> retries, List<PoolHealth> pools) {
        if (!retries.isEmpty()) {
            pools.forEach(pool -> byMemberName(retries, pool)
                    .forEach((member, counts) ->
                            update(Tags.of("pool", Integer.toString(pool.pool().id()), "member", member), counts)));
        }
    }

    private static Map<String, RetryCounts> byMemberName(Map<Integer, RetryCounts> retries, PoolHealth pool) {
        Map<String, RetryCounts> sums = new HashMap<>();
        Stream.concat(Stream.of(pool), pool.ports().stream())
                .flatMap(port -> port.members().stream())
                .map(PoolHealth.MemberHealth::member)
                .forEach(member -> {
                    RetryCounts counts = retries.get(member.id());
                    if (counts != null) {
                        sums.merge(member.name(), counts, RetryCounts::plus);
                    }
                });
        return sums;
    }

    private void update(Tags member, RetryCounts counts) {
        countAttempts(member.and("cause", "refused"), counts.refused());
        countAttempts(member.and("cause", "unanswered"), counts.unanswered());
        meters.counter(
                "quorumlb.member.retries.accepted",
                "Source NAT connections that the member has accepted in another member's place",
                member,
                counts.accepted());
        meters.counter(
                "quorumlb.member.retries.failed",
                "Retried source NAT connections that tried the member first, and that no member has accepted",
                member,
                counts.failed());
    }

    private void countAttempts(Tags tags, long count) {
        meters.counter(
                "quorumlb.member.retries",
                "Attempts of retried source NAT handshakes that the member has refused or left unanswered",
                tags,
                count);
    }
}
