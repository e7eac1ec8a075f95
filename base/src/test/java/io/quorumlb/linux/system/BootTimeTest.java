package io.quorumlb.linux.system;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.testing.OvsTools;
import io.quorumlb.testing.Prerequisites;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class BootTimeTest {
    /** Far more than the two clocks of a machine can differ by, and less than the kernel's bound. */
    private static final Duration SLEPT = Duration.ofDays(36_500);

    /** Prints by how many seconds this clock is ahead of the JVM's. */
    public static final class Reader {
        private Reader() {}

        public static void main(String[] arguments) {
            System.out.println(
                    Duration.ofNanos(BootTime.nanos() - System.nanoTime()).toSeconds());
        }
    }

    /** In a namespace of time whose machine has slept for long: only one of the kernel's clocks knows. */
    @Test
    @Tag("system")
    void clockAdvancesDuringSuspend() {
        Prerequisites.root();
        String ahead = OvsTools.run(List.of(
                "unshare",
                "--time",
                "--boottime",
                Long.toString(SLEPT.toSeconds()),
                "--fork",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                Reader.class.getName()));
        assertTrue(Long.parseLong(ahead.strip()) > SLEPT.toSeconds() / 2, ahead);
    }

    @Test
    void clockAdvancesLikeTheJvmClock() {
        long start = BootTime.nanos();
        long before = System.nanoTime();
        while (System.nanoTime() - before < Duration.ofMillis(5).toNanos()) {
            Thread.onSpinWait();
        }
        long took = BootTime.nanos() - start;
        assertTrue(took >= Duration.ofMillis(5).toNanos(), "took " + took);
    }
}
