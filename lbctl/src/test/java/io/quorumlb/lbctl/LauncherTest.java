package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the launcher script in a distribution directory without jars. */
class LauncherTest {
    private static final Path LAUNCHER = Path.of("src", "main", "launcher", "lbctl");

    @TempDir
    private Path home;

    @BeforeEach
    void install() throws IOException {
        Files.createDirectories(home.resolve("lib"));
        script(home.resolve("bin").resolve("lbctl"), Files.readString(LAUNCHER));
        Files.copy(Repository.path("base/src/main/launcher/find-java.sh"), home.resolve("bin/find-java.sh"));
    }

    private static void script(Path file, String text) throws IOException {
        Files.createDirectories(file.resolveSibling(""));
        Files.writeString(file, text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private record Ended(int status, String output) {}

    private Ended run(Map<String, String> environment, String... words) throws IOException, InterruptedException {
        List<String> line = new ArrayList<>(List.of(words));
        line.addFirst(home.resolve("bin").resolve("lbctl").toString());
        var builder = new ProcessBuilder(line).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("LC_") || name.equals("LANG"));
        builder.environment().putAll(environment);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Ended(process.waitFor(), output);
    }

    @Test
    void argumentsAreReadAsUtf8InAnyLocale() throws Exception {
        for (Map<String, String> locale : List.of(
                Map.<String, String>of(), Map.of("LC_ALL", "C"), Map.of("LANG", "POSIX"), Map.of("LANG", "C.utf8"))) {
            var environment = new TreeMap<>(locale);
            environment.put("JAVA_HOME", System.getProperty("java.home"));
            environment.put("LBCTL_JAVA_OPTS", "-XshowSettings:properties -version");
            Ended ended = run(environment);
            assertEquals(0, ended.status(), ended::output);
            assertTrue(ended.output().contains("sun.jnu.encoding = UTF-8"), () -> locale + ": " + ended.output());
        }
    }

    @Test
    void signingLibraryIsLoadedOnlyForCertificateCommands() throws Exception {
        Files.createFile(home.resolve("lib").resolve("lbctl.jar"));
        Files.createDirectories(home.resolve("lib").resolve("ca"));
        Files.createFile(home.resolve("lib").resolve("ca").resolve("signing.jar"));
        var environment = new TreeMap<String, String>();
        environment.put("JAVA_HOME", home.resolve("java").toString());
        script(home.resolve("java").resolve("bin").resolve("java"), "#!/bin/sh\necho \"$@\"\n");
        String jars = " %s/lib/lbctl.jar".formatted(home.toRealPath());
        String output = run(environment, "member", "list").output();
        assertTrue(output.contains(jars + " io.quorumlb.lbctl.Lbctl member list"), output);
        for (String line : List.of("ca init", "node add n4", "node replace n3")) {
            output = run(environment, line.split(" ")).output();
            assertTrue(output.contains("%s:%s/lib/ca/signing.jar io".formatted(jars, home.toRealPath())), output);
        }
    }

    @Test
    void archiveOfTheBuildIsUsedUntilAJarChanges() throws Exception {
        home = home.toRealPath().resolve("lbctl");
        install();
        script(home.resolve("runtime/bin/java"), "#!/bin/sh\necho \"$@\"\n");
        Path jar = Files.setLastModifiedTime(Files.createFile(home.resolve("lib/lbctl.jar")), FileTime.fromMillis(0));
        String option = "-XX:SharedArchiveFile=" + Files.createFile(home.resolveSibling("lbctl.jsa"));
        assertFalse(run(Map.of()).output().contains(option), "only a build owns the parent directory");

        Files.createFile(home.resolve("java-home"));
        assertTrue(run(Map.of()).output().contains(option));

        Files.setLastModifiedTime(jar, FileTime.from(Instant.parse("2100-01-01T00:00:00Z")));
        assertFalse(run(Map.of()).output().contains(option));
    }

    /** Creates a JDK whose java prints its version. */
    private Path jdk(String directory, String version) throws IOException {
        Path jdk = home.resolve(directory);
        script(jdk.resolve("bin/java"), "#!/bin/sh\necho %s\n".formatted(version));
        Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"%s\"\n".formatted(version));
        return jdk;
    }

    /** Runs lbctl on a host whose PATH leads to Java 17. */
    private Ended runWithJavaHome(String javaHome) throws IOException, InterruptedException {
        return run(Map.of(
                "JAVA_HOME",
                javaHome,
                "PATH",
                jdk("old", "17.0.15").resolve("bin") + ":" + System.getenv("PATH"),
                "QUORUMLB_JVM_DIRECTORY",
                home.resolve("jvm").toString()));
    }

    @Test
    void olderJavaIsRejectedWithTheRequiredVersion() throws Exception {
        Ended ended = runWithJavaHome("");
        assertEquals(ExitCode.UNKNOWN.status(), ended.status(), ended::output);
        assertTrue(ended.output().contains("\"17.0.15\", Java 25 is needed"), ended::output);
    }

    @Test
    void firstSuitableJavaIsUsed() throws Exception {
        jdk("jvm/installed", "25.0.1");
        assertEquals("25.0.1\n", runWithJavaHome("").output());

        Files.writeString(home.resolve("java-home"), jdk("the build's", "25.0.2") + "\n");
        assertEquals("25.0.2\n", runWithJavaHome("").output());
        assertEquals("25.0.2\n", runWithJavaHome(home.resolve("old").toString()).output());
        assertEquals("26\n", runWithJavaHome(jdk("chosen", "26").toString()).output());

        jdk("runtime", "25.0.3");
        assertEquals(
                "25.0.3\n", runWithJavaHome(home.resolve("chosen").toString()).output());
    }
}
