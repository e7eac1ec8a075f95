package io.quorumlb.node.config;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.node.access.TokenFile;
import io.quorumlb.testing.FuzzCase;
import io.quorumlb.testing.FuzzTarget;
import io.quorumlb.testing.Repository;
import io.quorumlb.text.TextFile;
import io.quorumlb.text.UnreadableFileException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Any node.yaml or token file is either read, or rejected with the place of the problem. */
class ConfigurationFuzzTest extends FuzzTarget {
    @Override
    public List<FuzzCase<?>> cases() {
        return List.of(
                FuzzCase.of(
                                "node-yaml",
                                ConfigurationFuzzTest::examples,
                                file -> ConfigurationFile.parse("f", TextFile.decode(file)))
                        .rejecting(UnreadableFileException.class)
                        .rejecting(
                                ConfigurationException.class,
                                error -> assertTrue(error.getMessage().lines().count() > 1
                                        && !error.getMessage().endsWith("\n  ")))
                        .allocating(file -> (2 << 20) + 4_096L * file.length),
                FuzzCase.ofText(
                                "tokens",
                                () -> List.of("a viewer %s\n# b\nci operator %s\n"
                                        .formatted("0a".repeat(32), "B1".repeat(32))),
                                TokenFile::parse)
                        .rejecting(IllegalArgumentException.class, error -> {
                            String message = String.valueOf(error.getMessage());
                            assertTrue(message.matches("line \\d+: .*") && message.length() < 300, message);
                        }));
    }

    @Test
    void deepNestingIsReported() {
        var error = assertThrows(
                ConfigurationException.class,
                () -> ConfigurationFile.parse("f", "node: " + "[".repeat(600) + "]".repeat(600)));
        assertTrue(error.getMessage().contains("line 1: values are nested more than 16 levels"), error::getMessage);
    }

    private static List<byte[]> examples() throws IOException {
        List<byte[]> files = new ArrayList<>();
        for (String name : List.of("format-1/smallest", "format-1/full", "format-2/full", "format-2/init")) {
            // Mutations of comments find nothing.
            String text = Files.readString(Repository.path("node/server/src/test/resources/released", name + ".yaml"))
                    .replaceAll("(?m)^ *#.*\n| +#.*", "");
            files.add(text.getBytes(files.isEmpty() ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8));
        }
        return files;
    }
}
