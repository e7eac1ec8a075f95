package io.quorumlb.ovs.kernel;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import io.quorumlb.ovs.testbed.PrivateSwitch;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs the given test classes without Maven. Exits with 1 if a test fails or is skipped. */
public final class TestProgram {
    private TestProgram() {}

    private static final class Teller implements TestExecutionListener {
        @Override
        public void executionFinished(TestIdentifier test, TestExecutionResult result) {
            if (test.isTest()) {
                System.out.println(result.getStatus() + " " + test.getUniqueId()
                        + result.getThrowable().map(failure -> ": " + failure).orElse(""));
            }
        }

        @Override
        public void executionSkipped(TestIdentifier test, String reason) {
            System.out.println("SKIPPED " + test.getUniqueId() + ": " + reason);
        }
    }

    /** Takes the names of classes, of which long tests are left out, or of single tests: {@code class#method(types)}. */
    public static void main(String... tests) {
        boolean single = Arrays.stream(tests).allMatch(name -> name.contains("#"));
        LauncherDiscoveryRequest request = LauncherDiscoveryRequestBuilder.request()
                .selectors(Arrays.stream(tests)
                        .map(name -> name.contains("#") ? selectMethod(name) : selectClass(name))
                        .toList())
                .filters(TagFilter.excludeTags(single ? "none" : "long", PrivateSwitch.USERSPACE_ONLY))
                .build();
        var listener = new SummaryGeneratingListener();
        LauncherFactory.create().execute(request, listener, new Teller());
        TestExecutionSummary summary = listener.getSummary();
        summary.printFailuresTo(new PrintWriter(System.out, true, StandardCharsets.UTF_8), 30);
        boolean good = summary.getTestsFoundCount() > 0
                && summary.getTestsSucceededCount() == summary.getTestsFoundCount()
                && summary.getTotalFailureCount() == 0;
        System.exit(good ? 0 : 1);
    }
}
