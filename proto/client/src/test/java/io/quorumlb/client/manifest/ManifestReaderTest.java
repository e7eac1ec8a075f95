package io.quorumlb.client.manifest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.testing.SeededTest;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ManifestReaderTest {
    static final String SITE = """
            # a comment
            segments:
            - name: p2
              prefix: 10.20.0.0/24
              gateways:
              - {node: n1, address: 10.20.0.251}
            pools:
            - name: web
              slots: 1024
              min_eligible: 2
              monitor:
                type: MONITOR_TYPE_UDP
                payload: cGluZw==
                intervalMillis: 1000
                silence_up: true
              guards:
                panicPercent: 0
            members:
            - name: "1"
              pool: web
              address: 10.20.0.2:8080
              weight: 100
              staticMac: 02:00:00:00:00:01
            """;

    @Test
    void readsFieldsByBothOfTheirNames() {
        Site site = ManifestReader.read("site.yaml", SITE);
        assertEquals("10.20.0.251", site.getSegments(0).getGateways(0).getAddress());
        var pool = site.getPools(0);
        assertEquals(2, pool.getMinEligible());
        assertEquals(ByteString.copyFromUtf8("ping"), pool.getMonitor().getPayload());
        assertTrue(pool.getMonitor().getSilenceUp());
        assertTrue(pool.getGuards().hasPanicPercent());
        assertEquals("1", site.getMembers(0).getName());
        assertEquals("02:00:00:00:00:01", site.getMembers(0).getStaticMac());
    }

    @Test
    void legacyEncodingIsAcceptedOnlyInComments(@TempDir Path directory) throws IOException {
        Charset legacy = Charset.forName("windows-1252");
        Path file = Files.writeString(directory.resolve("a.yaml"), "# B\u00fcro \u2013 1\n" + SITE, legacy);
        assertEquals(ManifestReader.read("f", SITE), ManifestReader.read(file));

        Files.writeString(file, "pools:\n- monitor: {expectBody: 'a #gr\u00fcn'}", legacy);
        var failure = assertThrows(ManifestException.class, () -> ManifestReader.read(file));
        assertTrue(failure.errors()
                .getFirst()
                .endsWith(":2: a character outside a comment is not valid UTF-8; save the file in UTF-8"));
    }

    @Test
    void documentsAreMerged() {
        Site site = ManifestReader.read("f", "members: [{name: a}]\n---\nmembers: [{name: b}]\npools: []\n---\n");
        assertEquals(
                List.of("a", "b"),
                site.getMembersList().stream().map(Member::getName).toList());
        assertEquals(Site.getDefaultInstance(), ManifestReader.read("f", ""));
        assertEquals(Site.getDefaultInstance(), ManifestReader.read("f", "pools: null\nmembers: ~\n"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "pools:~- name: web~  slotts: 5| f:3: pools[0]: unknown field 'slotts', did you mean 'slots'?",
                "listeners:~- name: [a]| f:2: listeners[0].name: expected a single value; a string that begins with [ must be quoted: ",
                "members:~- name:\u00a0a| f:2: members[0]: expected an object with 'key: value' fields, but found 'name:\u00a0a' (the line contains a no-break space",
                "members:~- name: @a| f:2: a string that begins with @ must be quoted",
                "members:~\t- name: a| f:2: indent with spaces, not tabs",
                "members:~- name: a~    pool: web| f:3: unexpected ':': check the indentation",
                "members:~- name: 'a~| f:2: the string that begins here has no closing quote",
                "members:~- name: a~  pool: web~ name: b| f:4: the indentation does not match the neighbouring lines",
                "members:~- weight: ten| f:2: members[0].weight: 'ten' is not an integer",
                "polls: []| f:1: unknown field 'polls', did you mean 'pools'?",
                "sites: []| f:1: unknown field 'sites', valid fields: services, segments, pools, members, listeners",
                "pools:~- name: web~  slots: many| f:3: pools[0].slots: 'many' is not an integer",
                "pools:~- slots: -1| f:2: pools[0].slots: -1 is outside 0..",
                "pools:~- slots: 1.5| f:2: pools[0].slots: '1.5' is not an integer",
                "pools:~- slots: 4294967296| f:2: pools[0].slots: 4294967296 is outside 0..",
                "pools:~- slots: [1]| f:2: pools[0].slots: expected a single value",
                "pools:~- name: a~  name: b| f:3: pools[0].name: is set twice",
                "pools:~- minEligible: 1~  min_eligible: 1| f:3: pools[0].minEligible: is set twice",
                "pools: []~pools: []| f:2: pools: is set twice",
                "pools: web| f:1: pools: expected a list",
                "pools:~- web| f:2: pools[0]: expected an object",
                "listeners:~- allPorts: maybe| f:2: listeners[0].allPorts: 'maybe' is neither true nor false",
                "listeners:~- protocol: tpc| f:2: listeners[0].protocol: unknown value 'tpc'; valid values: tcp, udp, any",
                "pools:~- forwarding: snat| f:2: pools[0].forwarding: unknown value 'snat'; valid values: nat, source-nat, direct, tunnel",
                "pools:~- monitor: {expectBody: \u201cok\u201d}| f:2: \u201cok\u201d has typographic quotes",
                "revision: 4~---~revision: 7| f:3: revision: 7 contradicts revision 4 of an earlier document",
                "pools: [{name: a}~members: []| f:1: the bracket that opens here lacks a ',' or its closing ']'",
                "pools:~~- name: \u001ba| f:3: the control character U+001B is not allowed",
                "pools:~- name: *.example| f:2: a string that begins with * or & must be quoted",
                "pools:~- name: \"a\\d\"| f:2: a backslash between double quotes",
                "pools:~- name:\u00a0a~  slots: 1| f:2: ':' must be followed by an ordinary space",
                "pools:~- slots: 1.024| f:2: pools[0].slots: '1.024' is not an integer",
                "pools:~- tcpIdleTimeout: 90d| f:2: pools[0].tcpIdleTimeout: '90d' is too long",
                "pools:~- monitor:~    payload: '!'| f:3: pools[0].monitor.payload: '!' is not Base64",
                "pools: *a| f:1: alias *a has no anchor",
                "pools:~- name: !vault web| f:2: tag !vault",
                "- a| f:1: a list is not a manifest",
                "hello| f:1: 'hello' is not a manifest",
                "{[1]: 2}| f:1: expected a field name",
            })
    void errorNamesLineAndField(String text, String message) {
        var failure = assertThrows(ManifestException.class, () -> ManifestReader.read("f", text.replace('~', '\n')));
        assertTrue(failure.errors().getFirst().startsWith(message), failure.getMessage());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"pools: [", "a: b: c", "\tpools: []", "pools: 'x", "%YAML 3.0\n---\n", "\u0000", "pools: []\n}"})
    void invalidYamlIsRejectedWithALine(String text) {
        var failure = assertThrows(ManifestException.class, () -> ManifestReader.read("f", text));
        assertTrue(failure.errors().getFirst().matches("(?s)f:[0-9]+: .+"), failure.getMessage());
    }

    @Test
    void depthAndAliasesAreLimited() {
        for (String text : List.of(
                "[".repeat(100_000), "pools: " + "[".repeat(100_000), "{a: ".repeat(50_000), "pools: &a [*a, *a]")) {
            assertThrows(ManifestException.class, () -> ManifestReader.read("f", text));
        }
    }

    /** What is written is read back, as YAML and as the JSON that protobuf itself writes. */
    @SeededTest(50)
    void writtenManifestReadsBack(long seed) throws InvalidProtocolBufferException {
        // Through bytes, so that a key is in a map once.
        Site site = Site.parseFrom(random(Site.newBuilder(), new Random(seed)).toByteArray());
        assertEquals(site, ManifestReader.read("f", ManifestWriter.write(site)), () -> ManifestWriter.write(site));
        assertEquals(site, ManifestReader.read("f", JsonFormat.printer().print(site)));
        assertEquals(
                site,
                ManifestReader.read(
                        "f",
                        JsonFormat.printer()
                                .preservingProtoFieldNames()
                                .alwaysPrintFieldsWithNoPresence()
                                .print(site)));
    }

    static Message random(Message.Builder message, Random random) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (field.isRepeated()) {
                for (int i = random.nextInt(3); i > 0; i--) {
                    message.addRepeatedField(field, value(message, field, random));
                }
            } else if (random.nextInt(4) > 0) {
                message.setField(field, value(message, field, random));
            }
        }
        return message.build();
    }

    private static Object value(Message.Builder message, FieldDescriptor field, Random random) {
        List<String> texts = List.of(
                "web",
                "1",
                "true",
                "null",
                "~",
                "",
                "10.20.0.2:80",
                "[fd00::2]:80",
                "fd00::/64",
                "a: b",
                "- a",
                "#",
                "0x1f",
                "1e3",
                "'",
                "\"",
                " x ",
                "a\nb",
                "é\u2028",
                "02:00:00:00:00:01",
                "12:30:45",
                "=",
                "<<",
                "%",
                "@",
                "`");
        return switch (field.getType()) {
            case MESSAGE -> random(message.newBuilderForField(field), random);
            // In these two an address with a port and an IPv6 prefix are shorthands for other fields.
            case STRING ->
                texts.get(random.nextInt(List.of("vip", "prefix").contains(field.getName()) ? 6 : texts.size()));
            case UINT32 -> random.nextInt();
            case UINT64 -> random.nextLong() & Long.MAX_VALUE;
            case BOOL -> random.nextBoolean();
            case BYTES -> ByteString.copyFrom(new byte[] {(byte) random.nextInt(), 0, -1});
            case ENUM ->
                field.getEnumType()
                        .getValues()
                        .get(random.nextInt(field.getEnumType().getValues().size()));
            default -> throw new IllegalStateException(field.toString());
        };
    }
}
