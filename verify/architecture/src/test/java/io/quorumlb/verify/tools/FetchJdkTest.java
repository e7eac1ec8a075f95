package io.quorumlb.verify.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.testing.Prerequisites;
import io.quorumlb.verify.tools.Checkout.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the JDK's download on a host without Java or conda, from a mirror on the local disk whose archive holds a small stand-in. */
@Tag("system")
class FetchJdkTest {
    private static final String FIND_JDK = """
            env -i PATH="$PWD/bin" HOME="$PWD/a user" QUORUMLB_JVM_DIRECTORY=none QUORUMLB_TEMURIN_MIRROR="file://$PWD/mirror" .mvn/find-jdk""";

    @TempDir
    private Path root;

    private Result run(String script) throws Exception {
        return new Checkout(root).run(script);
    }

    private Path cached() {
        return root.resolve("a user/.cache/quorumlb/jdk-25");
    }

    @BeforeEach
    void createHostAndMirror() throws Exception {
        Prerequisites.program("curl");
        Result created = new Checkout(root)
                .with(".mvn/find-jdk", ".mvn/fetch-jdk", ".mvn/temurin.sha256", "packaging/bundled-jdk")
                .run("""
                        set -e
                        mkdir -p bin jdk/bin
                        for program in curl dirname flock grep gzip ln mkdir readlink rm sed sha256sum tail tar tr uname; do
                          cp "$(command -v $program)" bin/
                        done
                        echo 'JAVA_VERSION="25.0.1"' > jdk/release
                        echo '#!/bin/sh' | tee jdk/bin/java > jdk/bin/javac
                        chmod +x jdk/bin/*
                        tar -czf jdk.tar.gz jdk
                        while read -r _ path; do install -D jdk.tar.gz "mirror/${path//%2B/+}"; done < .mvn/temurin.sha256
                        """);
        assertEquals(0, created.status(), created::output);
    }

    private void pinTheMirrorsArchive() throws Exception {
        Result pinned = run("sed -i \"s/^[0-9a-f]*/$(sha256sum < jdk.tar.gz | cut -c1-64)/\" .mvn/temurin.sha256");
        assertEquals(0, pinned.status(), pinned::output);
    }

    @Test
    void pinnedArchiveIsFetchedOnce() throws Exception {
        pinTheMirrorsArchive();
        Result first = run(FIND_JDK);
        assertEquals(0, first.status(), first::output);
        assertTrue(first.output().contains("verified and installed in " + cached()), first::output);
        assertEquals(new Result(0, cached() + "\n"), run("rm -r mirror && " + FIND_JDK));
    }

    private Result bundledJdk(String variables, String arguments) throws Exception {
        return run(FIND_JDK.replace(
                ".mvn/find-jdk", "JAVA_HOME=\"$PWD/jdk\" %s packaging/bundled-jdk %s".formatted(variables, arguments)));
    }

    @Test
    void packagesFetchThePinnedReleaseAlthoughTheHostHasAnother() throws Exception {
        pinTheMirrorsArchive();
        Result result = bundledJdk("QUORUMLB_UNPINNED_JDK=1", "");
        assertEquals(0, result.status(), result::output);
        assertTrue(result.output().matches("(?s).*/quorumlb/temurin-25[.0-9]*\\+\\d+\n"), result::output);
    }

    @Test
    void packagesUseAnInstalledPinnedRelease() throws Exception {
        Result installed = run("""
                sed -i 's/jdk-25[^/]*/jdk-25.0.1%2B8/' .mvn/temurin.sha256
                echo 'IMPLEMENTOR_VERSION="Temurin-25.0.1+8"' >> jdk/release""");
        assertEquals(0, installed.status(), installed::output);
        assertEquals(new Result(0, root.resolve("jdk") + "\n"), bundledJdk("", "--release"));
    }

    @Test
    void packagesBundleAnotherReleaseOnlyOnRequestAndNeverInARelease() throws Exception {
        Result plain = bundledJdk("", "");
        assertEquals(1, plain.status(), plain::output);
        assertTrue(plain.output().contains("  export JAVA_HOME="), plain::output);
        assertEquals(1, bundledJdk("QUORUMLB_UNPINNED_JDK=1", "--release").status());

        Result permitted = bundledJdk("QUORUMLB_UNPINNED_JDK=1", "");
        assertEquals(0, permitted.status(), permitted::output);
        assertTrue(permitted.output().endsWith("only for tests\n" + root.resolve("jdk") + "\n"), permitted::output);
    }

    @Test
    void otherArchiveIsRejected() throws Exception {
        Result result = run(FIND_JDK);
        assertEquals(1, result.status(), result::output);
        assertTrue(result.output().contains("does not have the SHA-256"), result::output);
        assertFalse(Files.exists(cached()));
    }

    @Test
    void jdkThatCannotRunIsNotInstalled() throws Exception {
        Result repacked = run("""
                echo 'echo wrong C library; exit 1' >> jdk/bin/java && tar -czf jdk.tar.gz jdk
                find mirror -type f -exec cp jdk.tar.gz {} ';'""");
        assertEquals(0, repacked.status(), repacked::output);
        pinTheMirrorsArchive();
        Result result = run(FIND_JDK);
        assertTrue(result.output().contains("failed: wrong C library"), result::output);
        assertFalse(Files.exists(cached()));
    }

    @Test
    void hostWithoutADownloaderGetsTheCommandToRun() throws Exception {
        Result result = run("rm bin/curl && " + FIND_JDK);
        assertEquals(1, result.status(), result::output);
        assertTrue(result.output().contains("  sudo apt install curl"), result::output);
        assertTrue(result.output().contains("  export JAVA_HOME="), result::output);
    }
}
