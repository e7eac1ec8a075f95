package io.quorumlb.client.manifest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.quorumlb.proto.v1.Site;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Command-line spellings, anchors and error reporting in manifests. */
class ManifestSpellingsTest {
    private static final Schema SCHEMA = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12)
            .getSchema(ManifestSchema.write(), InputFormat.JSON);

    private static Site json(String text) throws InvalidProtocolBufferException {
        Site.Builder site = Site.newBuilder();
        JsonFormat.parser().merge(text, site);
        return site.build();
    }

    private static List<String> errors(String text) {
        return assertThrows(ManifestException.class, () -> ManifestReader.read("f", text))
                .errors();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    pools | algorithm: 2 | algorithm: HASH_ALGORITHM_V2
                    pools | algorithm: V1 | algorithm: HASH_ALGORITHM_V1
                    pools | min-eligible: "2", labels: {rack: 7} | minEligible: 2, labels: {rack: '7'}
                    listeners | fragments: True, allPorts: NO | fragments: true
                    listeners | fragments: on, name: on, pool: no, labels: {a: yes} | fragments: true, name: 'on', pool: 'no', labels: {a: 'yes'}
                    pools | affinityTimeout: 0, slots: 1_024, minEligible: 2.0 | slots: 1024, minEligible: 2
                    pools | affinity-timeout: 0s, tcpIdleTimeout: 1d, udpIdleTimeout: 1m30s | tcpIdleTimeoutMillis: 86400000, udpIdleTimeoutMillis: 90000
                    pools | monitor: {interval: 1.5s, timeout: 250 ms} | monitor: {intervalMillis: 1500, timeoutMillis: 250}
                    pools | monitor: HTTP | monitor: {type: MONITOR_TYPE_HTTP}
                    pools | monitor: tcp | monitor: {type: MONITOR_TYPE_TCP}
                    pools | monitor: {interval: 2s, timeout: 250ms} | monitor: {intervalMillis: 2000, timeoutMillis: 250}
                    pools | monitor: {interval_millis: 1m, probe-timeout: 1h} | monitor: {intervalMillis: 60000, timeoutMillis: 3600000}
                    pools | monitor: {expect-status: 200, probePort: 81} | monitor: {expectStatus: '200', port: 81}
                    pools | monitor: {payloadText: ping, expect-hex: 0a1b} | monitor: {payload: 'cGluZw==', expect: 'Chs='}
                    pools | guards: {max-moved: 10%, panic: 5, massFailurePercent: 60%} | guards: {movedMaxPercent: 10, panicPercent: 5, massFailurePercent: 60}
                    pools | guards: {settleMax: 0, min-generation-interval: 0s} | guards: {settleMaxMillis: 0, generationIntervalMillis: 0}
                    pools | name: a, monitor: null, slots: null | name: a
                    segments | prefix: "fd00::/64", gateways: ["n1=fd00::1"] | prefix6: 'fd00::/64', gateways: [{node: n1, address: 'fd00::1'}]
                    segments | router6: "fe80::1", source-addresses: [n1=10.0.0.2, n1=10.0.0.3] | router6: 'fe80::1', sourceAddresses: [{node: n1, address: '10.0.0.2'}, {node: n1, address: '10.0.0.3'}]
                    pools | forwarding: source_nat, monitor: {probe-address: member} | forwarding: FORWARDING_SOURCE_NAT, monitor: {address: PROBE_ADDRESS_MEMBER}
                    pools | forwarding: source-nat | forwarding: FORWARDING_SOURCE_NAT
                    listeners | connection-rate: 500 | maxNewConnectionsPerSecond: 500
                    listeners | clientConnectionRate: 20 | maxNewConnectionsPerSecondPerClient: 20
                    members | mac: "02:00:00:00:00:01", admin: Drained | staticMac: '02:00:00:00:00:01', admin: ADMIN_STATE_DRAINED
                    listeners | port: 8000-8100, lb: shop | port: 8000, portLast: 8100, loadBalancer: shop
                    listeners | port: all, hash: source_address | allPorts: true, hash: HASH_FIELDS_SOURCE_ADDRESS
                    listeners | vip: "10.99.0.1:80" | vip: '10.99.0.1', port: 80
                    listeners | vip: "[fd00::1]:80-81" | vip: 'fd00::1', port: 80, portLast: 81
                    listeners | vip: "fd00::1:80" | vip: 'fd00::1:80'
                    listeners | when-empty: pool=spare | whenEmpty: EMPTY_POLICY_FALLBACK_POOL, fallbackPool: spare
                    """)
    void readerAndSchemaAcceptTheSpelling(String list, String fields, String meaning)
            throws InvalidProtocolBufferException {
        String manifest = "%s: [{%s}]".formatted(list, fields);

        assertEquals(json("{%s: [{%s}]}".formatted(list, meaning)), ManifestReader.read("f", manifest));
        assertEquals(List.of(), SCHEMA.validate(manifest, InputFormat.YAML));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    pools: [{monitor: {interval: 2}}] | '2' is not a duration
                    pools: [{monitor: {interval: 0s}}] | a number above 0
                    pools: [{tcpIdleTimeout: 0}] | omit the key for the default
                    pools: [{monitor: {interval: 2w}}] | '2w' is not a duration
                    pools: [{monitor: {intervall: 1s}}] | did you mean 'interval'?
                    pools: [{monitor: {payloadHex: abc}}] | pairs of hexadecimal digits
                    pools: [{monitor: ftp}] | one of http, tcp, udp
                    pools: [{algorithm: 3}] | 1 or 2
                    pools: [{x-note: 1}] | unknown field 'x-note'
                    pools: [{<<: text}] | << takes a mapping
                    listeners: [{port: http}] | a range such as 8000-8100
                    defaults: {} | keys that begin with x-
                    """)
    void readerAndSchemaRejectTheSpelling(String manifest, String message) {
        assertTrue(errors(manifest).getFirst().contains(message), errors(manifest)::toString);
        assertFalse(SCHEMA.validate(manifest, InputFormat.YAML).isEmpty());
    }

    @Test
    void twoSpellingsOfOneFieldAreRejected() {
        assertEquals(
                List.of(
                        "f:1: pools[0].monitor.intervalMillis: is set twice",
                        "f:2: listeners[0].vip: port is set twice"),
                errors("""
                        pools: [{monitor: {interval: 1s, intervalMillis: 5}}]
                        listeners: [{port: 81, vip: "10.0.0.1:80"}]
                        """));
    }

    @Test
    void explicitKeysOverrideMergedOnesAndEarlierMergesOverrideLaterOnes() throws InvalidProtocolBufferException {
        Site site = ManifestReader.read("f", """
                x-slow: &slow {interval: 5s, rise: 1}
                x-base: &base {<<: *slow, rise: 3, fall: 4}
                x-team: &team {team: a, tier: web}
                x-range: &range {port: 8000-8100, pool: &name web}
                pools:
                - name: *name
                  labels: {tier: db, <<: *team}
                  monitor: {<<: [{fall: 9}, *base], intervalMillis: 700}
                - {name: b, monitor: *slow}
                listeners:
                - {<<: *range, port: 80}
                - {<<: *range, pool: null}
                """);

        assertEquals(json("""
                {pools: [
                  {name: web, labels: {team: a, tier: db}, monitor: {intervalMillis: 700, rise: 3, fall: 9}},
                  {name: b, monitor: {intervalMillis: 5000, rise: 1}}],
                 listeners: [{port: 80, pool: web}, {port: 8000, portLast: 8100}]}
                """), site);
    }

    @Test
    void aliasExpansionIsBounded() {
        var doubling = new StringBuilder("x-0: &a0 {rise: 1}\n");
        var chain = new StringBuilder(doubling);
        for (int i = 1; i < 100; i++) {
            doubling.append("x-%1$d: &a%1$d {<<: [*a%2$d, *a%2$d]}\n".formatted(i, i - 1));
            chain.append("x-%1$d: &a%1$d {<<: *a%2$d}\n".formatted(i, i - 1));
        }
        String longText = "x-0: &a " + "t".repeat(100_000) + "\nx-1: [" + "*a,".repeat(200) + "]";

        assertTrue(errors(doubling.toString()).getFirst().contains("exceeds 1500000 values"));
        assertTrue(errors(longText).getFirst().startsWith("f:2: with its aliases expanded"));
        assertTrue(errors(chain.toString()).getFirst().contains("more than 64 levels"));
        assertTrue(errors("x-0: &a {}\nx-1: &a {<<: *a}").getFirst().startsWith("f:2: alias *a has no anchor"));
    }

    @Test
    void manyAliasesOfASmallTemplateAreAccepted() {
        String manifest = "x-web: &web {pool: web, segment: p2}\nmembers:\n" + "- {<<: *web, name: a}\n".repeat(2_000);

        assertEquals(2_000, ManifestReader.read("f", manifest).getMembersCount());
    }

    @Test
    void allErrorsAreReportedInOrderAndOnceForAnAnchor() {
        List<String> errors = errors("""
                x-check: &check {rise: often}
                pools:
                - {name: a, slotts: 1, monitor: *check}
                - {name: b, monitor: *check}
                ---
                members:
                - weight: ten
                ---
                pools: 'open
                """);

        assertEquals(
                List.of("f:1", "f:3", "f:7", "f:9"),
                errors.stream().map(line -> line.substring(0, 3)).toList(),
                errors::toString);
    }

    @Test
    void errorListIsTruncated() {
        List<String> errors = errors("members:\n" + "- weight: ten\n".repeat(150));

        assertEquals(101, errors.size());
        assertEquals("f: only the first 100 errors are shown", errors.getLast());
    }

    @Test
    void locateFindsFieldsOrTheirClosestParent() {
        String manifest = """
                x-check: &check
                  interval: 1ms
                pools:
                - name: a.b
                  monitor:
                    <<: *check
                members:
                - pool: a.b
                  name: c
                """;

        assertEquals(
                Map.of(
                        "pools[a.b].monitor.interval_millis", 2,
                        "pools[a.b].monitor.rise", 5,
                        "members[a.b/c].address", 8),
                ManifestReader.locate(
                        manifest,
                        List.of(
                                "pools[a.b].monitor.interval_millis",
                                "pools[a.b].monitor.rise",
                                "members[a.b/c].address",
                                "pools[a].slots")));
    }
}
