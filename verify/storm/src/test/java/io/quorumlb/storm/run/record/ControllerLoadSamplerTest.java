package io.quorumlb.storm.run.record;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.storm.history.ControllerLoad;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ControllerLoadSamplerTest {
    private static final long SECOND = 1_000_000;

    @TempDir
    private Path proc;

    private void write(String file, String text) throws IOException {
        Path path = proc.resolve(file);
        Files.createDirectories(path.resolveSibling(""));
        Files.writeString(path, text + "\n");
    }

    private void process(int id, String host, String mainClass) throws IOException {
        write(id + "/comm", "java");
        write(id + "/cmdline", "java\0" + mainClass + "\0");
        write(id + "/root/etc/hostname", host);
    }

    private void waited(int process, int thread, String name, long millis) throws IOException {
        write("%d/task/%d/comm".formatted(process, thread), name);
        write("%d/task/%d/schedstat".formatted(process, thread), "5 %d 7".formatted(millis * 1_000_000));
    }

    @Test
    void reportsTheMostDelayedThreadOfEachControllerThatHasStarted() throws IOException {
        var sampler = new ControllerLoadSampler(proc, List.of("n1", "n2"), Recorder.discarding());
        process(10, "n1", "io.quorumlb.node.cli.Main");
        process(20, "n1", "io.quorumlb.lbctl.Main");
        waited(10, 11, "java", 5_000);
        assertEquals(List.of(), sampler.sample(-30 * SECOND, 0));

        waited(10, 11, "java", 5_700);
        waited(10, 12, "peer-io", 200);
        waited(10, 13, "C1 CompilerThre", 900);
        waited(20, 21, "java", 900);
        process(30, "n2", "io.quorumlb.node.cli.Main");
        waited(30, 31, "java", 100);
        assertEquals(List.of(new ControllerLoad(0, SECOND, "n1", 700_000)), sampler.sample(SECOND, SECOND));

        waited(30, 31, "java", 900);
        assertEquals(List.of(new ControllerLoad(SECOND, 2 * SECOND, "n1", 0)), sampler.sample(2 * SECOND, 2 * SECOND));
    }
}
