package io.quorumlb.ovs.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.ovs.pipeline.ConnectionRatePacketsTest;
import io.quorumlb.ovs.pipeline.DirectPacketsTest;
import io.quorumlb.ovs.pipeline.HandoverOfUdpTest;
import io.quorumlb.ovs.pipeline.HandoverPacketsTest;
import io.quorumlb.ovs.pipeline.OwnedVipPacketsTest;
import io.quorumlb.ovs.pipeline.RealPacketsTest;
import io.quorumlb.ovs.pipeline.SegmentClientPacketsTest;
import io.quorumlb.ovs.pipeline.SourceNatPacketsTest;
import io.quorumlb.ovs.pipeline.SwitchLifecycleTest;
import io.quorumlb.testing.OvsTools;
import io.quorumlb.testing.Repository;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends real packets through the Open vSwitch kernel module, on the kernels of two Debian releases. */
@Tag("slow")
@Tag("long")
// Runs first among the long tests: the lab tests later add CPU load, and the VM has a limit of half an hour.
@Order(1)
class KernelDatapathTest {
    private static final Path ROOT = Repository.ROOT;
    private static final List<Class<?>> TESTS = List.of(
            RealPacketsTest.class,
            HandoverPacketsTest.class,
            HandoverOfUdpTest.class,
            SwitchLifecycleTest.class,
            SourceNatPacketsTest.class,
            OwnedVipPacketsTest.class,
            DirectPacketsTest.class,
            ConnectionRatePacketsTest.class,
            SegmentClientPacketsTest.class);

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private Path libraries;

    @ParameterizedTest
    @ValueSource(strings = {"bookworm", "trixie"})
    @Timeout(1800)
    void everythingIsAsInUserSpace(String release) throws IOException, InterruptedException {
        OvsTools.require("ovs-vswitchd");
        String java = System.getProperty("java.home");
        var command = new ArrayList<>(List.of(
                "--show",
                java,
                "--show",
                ROOT.toString(),
                "--show",
                libraries.toString(),
                "env",
                "SLOWNESS=8",
                java + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Dquorumlb.datapath=system",
                // The machine itself ends what hangs; how long a test takes there depends on who else is busy here.
                "-Djunit.jupiter.execution.timeout.mode=disabled",
                "-cp",
                classPath(),
                TestProgram.class.getName()));
        TESTS.forEach(test -> command.add(test.getName()));
        inMachine("kernel-datapath", release, command);
    }

    /** Open vSwitch 3.1.0 counts the processors too early then, and has nobody take packets from the kernel. */
    @Test
    @Timeout(1800)
    void aSwitchThatStartsWithItsMachineForwards() throws IOException, InterruptedException {
        inMachine(
                "early-start",
                "bookworm",
                List.of(
                        "--early",
                        "--show",
                        ROOT.toString(),
                        ROOT.resolve("dataplane-ovs/src/test/resources/testbed/early-start")
                                .toString(),
                        ROOT.resolve("packaging/quorumlb-node/lib/systemd/system/ovs-vswitchd.service.d/quorumlb.conf")
                                .toString()));
    }

    private static void inMachine(String name, String release, List<String> arguments)
            throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of(ROOT.resolve("verify/tools/vm").toString(), "--release", release));
        command.addAll(arguments);
        Path log = Path.of("target", name + "-" + release + ".log");
        Process machine = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertEquals(0, machine.waitFor(), () -> "see " + log.toAbsolutePath());
        } finally {
            machine.destroy();
        }
    }

    /** Copies the libraries into one folder: each folder that the machine sees costs it a moment. */
    private String classPath() throws IOException {
        var path = new StringJoiner(File.pathSeparator);
        String given = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        for (String entry :
                Stream.of(given.split(File.pathSeparator)).distinct().toList()) {
            Path file = Path.of(entry);
            if (Files.isDirectory(file)) {
                path.add(file.toAbsolutePath().toString());
            } else if (Files.exists(file)) {
                path.add(Files.copy(file, libraries.resolve(file.getFileName())).toString());
            }
        }
        return path.toString();
    }
}
