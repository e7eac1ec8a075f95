package io.quorumlb.verify.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.testing.Prerequisites;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs {@code packaging/sbom-jars} on the jars of the built programs. */
@Tag("system")
class SbomJarsTest {
    private static final String NODE = "node/target/lbnode";

    @TempDir
    private Path directory;

    /** Describes archive.tar, which the given commands create from a copy of the program's directory lib. */
    private Checkout.Result describe(String program, String commands) throws IOException, InterruptedException {
        Prerequisites.program("python3");
        Path lib = Repository.path(program + "/lib");
        Prerequisites.require(Files.isDirectory(lib), "the output of 'make build'");
        // HOME does not lead to Maven's repository, as in the container of a GitHub job.
        return new Checkout(directory)
                .run("cp -r '%s' . && %s && HOME=$PWD '%s' archive.tar <<< {}"
                        .formatted(lib, commands, Repository.path("packaging/sbom-jars")));
    }

    private static JsonNode parse(Checkout.Result result) {
        assertEquals(0, result.status(), result.output());
        return new JsonMapper().readTree(result.output());
    }

    @ParameterizedTest
    @ValueSource(strings = {NODE, "lbctl/target/lbctl", "integrations/kubernetes/target/lbkube"})
    void everyShippedJarIsListedWithALicence(String program) throws Exception {
        List<String> listed = parse(describe(program, "tar -cf archive.tar lib"))
                .get("components")
                .valueStream()
                .filter(component -> !component.path("licenses").isEmpty())
                .map(component -> component.get("bom-ref").asString())
                .toList();
        try (Stream<Path> files = Files.walk(directory)) {
            assertEquals(
                    files.map(file -> directory.relativize(file).toString())
                            .filter(name -> name.endsWith(".jar"))
                            .sorted()
                            .toList(),
                    listed);
        }
    }

    @Test
    void imageLayerYieldsMavenCoordinatesAndShadedLibraries() throws Exception {
        JsonNode sbom = parse(
                describe(NODE, "mkdir blobs && echo {} > blobs/a && tar -cf blobs/b lib && tar -cf archive.tar blobs"));
        List<String> names = Stream.of("purl", "bom-ref")
                .flatMap(field -> sbom.findValuesAsString(field).stream())
                .map(name -> name.replaceAll("[-@:]\\d[^!]*", ""))
                .toList();
        for (String expected : List.of(
                "pkg:maven/io.grpc/grpc-services",
                "pkg:maven/info.picocli/picocli",
                "lib/ratis-thirdparty-misc!io.grpc:grpc-core",
                "lib/ratis-thirdparty-misc!io.netty:netty-handler",
                "lib/ratis-thirdparty-misc!com.google.protobuf:protobuf-java",
                "lib/prometheus-metrics-exposition-formats!com.google.protobuf:protobuf-java",
                "lib/jackson-core!ch.randelshofer:fastdoubleparser")) {
            assertTrue(names.contains(expected), expected);
        }
        assertFalse(names.contains("lib/ratis-thirdparty-misc!org.slf4j:slf4j-api"), "Ratis does not shade it");
    }

    @Test
    void unknownJarIsRejected() throws Exception {
        Checkout.Result result = describe(NODE, "mv lib/picocli-* other-1.jar && tar -cf archive.tar other-1.jar");
        assertEquals(1, result.status());
        assertTrue(result.output().contains("other-1.jar: 0 artifacts"), result.output());
    }

    @Test
    void unknownShadedLibraryIsRejected() throws Exception {
        Checkout.Result result = describe(
                NODE,
                "mkdir -p a/shaded && touch a/shaded/B.class && python3 -m zipfile -c lib/picocli-* a && tar -cf archive.tar lib/picocli-*");
        assertEquals(1, result.status());
        assertTrue(result.output().contains("relocated classes of an unknown library"), result.output());
    }
}
