package io.quorumlb.storm.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.proto.v1.GenerationCause;
import io.quorumlb.storm.check.Scenario;
import io.quorumlb.storm.history.Connection.Outcome;
import io.quorumlb.storm.history.Disruption;
import io.quorumlb.storm.history.Disruption.Kind;
import io.quorumlb.storm.history.Disruption.Phase;
import io.quorumlb.storm.history.History;
import io.quorumlb.storm.history.HistoryWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckCommandTest {
    @TempDir
    Path directory;

    private final ByteArrayOutputStream output = new ByteArrayOutputStream();

    private Path save(String name, History history) throws IOException {
        Path file = directory.resolve(name + ".jsonl");
        try (var writer = HistoryWriter.create(file, 7, "bgp", history.start().hosts())) {
            history.events().forEach(writer::write);
        }
        return file;
    }

    private int check(Path... files) {
        output.reset();
        return CheckCommand.run(List.of(files), new PrintStream(output, true, StandardCharsets.UTF_8));
    }

    private String output() {
        return output.toString(StandardCharsets.UTF_8).replace(directory + "/", "");
    }

    private static Scenario scenario() {
        return new Scenario(20, pool -> pool);
    }

    @Test
    void invalidHistoryPrintsItsShortestStory() throws IOException {
        Scenario scenario = scenario()
                .fault(Kind.KILL_MEMBER, 5, 9, "be2")
                .reset("be2", 1, 4.5, 5.5)
                .reset("be1", 1, 5, 6)
                .reset("be3", 1, 14, 15);
        assertEquals(1, check(save("bad", scenario.history())));
        assertEquals("""
                bad.jsonl: invalid (seed 7, layout bgp)
                  duration 0:00:20, faults 1, operations 0, writes 1, connections 103, violations 2
                  violation (connections): 1 established connection to web broke without an allowed cause
                        5.000 s  kill-member be2 begins, which does not allow this
                        5.000 s  long TCP connection from 10.40.0.10:4000 to web on be1, open since 1.000 s, gets its last response
                        6.000 s  it ends as RESET
                    the timeline has 1 more of this rule
                  allowed: 1 broken connections: member killed
                  allowed: 0 failed connection attempts: member fault (of 22 excused)
                  timeline: bad.html

                """, output());
    }

    @Test
    void severalHistoriesGiveATotalAndTheWorstExitCode() throws IOException {
        Path valid = save("valid", scenario().fault(Kind.BACKUP, 3, 4).history());
        Path cut = save("cut", scenario().history());
        String text = Files.readString(cut);
        Files.writeString(cut, text.substring(0, text.length() - 5));
        Path invalid = save("invalid", scenario().failing(5, 5, Outcome.REFUSED).history());
        Path missing = directory.resolve("missing.jsonl");
        assertEquals(0, check(valid));
        assertEquals(2, check(valid, cut));
        assertEquals(65, check(missing, valid));
        assertTrue(output().startsWith("missing.jsonl: no such file\n"), this::output);
        assertEquals(1, check(invalid, cut, missing, valid));
        assertEquals(
                "total: 1 valid, 1 inconclusive, 1 invalid; duration 0:01:00, faults 0, operations 1, writes 3, connections 301, violations 1",
                output().lines().toList().getLast());
    }

    @Test
    void timelineShowsTheRunAndEscapesItsText() throws IOException {
        String markup = "<script>\"&\u001b";
        Scenario scenario = scenario()
                .add(new Disruption(0, 99, Phase.BEGIN, Kind.CLOCK_STEP, List.of(markup), markup))
                .commit(2, "generation { pool: 'web' number: 2 reason: '<script>' }")
                .reset(markup, 1, 5, 6);
        assertEquals(1, check(save("run", scenario.history())));
        String page = Files.readString(directory.resolve("run.html"));
        for (String part : List.of(
                "clock-step &lt;script&gt;&quot;&amp;?",
                "n1 leads term 1",
                "generation 2, 0 of 0 members: &lt;script&gt;",
                "web broken",
                "it ends as RESET")) {
            assertTrue(page.contains(part), part);
        }
        assertFalse(page.contains("<script") || page.contains("\u001b") || output().contains("\u001b"));
    }

    @Test
    @Tag("long")
    void tenMinutesWithAHundredThousandConnectionsAreChecked() throws IOException {
        Scenario scenario = new Scenario(600, pool -> pool).serving(170);
        for (int at = 5; at < 590; at++) {
            if (at % 10 == 0) {
                scenario.fault(Kind.KILL_MEMBER, at, at + 5, "be1").fault(Kind.PAUSE_NODE, at + 3, at + 8, "n2");
                for (int i = 0; i < 10; i++) {
                    scenario.failing(at, at + 3, Outcome.REFUSED)
                            .reset("be1", at - 4, at - 1, at + 0.5)
                            .stalled("be2", at + 3.1, at + 5);
                }
            }
            for (int i = 0; i < 5; i++) {
                scenario.setWeight(at + i / 5.0, "be2", at % 7 == 0 ? i : i + 1)
                        .generation(at + i / 5.0 + 0.1, GenerationCause.GENERATION_CAUSE_CONFIGURATION);
            }
        }
        assertEquals(0, check(save("long", scenario.history())), this::output);
    }
}
