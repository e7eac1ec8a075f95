package io.quorumlb.verify.fuzz;

import io.quorumlb.testing.FuzzTarget;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Constructor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The program behind {@code make fuzz}: finds the targets in the checkout, runs them and prints a row for each. */
public final class Fuzz {
    static final int FINDING = 1;
    private static final int FAILED = 2;
    private static final int USAGE = 64;
    private static final String SOURCES = "src/test/java";
    private static final String SUFFIX = "FuzzTest.java";
    private static final String ROW = "%-14s %12s %12s %11s %8s %9s%n";

    private Fuzz() {}

    public static void main(String[] arguments) throws Exception {
        SortedMap<String, FuzzTarget> targets = targets();
        List<String> names = Stream.of(arguments).skip(1).toList();
        if (arguments.length == 0
                || !arguments[0].matches("[1-9][0-9]{0,6}")
                || !names.stream().allMatch(targets::containsKey)) {
            System.err.println("usage: fuzz SECONDS-PER-TARGET [TARGET...]");
            System.err.println("targets: " + String.join(" ", targets.keySet()));
            System.exit(USAGE);
        }
        var jazzer = new Jazzer(Repository.path("verify/fuzz/target/runs"), Integer.parseInt(arguments[0]));
        // verify/tools/suite keeps this list, so that an interrupted run can resume.
        Path passed = Path.of(System.getenv().getOrDefault("QUORUMLB_PASSED", "/dev/null"));
        System.exit(run(
                jazzer,
                names.isEmpty()
                        ? targets.values()
                        : names.stream().map(targets::get).toList(),
                passed,
                System.out));
    }

    /** Runs the targets that the file {@code passed} does not list, adds those without findings to it, and returns the exit code. */
    static int run(Jazzer jazzer, Collection<FuzzTarget> targets, Path passed, PrintStream out) throws Exception {
        List<String> earlier = Files.readAllLines(passed);
        int exitCode = 0;
        out.printf(ROW, "TARGET", "EXECUTIONS", "ACCEPTED", "START EDGES", "EDGES", "FINDINGS");
        for (FuzzTarget target : targets) {
            if (earlier.contains(target.name())) {
                continue;
            }
            Jazzer.Result result = jazzer.run(target);
            out.printf(
                    ROW,
                    target.name(),
                    result.executions(),
                    result.accepted(),
                    result.startEdges(),
                    result.edges(),
                    result.findings().size());
            result.errors().forEach(error -> out.println("  " + error));
            result.findings().forEach(finding -> out.println("  saved " + finding));
            if (!result.findings().isEmpty() || !result.errors().isEmpty()) {
                out.println("  details in " + result.log());
                exitCode = Math.max(exitCode, result.findings().isEmpty() ? FAILED : FINDING);
            } else {
                Files.writeString(passed, target.name() + "\n", StandardOpenOption.APPEND);
            }
        }
        return exitCode;
    }

    private static List<Path> modules() throws IOException {
        try (Stream<Path> directories = Files.walk(Repository.ROOT, 2)) {
            return directories
                    .filter(directory -> Files.isDirectory(directory.resolve(SOURCES)))
                    .sorted()
                    .toList();
        }
    }

    private static SortedMap<String, FuzzTarget> targets() throws Exception {
        SortedMap<String, FuzzTarget> targets = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (Path module : modules()) {
            Path sources = module.resolve(SOURCES);
            try (Stream<Path> files = Files.walk(sources)) {
                for (Path file :
                        files.filter(path -> path.toString().endsWith(SUFFIX)).toList()) {
                    if (Files.readString(file).contains(" extends FuzzTarget ")) {
                        String name = sources.relativize(file).toString().replaceFirst("\\.java$", "");
                        FuzzTarget target = create(Class.forName(name.replace('/', '.')));
                        if (targets.put(target.name(), target) != null) {
                            throw new IllegalStateException("two targets have the name " + target.name());
                        }
                    }
                }
            }
        }
        return targets;
    }

    static FuzzTarget create(Class<?> type) throws ReflectiveOperationException {
        Constructor<? extends FuzzTarget> constructor =
                type.asSubclass(FuzzTarget.class).getDeclaredConstructor();
        constructor.setAccessible(true);
        return constructor.newInstance();
    }
}
