package io.quorumlb.client.manifest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.proto.v1.HealthMonitor;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Secrets from files and environment variables. */
class SecretReaderTest {
    private static final Map<String, String> VARIABLES = Map.of(
            "TOKEN", "s3cret\r", "BACKSLASH", "s3cret\\n{}", "EMPTY", "\n", "HEX", "6b", "LINES", "s3cret\nmore");

    private static HealthMonitor read(String monitor) {
        return ManifestReader.read(
                        "f",
                        "pools:\n- monitor: " + monitor,
                        new ManifestEnvironment(Path.of("absent", "f"), VARIABLES, _ -> List.of()))
                .getPools(0)
                .getMonitor();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void fileIsRelativeToTheManifestAndLosesItsMarkAndLineEnd(String encoding, @TempDir Path directory)
            throws IOException {
        Files.writeString(directory.resolve("token"), "\uFEFFs3cret\r\n", Charset.forName(encoding));
        Path manifest = Files.writeString(directory.resolve("site.yaml"), """
                \uFEFFservices:\r
                - name: web\r
                  vip: 192.0.2.50:80\r
                  members: [192.0.2.21]\r
                  monitor:\r
                    headers:\r
                      Authorization: {file: token, format: 'Bearer {}'}\r
                """, Charset.forName(encoding));
        assertEquals(
                Map.of("Authorization", "Bearer s3cret"),
                ManifestReader.read(manifest).getPools(0).getMonitor().getHeadersMap());
    }

    @Test
    void stepSendsTheSecretLiterally() {
        assertEquals(
                List.of("send s3cret", "send AUTH s3cret\\\\n{}\\r\\n", "expect +OK"),
                read("{steps: [{env: TOKEN}, {env: BACKSLASH, format: 'send AUTH {}\\r\\n'}, expect +OK]}")
                        .getStepsList());
    }

    @Test
    void queryAndBytesComeFromReferences() {
        HealthMonitor monitor = read("{path: {env: TOKEN, format: '/health?token={}'},"
                + " payloadText: {env: TOKEN, format: 'get {}'}, expectHex: {env: HEX, format: '6f{}'}}");
        assertEquals("/health?token=s3cret", monitor.getPath());
        assertEquals("get s3cret", monitor.getPayload().toStringUtf8());
        assertEquals("ok", monitor.getExpect().toStringUtf8());
        assertEquals(read("{payloadText: <hidden>}"), read("{payloadHex: <hidden>}"));
    }

    @Test
    void stringIsNeverAReference() {
        assertEquals(
                Map.of("A", "{env: TOKEN}", "B", "${TOKEN}"),
                read("{headers: {A: '{env: TOKEN}', B: '${TOKEN}'}}").getHeadersMap());
    }

    @Test
    void textWithoutAnEnvironmentReadsNothing() {
        var error = assertThrows(
                ManifestException.class,
                () -> ManifestReader.read("f", "pools: [{monitor: {headers: {A: {env: PATH}}}}]"));
        assertTrue(error.errors().getFirst().contains("does not read secrets"), error::getMessage);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{headers: {A: {env: UNSET}}}| headers.A: variable UNSET is not set",
                "{headers: {A: {env: EMPTY}}}| headers.A: variable EMPTY is empty",
                "{headers: {A: {env: LINES}}}| headers.A: variable LINES has several lines",
                "{headers: {A: {env: $s3cret}}}| headers.A: env takes the name of a variable",
                "{headers: {A: {file: token}}}| headers.A: file absent/token: no such file",
                "{headers: {A: {env: TOKEN, file: token}}}| headers.A: expected {env: NAME} or {file: PATH}",
                "{headers: {A: {env: TOKEN, format: Bearer}}}| headers.A: the format has no {}",
                "{headers: {Host: {env: TOKEN}}}| headers.Host: the cluster shows this header",
                "{steps: [send s3cret: a]}| steps[0]: expected {env: NAME} or {file: PATH}",
                "{steps: [{env: TOKEN, format: 'expect {}'}]}| steps[0]: only sent text is secret",
                "{path: {env: TOKEN, format: '/{}?a'}}| path: the cluster shows a path to every viewer",
                "{payloadHex: {env: TOKEN}}| payloadHex: variable TOKEN does not give pairs of hexadecimal digits",
                "{service: {env: TOKEN}}| service: only a monitor's path"
            })
    void mistakeIsReportedWithoutTheSecret(String monitor, String expected) {
        String error = String.valueOf(
                assertThrows(ManifestException.class, () -> read(monitor)).getMessage());
        assertTrue(error.startsWith("f:2: pools[0].monitor." + expected), error);
        assertFalse(error.contains("s3cret"), error);
    }
}
