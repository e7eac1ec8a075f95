package io.quorumlb.ovs.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.quorumlb.testing.Prerequisites;
import io.quorumlb.testing.Repository;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/** Runs commands and tests in a virtual machine with a Debian kernel; see {@code verify/tools/vm}. */
public final class EmulatedMachine {
    private static final Path ROOT = Repository.ROOT;

    private static final int CPUS = Integer.parseInt(System.getenv().getOrDefault("QUORUMLB_MACHINE_CPUS", "1"));

    /** Each emulated CPU keeps a core busy. */
    private static final Semaphore FREE_MACHINES =
            new Semaphore(Math.max(1, Runtime.getRuntime().availableProcessors() / CPUS), true);

    /** The parts of the suite that have passed, which a resumed run skips; see {@code verify/tools/suite}. */
    private static final Path PASSED = Path.of(System.getProperty("quorumlb.passed", "/dev/null"));

    private EmulatedMachine() {}

    /**
     * Runs test classes on the kernel datapath, without their long tests.
     *
     * @param name the name of the log file in {@code target}
     * @param libraries an empty directory
     */
    public static void runTests(String name, String release, List<Class<?>> tests, Path libraries)
            throws IOException, InterruptedException {
        Prerequisites.program("ovs-vswitchd");
        String java = System.getProperty("java.home");
        var command = new ArrayList<>(List.of(
                "--cpus",
                Integer.toString(CPUS),
                "--show",
                java,
                "--show",
                ROOT.toString(),
                "--show",
                libraries.toString(),
                "env",
                "SLOWNESS=8",
                java + "/bin/java",
                "-ea",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Dquorumlb.datapath=system",
                // The machine itself ends what hangs; how long a test takes there depends on who else is busy here.
                "-Djunit.jupiter.execution.timeout.mode=disabled",
                "-cp",
                classPath(libraries),
                TestProgram.class.getName()));
        tests.forEach(test -> command.add(test.getName()));
        run(name, release, command);
    }

    static void run(String name, String release, List<String> arguments) throws IOException, InterruptedException {
        String part = "machine %s on %s, %d CPUs".formatted(name, release, CPUS);
        assumeFalse(Files.readAllLines(PASSED).contains(part), "passed before the suite was resumed");
        FREE_MACHINES.acquire();
        try {
            boot(name, release, arguments);
        } finally {
            FREE_MACHINES.release();
        }
        Files.writeString(PASSED, part + "\n", StandardOpenOption.APPEND);
    }

    private static void boot(String name, String release, List<String> arguments)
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

    /** Copies the libraries into one directory, because each shared directory slows down the virtual machine. */
    private static String classPath(Path libraries) throws IOException {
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
