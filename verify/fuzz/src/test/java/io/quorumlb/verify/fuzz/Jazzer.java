package io.quorumlb.verify.fuzz;

import io.quorumlb.testing.FuzzCase;
import io.quorumlb.testing.FuzzTarget;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs a target under Jazzer in a new JVM, and saves its findings.
 *
 * @param runs gets a directory for each target, with the log and the corpus, from which the next run continues
 * @param seconds the duration of a run
 */
record Jazzer(Path runs, int seconds) {
    private static final int FINDINGS_MAX = 10;
    private static final int INPUT_BYTES_MAX = 8192;

    /** The wall-clock time after which one input counts as a hang. */
    private static final int HANG_SECONDS = 120;

    /** Coverage counts the product, but not its generated protobuf classes, libraries or the target itself. */
    private static final String INSTRUMENTED = "io.quorumlb.**";

    /** The prefix of IPv4-mapped addresses, which the product rejects and which mutation alone rarely produces. */
    private static final String DICTIONARY = "\"%s\\xff\\xff\"\n\"::ffff:\"\n".formatted("\\x00".repeat(10));

    /** Bug detectors for features that the parsers do not use. The detector of network connections stays on. */
    private static final String DISABLED_HOOKS = Stream.of(
                    "ClojureLangHooks",
                    "Deserialization",
                    "ExpressionLanguageInjection",
                    "FilePathTraversal",
                    "LdapInjection",
                    "NamingContextLookup",
                    "ReflectiveCall",
                    "RegexInjection",
                    "ScriptEngineInjection",
                    "SqlInjection",
                    "TemplateInjection",
                    "UnsafeSanitizer",
                    "XPathInjection",
                    "XmlParserSsrfGuidance")
            .map(name -> "com.code_intelligence.jazzer.sanitizers." + name)
            .collect(Collectors.joining(":"));

    /**
     * The outcome of a run.
     *
     * @param accepted the executions in which the parser accepted its input
     * @param startEdges the control-flow edges that the seeds and the corpus of earlier runs cover
     * @param edges the edges covered at the end
     * @param findings the saved inputs
     * @param errors a line for each distinct finding, or the reason why the run is invalid
     */
    record Result(
            long executions,
            long accepted,
            long startEdges,
            long edges,
            List<Path> findings,
            List<String> errors,
            Path log) {}

    Result run(FuzzTarget target) throws Exception {
        Path directory = runs.resolve(target.name());
        Path corpus = Files.createDirectories(directory.resolve("corpus"));
        Path artifacts = Files.createDirectories(directory.resolve("artifacts"));
        for (Path old : FuzzTarget.files(artifacts)) {
            Files.delete(old);
        }
        List<FuzzCase<?>> cases = target.cases();
        writeSeeds(target, cases, corpus);

        Files.writeString(directory.resolve("dictionary"), DICTIONARY);

        Path log = directory.resolve("log");
        int exitCode = execute(target, directory, log);
        String output = Files.readString(log, StandardCharsets.ISO_8859_1);
        List<String> errors = output.lines()
                .filter(line -> line.startsWith("== Java Exception: ") || line.contains("ERROR: libFuzzer"))
                .map(Jazzer::excerpt)
                .collect(Collectors.toCollection(ArrayList::new));
        List<Path> findings = new ArrayList<>();
        for (Path artifact : FuzzTarget.files(artifacts)) {
            if (artifact.getFileName().toString().matches("(crash|timeout|oom)-.*")) {
                findings.add(save(target, cases, Files.readAllBytes(artifact)));
            }
        }
        if (findings.isEmpty()) {
            replay(target, cases, corpus, findings, errors);
        }
        long edges = last("cov: (\\d+)", output);
        if (findings.isEmpty() && (exitCode != 0 || edges == 0 || output.contains("Failed to instrument"))) {
            errors.add("Jazzer failed or could not instrument the classes; its exit code was " + exitCode);
        }
        return new Result(
                last("stat::number_of_executed_units: *(\\d+)", output),
                last("accepted inputs: (\\d+)", output),
                last("INITED cov: (\\d+)", output),
                edges,
                findings,
                errors,
                log);
    }

    private static void writeSeeds(FuzzTarget target, List<FuzzCase<?>> cases, Path corpus) throws Exception {
        for (int index = 0; index < cases.size(); index++) {
            List<byte[]> seeds = new ArrayList<>(cases.get(index).seeds());
            for (Path finding : FuzzTarget.files(target.findings(cases.get(index)))) {
                seeds.add(Files.readAllBytes(finding));
            }
            for (byte[] seed : seeds) {
                var _ = write(corpus, JazzerEntry.input(index, seed));
            }
        }
    }

    private int execute(FuzzTarget target, Path directory, Path log) throws IOException, InterruptedException {
        String excluded = String.join(
                ":",
                "io.quorumlb.proto.**",
                "io.quorumlb.testing.**",
                JazzerEntry.class.getName(),
                target.getClass().getName());
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-ea",
                        "-Xmx1g",
                        "-XX:+UseSerialGC",
                        "-XX:+EnableDynamicAgentLoading",
                        "-Djdk.attach.allowAttachSelf=true",
                        // Otherwise hot exceptions lose the message and the stack trace that tell findings apart.
                        "-XX:-OmitStackTraceInFastThrow",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-Dquorumlb.root=" + Repository.ROOT,
                        "-Dslf4j.internal.verbosity=ERROR",
                        "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "com.code_intelligence.jazzer.Jazzer",
                        "--target_class=" + JazzerEntry.class.getName(),
                        "--target_args=" + target.getClass().getName(),
                        "--instrumentation_includes=" + INSTRUMENTED,
                        "--instrumentation_excludes=" + excluded,
                        "--custom_hook_includes=" + INSTRUMENTED,
                        "--custom_hook_excludes=" + excluded,
                        "--disabled_hooks=" + DISABLED_HOOKS,
                        // The framework wraps inputs in its own encoding, which seeds and findings do not have.
                        "--mutator_framework=false",
                        "--keep_going=" + FINDINGS_MAX,
                        "--reproducer_path=artifacts",
                        "-artifact_prefix=artifacts/",
                        "-dict=dictionary",
                        "-max_total_time=" + seconds,
                        "-max_len=" + INPUT_BYTES_MAX,
                        "-timeout=" + HANG_SECONDS,
                        "-print_final_stats=1",
                        "corpus")
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            return process.waitFor();
        } finally {
            process.destroyForcibly();
        }
    }

    /** Checks the corpus against the exact limits, in this uninstrumented JVM, up to the first finding. */
    private static void replay(
            FuzzTarget target, List<FuzzCase<?>> cases, Path corpus, List<Path> findings, List<String> errors)
            throws Exception {
        for (Path file : FuzzTarget.files(corpus)) {
            byte[] input = Files.readAllBytes(file);
            try {
                var _ = JazzerEntry.select(cases, input).fuzz(JazzerEntry.payload(input), 1);
            } catch (Exception | AssertionError | StackOverflowError finding) {
                errors.add(excerpt(finding.toString()));
                findings.add(save(target, cases, input));
                return;
            }
        }
    }

    private static Path save(FuzzTarget target, List<FuzzCase<?>> cases, byte[] input) throws Exception {
        Path directory = Files.createDirectories(target.findings(JazzerEntry.select(cases, input)));
        return write(directory, JazzerEntry.payload(input));
    }

    /** Names the file by its SHA-1, as libFuzzer does. */
    private static Path write(Path directory, byte[] content) throws Exception {
        String name =
                HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(content));
        return Files.write(directory.resolve(name), content);
    }

    /** Messages can quote the input, which must not reach the terminal unfiltered. */
    private static String excerpt(String message) {
        return message.substring(0, Math.min(message.length(), 200)).replaceAll("[^ -~]", "?");
    }

    /** Returns the number in the last match; 0 if there is none. */
    private static long last(String regex, String output) {
        return Pattern.compile(regex)
                .matcher(output)
                .results()
                .map(match -> Long.parseLong(match.group(1)))
                .reduce(0L, (_, later) -> later);
    }
}
