package io.quorumlb.disk;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class DurableFilesTest {
    @Test
    void contentAndEveryNewNameAreForcedInOrder(@TempDir Path root) throws IOException {
        Path dump = root.resolve("fsync.jfr");
        try (var recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold().withoutStackTrace();
            recording.start();
            DurableFiles.createDirectories(root.resolve("a/b"));
            DurableFiles.replace(root.resolve("a/b/file"), new byte[] {7});
            DurableFiles.move(root.resolve("a/b/file"), root.resolve("moved"));
            recording.stop();
            recording.dump(dump);
        }
        List<String> forced = RecordingFile.readAllEvents(dump).stream()
                .filter(event -> event.getEventType().getName().equals("jdk.FileForce"))
                .sorted(Comparator.comparing(RecordedEvent::getStartTime))
                .map(event -> Path.of(String.valueOf(event.getString("path"))))
                .filter(path -> path.startsWith(root))
                .map(path -> root.relativize(path).toString())
                .toList();
        assertEquals(List.of("a", "", "a/b/file.new", "a/b", "", "a/b"), forced);
        assertArrayEquals(new byte[] {7}, Files.readAllBytes(root.resolve("moved")));
    }
}
