package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The trace of a seed is byte-identical in every JVM. */
@Tag("slow")
@Tag("simulation")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class FreshJvmTest {
    private static final int NODES = 3;

    /** All that may differ between machines: language, encodings, time zone, hash codes, compiler, processor. */
    @Test
    void theTraceOfASeedIsTheSameInAnotherProcess() throws IOException, InterruptedException {
        same(
                "-Duser.language=tr -Duser.country=TR -Duser.timezone=Asia/Kathmandu -Dfile.encoding=COMPAT"
                        + " -Dstdout.encoding=UTF-16BE -Dnative.encoding=ISO-8859-9 -XX:+UnlockExperimentalVMOptions"
                        + " -XX:hashCode=2 -XX:TieredStopAtLevel=1 -XX:-UseSuperWord -XX:UseAVX=0",
                "11");
    }

    /** The same in two parts, with more seeds. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "-Duser.language=tr -Duser.country=TR -Dfile.encoding=COMPAT -Dstdout.encoding=UTF-16BE"
                        + " -Dnative.encoding=ISO-8859-9 -XX:+UnlockExperimentalVMOptions -XX:hashCode=2",
                "-Duser.timezone=Asia/Kathmandu -XX:+UnlockExperimentalVMOptions -XX:hashCode=3"
                        + " -XX:TieredStopAtLevel=1 -XX:-UseSuperWord -XX:UseAVX=0",
            })
    void tracesAreTheSame(String options) throws IOException, InterruptedException {
        same(options, "11", "12", "13");
    }

    private static void same(String options, String... seeds) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(Arrays.asList(options.split(" ")));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), FreshJvmTest.class.getName()));
        command.addAll(List.of(seeds));
        Process other = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String own = traces(seeds);
        String theirs = new String(other.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        assertEquals(0, other.waitFor());
        assertEquals(own, theirs);
    }

    /** Run by the other process. */
    public static void main(String[] args) {
        byte[] traces = traces(args).getBytes(StandardCharsets.US_ASCII);
        System.out.write(traces, 0, traces.length);
        System.out.flush();
    }

    /** Returns length and digest of the whole trace of each seed. */
    private static String traces(String... seeds) {
        StringBuilder all = new StringBuilder();
        for (String seed : seeds) {
            MessageDigest digest = sha256();
            long[] lines = new long[1];
            Simulation.run(
                    PlanGenerator.draw(Long.parseLong(seed), Profile.ANY, NODES),
                    PlantedBug.NOTHING,
                    Transcript.to(line -> {
                        lines[0]++;
                        digest.update((line + "\n").getBytes(StandardCharsets.UTF_8));
                    }));
            assertTrue(lines[0] > 1000, () -> "only %d lines".formatted(lines[0]));
            all.append(seed)
                    .append(' ')
                    .append(lines[0])
                    .append(' ')
                    .append(HexFormat.of().formatHex(digest.digest()))
                    .append('\n');
        }
        return all.toString();
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
