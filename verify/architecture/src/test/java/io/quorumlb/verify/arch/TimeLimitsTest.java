package io.quorumlb.verify.arch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Finds the time limits in tests that their source shows unambiguously. */
class TimeLimitsTest {
    /** Benchmarks, tools, the oracle of the fuzzer, and this class. */
    private static final Pattern EXEMPT = Pattern.compile(
            "verify/benchmarks/.*|.*/(\\w*Bench\\w*|LatencyProbeNode|RecordCaptures|FuzzCase|TimeLimitsTest)\\.java");

    /** An assertion that something happens in less than a minute. To wait briefly for nothing is fine. */
    private static final Pattern LIMIT = Pattern.compile(String.join(
            "|",
            "assertTimeout(Preemptively)?\\(\\s*+(?!Await\\.HANG)",
            "\\.(get|orTimeout)\\([1-5]?\\d, (TimeUnit\\.)?SECONDS\\)",
            "assertTrue\\([\\w.()]+\\.(await|waitFor|tryAcquire)\\([1-5]?\\d, (TimeUnit\\.)?SECONDS\\)",
            "assertTrue\\([\\w.()]+\\.(join|waitFor)\\(Duration\\.of(Millis\\(|Seconds\\([1-5]?\\d\\))",
            "@Timeout\\([1-5]?\\d\\)",
            "get\\w*ThreadCpuTime\\("));

    @Test
    void noTestLimitsTime() throws IOException {
        List<String> found = new ArrayList<>();
        for (Path file : SourceFiles.matching(".*/src/test/java/.*\\.java")) {
            String name = Repository.ROOT.relativize(file).toString();
            if (!EXEMPT.matcher(name).matches()) {
                LIMIT.matcher(Files.readString(file)).results().forEach(hit -> found.add(name + ": " + hit.group()));
            }
        }
        assertEquals("", String.join("\n", found), "wait with Await.until or Await.HANG; measure in a benchmark");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | assertTimeoutPreemptively(Duration.ofSeconds(5), this::run)
            false | assertTimeoutPreemptively( Await.HANG, this::run)
            true  | future.get(20, TimeUnit.SECONDS)
            false | future.get(120, TimeUnit.SECONDS)
            true  | assertTrue(latch.await(5, SECONDS))
            false | assertFalse(latch.await(5, SECONDS))
            true  | assertTrue(thread.join(Duration.ofSeconds(10)))
            """)
    void recognisesALimit(boolean limit, String code) {
        assertEquals(limit, LIMIT.matcher(code).find());
    }
}
