package io.quorumlb.client.manifest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.networknt.schema.InputFormat;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

class ManifestSchemaTest {
    private static final Path DOCS = Repository.path("docs");

    private final com.networknt.schema.Schema schema = SchemaRegistry.withDefaultDialect(
                    SpecificationVersion.DRAFT_2020_12)
            .getSchema(ManifestSchema.write(), InputFormat.JSON);

    private static List<Path> examples() throws IOException {
        try (Stream<Path> files = Files.list(DOCS.resolve("examples"))) {
            return files.sorted().toList();
        }
    }

    @Test
    void publishedFileMatchesTheJar() throws IOException {
        assertEquals(Files.readString(DOCS.resolve("site.schema.json")), ManifestSchema.write());
    }

    @ParameterizedTest
    @MethodSource("examples")
    void exampleIsValidAndReadable(Path example) throws IOException {
        String text = Files.readString(example);
        // Editors resolve aliases before they validate; this validator's own YAML parser does not.
        Object resolved = new Load(LoadSettings.builder().build()).loadFromString(text);
        assertEquals(
                List.of(),
                schema.validate(
                        new Dump(DumpSettings.builder()
                                        .setDereferenceAliases(true)
                                        .build())
                                .dumpToString(resolved),
                        InputFormat.YAML));
        Site site = ManifestReader.read(example.toString(), text);
        assertEquals(site, ManifestReader.read("written", ManifestWriter.write(site)));
        assertEquals(List.of(), schema.validate(ManifestWriter.write(site), InputFormat.YAML));
    }

    @Test
    void referencesToSecretsAreValid() {
        String text = """
                services: [{name: a, protocol: [tcp, udp], monitor: {headers: {A: {env: A, format: 'Bearer {}'}}}}]
                pools: [{name: b, monitor: {steps: [{file: b}, expect OK]}}]
                """;
        assertEquals(List.of(), schema.validate(text, InputFormat.YAML));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "polls: []",
                "pools: web",
                "pools: [{nam: web}]",
                "pools: [{slots: many}]",
                "pools: [{slots: -1}]",
                "pools: [{monitor: {type: TPC}}]",
                "listeners: [{allPorts: 1}]",
                "services: [{follow: web}]",
                "services: [{protocol: sctp}]",
                "services: [{members: [{pool: web}]}]",
                "pools: [{monitor: {headers: {A: {env: A, file: b}}}}]",
                "pools: [{monitor: {steps: [{env: A, format: send}]}}]",
                "[]"
            })
    void schemaRejectsTheSameInputAsTheReader(String text) {
        assertFalse(schema.validate(text, InputFormat.YAML).isEmpty());
        assertThrows(ManifestException.class, () -> ManifestReader.read("f", text));
    }
}
