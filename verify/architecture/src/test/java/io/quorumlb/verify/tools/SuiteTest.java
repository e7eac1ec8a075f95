package io.quorumlb.verify.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.testing.Prerequisites;
import io.quorumlb.verify.tools.Checkout.Result;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a suite reports its commit and result truly, and that each kind of runner resumes. */
@Tag("system")
class SuiteTest {
    private static final String STEPS = " verify/tools/steps 'echo ran-$((1))' 'test -n \"$FIXED\"' 'echo ran-$((3))'";

    @TempDir
    private Path root;

    private Checkout checkout() {
        return new Checkout(root);
    }

    @BeforeEach
    void commit() throws Exception {
        Prerequisites.program("git");
        Result init = checkout()
                .with(".gitignore", "verify/tools/suite", "verify/tools/steps")
                .run("git init -q && git add . && git -c user.name=test -c user.email=test@localhost commit -qm test");
        assertEquals(0, init.status(), init::output);
    }

    private String run(int status, String script) throws Exception {
        Result result = checkout().run(script);
        assertEquals(status, result.status(), result::output);
        return result.output();
    }

    private static void assertContains(String output, String... parts) {
        for (String part : parts) {
            assertTrue(output.contains(part), () -> part + " is not in " + output);
        }
    }

    @Test
    void resumedRunSkipsOnlyThePartsThatPassed() throws Exception {
        String commit = run(0, "git rev-parse --short=9 HEAD").strip();
        assertContains(
                run(1, "verify/tools/suite demo N=1" + STEPS),
                "ran-1",
                "ran-3",
                "demo N=1 at commit %s: FAILED".formatted(commit),
                "make demo N=1 RESUME=1");
        run(1, "RESUME=1 verify/tools/suite demo N=1" + STEPS);

        String resumed = run(0, "FIXED=1 RESUME=1 verify/tools/suite demo N=1" + STEPS);
        assertContains(resumed, commit + ": passed", "resumed after 2 passed parts");
        assertFalse(resumed.contains("ran-1"), resumed);
        assertContains(run(0, "RESUME=1 verify/tools/suite demo N=1 false"), commit + ": passed");
        assertContains(run(1, "verify/tools/suite demo N=1" + STEPS), "ran-1");
    }

    @Test
    void changedSourcesOrSettingsStartFromTheBeginning() throws Exception {
        run(1, "verify/tools/suite demo N=1" + STEPS);
        assertContains(run(1, "RESUME=1 verify/tools/suite demo N=2" + STEPS), "from the beginning", "ran-1");
        checkout().write("new-file", "text");
        assertContains(run(1, "RESUME=1 verify/tools/suite demo N=2" + STEPS), "uncommitted changes", "ran-1");
        assertContains(run(0, "verify/tools/suite demo '' rm new-file"), "the sources changed during the run");
    }

    @Test
    void interruptedRunDoesNotPass() throws Exception {
        assertContains(run(130, "verify/tools/suite demo '' bash -c 'kill -TERM $PPID'"), "INTERRUPTED");
    }

    @Test
    void scenariosResume() throws Exception {
        Prerequisites.program("python3");
        checkout().with("verify/tools/scenarios.py").write("rig/__init__.py", "");
        checkout().write("rig/test_demo.py", """
                import os, unittest
                class Demo(unittest.TestCase):
                    def test_good(self): pass
                    def test_bad(self): self.assertIn("FIXED", os.environ)
                """);
        String suite = """
                PYTHONPATH=verify/tools verify/tools/suite demo '' python3 -B -c 'import os, pathlib, scenarios, sys
                sys.exit(scenarios.run(pathlib.Path("rig").absolute(), [], pathlib.Path(os.environ["QUORUMLB_PASSED"])))'
                """;
        assertContains(run(1, suite), "Ran 2 tests");
        assertContains(run(0, "FIXED=1 RESUME=1 " + suite), "test_bad", "Ran 1 test");
    }

    @Test
    @Tag("slow")
    void mavenTestsReportFailuresAndResume() throws Exception {
        checkout()
                .with("mvnw", ".mvn/find-jdk", ".mvn/jvm.config", ".mvn/wrapper/maven-wrapper.properties")
                .with("verify/tools/maven-tests", "pom.xml");
        run(0, "sed -i '/<module>/d; s|<modules>|&<module>demo</module>|' pom.xml");
        String version = run(0, "sed -n 's|^  <version>\\(.*\\)</version>|\\1|p' pom.xml")
                .strip();
        checkout().write("demo/pom.xml", """
                <project>
                  <modelVersion>4.0.0</modelVersion>
                  <parent><groupId>io.quorumlb</groupId><artifactId>quorumlb</artifactId><version>%s</version></parent>
                  <artifactId>demo</artifactId>
                </project>
                """.formatted(version));
        String test = "package io.quorumlb; class %s { @org.junit.jupiter.api.Test void runs() { assert %s; } }";
        checkout().write("demo/src/test/java/io/quorumlb/GoodTest.java", test.formatted("GoodTest", "true"));
        checkout()
                .write(
                        "demo/src/test/java/io/quorumlb/BadTest.java",
                        test.formatted("BadTest", "System.getenv(\"FIXED\") != null : \"not fixed\""));
        String suite = "verify/tools/suite demo '' verify/tools/maven-tests demo -Dquick";

        assertContains(run(1, suite), "FAIL  demo", "BadTest.runs:1 not fixed", "tests: 1 passed, 1 failed");
        assertContains(run(0, "FIXED=1 RESUME=1 " + suite), "ok    demo", "tests: 1 passed, 0 failed");
        assertContains(run(1, "TESTS=MissingTest " + suite), "no test ran");
        checkout().write("demo/src/test/java/io/quorumlb/BadTest.java", "not Java");
        assertContains(run(1, suite), "BadTest.java:[1,", "Maven FAILED");
    }
}
