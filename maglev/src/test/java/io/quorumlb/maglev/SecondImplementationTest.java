package io.quorumlb.maglev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.testing.Prerequisites;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A program in another language, written from docs/internals/maglev.md alone, gives the same tables and digests. */
@Tag("slow")
class SecondImplementationTest {
    private static final long SEED = 20_260_101;
    private static final Path PROGRAM = Path.of("src", "test", "python", "maglev.py");
    private static final int WAIT_SECONDS = 240;
    private static final int ALL = 100;

    /** Returns draws of every kind, of the frequent ones the given number of hundredths of them. */
    private static List<PoolDefinition> definitions(int hundredths) {
        Random random = new Random(SEED);
        List<PoolDefinition> definitions = new ArrayList<>();
        for (int i = 0; i < 10 * hundredths; i++) {
            definitions.add(RandomDefinitions.definition(random, HashAlgoVersion.V1, 256 << random.nextInt(3), 40));
        }
        for (int i = 0; i < 18 * hundredths; i++) {
            definitions.add(RandomDefinitions.definition(random, HashAlgoVersion.V2, 256, 12));
        }
        for (int i = 0; i < 3 * hundredths / 2; i++) {
            definitions.add(RandomDefinitions.definition(random, HashAlgoVersion.V2, 256, 64));
            definitions.add(RandomDefinitions.definition(random, HashAlgoVersion.V2, 512, 24));
            definitions.add(RandomDefinitions.definition(random, HashAlgoVersion.V2, 1024, 12));
        }
        // The other program takes seconds for each of the large ones.
        int slotsMax = hundredths == ALL ? SlotTable.SLOTS_MAX : 8_192;
        for (int slots = 2048; slots <= slotsMax; slots *= 2) {
            definitions.add(RandomDefinitions.definition(random, HashAlgoVersion.V1, slots, 100));
            definitions.add(RandomDefinitions.definition(random, HashAlgoVersion.V2, slots, 6));
        }
        // Enough members and slots that walks are computed together.
        definitions.add(crowd(random, 16_384, 70));
        if (hundredths == ALL) {
            definitions.add(crowd(random, 16_384, 130));
            definitions.add(crowd(random, 65_536, 90));
        }
        return definitions;
    }

    private static PoolDefinition crowd(Random random, int slots, int count) {
        List<TableMember> members = RandomDefinitions.members(random, count).stream()
                .map(member -> new TableMember(
                        member.id(),
                        member.key(),
                        1 + member.id() % 3,
                        random.nextInt(3) == 0 ? 0 : 1 + member.id() % 3))
                .toList();
        return PoolDefinition.of(HashAlgoVersion.V2, 9, slots, members);
    }

    private static String line(PoolDefinition definition) {
        SlotTable table = SlotTable.build(definition);
        return "%s %s %s"
                .formatted(
                        table.digest().hex(),
                        definition.digest().hex(),
                        IntStream.range(0, table.slots())
                                .mapToObj(slot -> String.valueOf(table.owner(slot)))
                                .collect(Collectors.joining(",")));
    }

    @Test
    @Timeout(value = WAIT_SECONDS + 30)
    void hundredsOfDrawsAreEqual(@TempDir Path directory) throws IOException, InterruptedException {
        areEqual(definitions(10), directory);
    }

    @Tag("long")
    @Test
    @Timeout(value = WAIT_SECONDS + 30)
    void thousandsOfDrawsAreEqual(@TempDir Path directory) throws IOException, InterruptedException {
        areEqual(definitions(ALL), directory);
    }

    private static void areEqual(List<PoolDefinition> definitions, Path directory)
            throws IOException, InterruptedException {
        Prerequisites.program("python3");
        Path input = directory.resolve("definitions");
        Path output = directory.resolve("tables");
        Files.write(input, definitions.stream().map(RandomDefinitions::line).toList(), StandardCharsets.US_ASCII);
        Process python = new ProcessBuilder("python3", PROGRAM.toString())
                .redirectInput(input.toFile())
                .redirectOutput(output.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            assertTrue(python.waitFor(WAIT_SECONDS, TimeUnit.SECONDS), "python3 takes too long");
        } finally {
            python.destroyForcibly();
        }
        assertEquals(0, python.exitValue());
        List<String> theirs = Files.readAllLines(output, StandardCharsets.US_ASCII);
        assertEquals(definitions.size(), theirs.size());
        for (int i = 0; i < theirs.size(); i++) {
            PoolDefinition definition = definitions.get(i);
            assertEquals(theirs.get(i), line(definition), () -> RandomDefinitions.line(definition));
        }
    }
}
