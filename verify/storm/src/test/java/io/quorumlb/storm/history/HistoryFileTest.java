package io.quorumlb.storm.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.proto.v1.DrainMemberRequest;
import io.quorumlb.proto.v1.DrainMemberResponse;
import io.quorumlb.proto.v1.WatchResponse;
import io.quorumlb.proto.v1.WriteOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HistoryFileTest {
    private static final DrainMemberRequest DRAIN = DrainMemberRequest.newBuilder()
            .setPool("wéb\n")
            .setOptions(WriteOptions.newBuilder().setRequestId("r1").setExpectedRevision(0))
            .build();

    private static final Call DRAINED = Call.ok(
            1,
            2,
            "c1",
            "n1",
            DRAIN,
            DrainMemberResponse.newBuilder().setRevision(7).build());

    private static final List<Event> EVENTS = List.of(
            DRAINED,
            Call.failed(2, 3, "c1", "n2", DRAIN, "UNKNOWN", "connection lost"),
            new WatchOpened(3, "w1", "n1", OptionalLong.empty()),
            new WatchOpened(4, "w1", "n1", OptionalLong.of(0)),
            new WatchReceived(5, "w1", WatchResponse.newBuilder().setIndex(9).build()),
            new Disruption(6, 1, Disruption.Phase.BEGIN, Disruption.Kind.CUT_GOSSIP, List.of("n1", "n2"), ""),
            new Connection(
                    7,
                    90,
                    "web",
                    Connection.Transport.TCP,
                    Connection.Pattern.LONG,
                    "10.40.0.10:4000",
                    OptionalLong.of(8),
                    "be1",
                    OptionalLong.of(70),
                    80,
                    Connection.Outcome.RESET,
                    "",
                    List.of(new Connection.Stall(10, 60))),
            new HostLoad(8, 9, "runner", 5, OptionalDouble.empty()),
            new HostLoad(9, 10, "runner", 5, OptionalDouble.of(12.5)),
            new RunEnded(100, ""));

    @TempDir
    Path directory;

    private Path write(List<Event> events) throws IOException {
        Path file = directory.resolve("history.jsonl");
        try (var writer = HistoryWriter.create(file, 42, "flat", Map.of("10.0.0.1", "be1"))) {
            events.parallelStream().forEach(writer::write);
        }
        return file;
    }

    @Test
    void everyEventTypeIsReadBackInTimeOrder() throws IOException {
        History history = HistoryReader.read(write(EVENTS.reversed()));
        assertEquals(EVENTS, history.events());
        assertEquals(42, history.start().seed());
        assertEquals(Map.of("10.0.0.1", "be1"), history.start().hosts());
    }

    @Test
    void interruptedAndConcurrentWritersLoseNoLine() throws Exception {
        Path file = directory.resolve("history.jsonl");
        try (var writer = HistoryWriter.create(file, 1, "bgp", Map.of())) {
            List<Thread> threads = IntStream.range(0, 4)
                    .mapToObj(_ -> Thread.ofVirtual().start(() -> {
                        Thread.currentThread().interrupt();
                        IntStream.range(0, 100).forEach(_ -> writer.write(DRAINED));
                    }))
                    .toList();
            for (Thread thread : threads) {
                thread.join();
            }
        }
        assertEquals(400, HistoryReader.read(file).events().size());
    }

    @Test
    void lastLineMayBeCutAtAnyByte() throws IOException {
        Path file = write(List.of(DRAINED));
        byte[] whole = Files.readAllBytes(file);
        int header = Files.readString(file).indexOf('\n') + 1;
        for (int length = header; length < whole.length - 1; length++) {
            Files.write(file, Arrays.copyOf(whole, length));
            assertEquals(List.of(), HistoryReader.read(file).events(), "cut at " + length);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"type\":\"run-en",
                "null",
                "{\"type\":\"other\"}",
                "{\"type\":\"run-ended\",\"at\":1}",
                "{\"type\":\"watch-received\",\"at\":1,\"client\":\"w\",\"response\":{\"Pool\":{}}}"
            })
    void malformedLineBeforeTheLastIsAnError(String line) throws IOException {
        Path file = write(List.of(DRAINED));
        Files.writeString(file, Files.readString(file).replaceFirst("\n", "\n" + line + "\n"));
        String message =
                assertThrows(IOException.class, () -> HistoryReader.read(file)).toString();
        assertTrue(message.contains("line 2: "), message);
    }

    @Test
    void otherVersionsAndOtherFilesAreRejected() throws IOException {
        Path file = directory.resolve("other");
        Files.writeString(file, "{\"version\":2}\n");
        assertEquals(
                "the history has version 2, but this checker reads 1",
                assertThrows(IOException.class, () -> HistoryReader.read(file)).getMessage());
        for (String text : List.of("", "hello\n", "{\"time\":1}\n")) {
            Files.writeString(file, text);
            String message = assertThrows(IOException.class, () -> HistoryReader.read(file))
                    .toString();
            assertTrue(message.contains("not a storm history"), message);
        }
    }
}
