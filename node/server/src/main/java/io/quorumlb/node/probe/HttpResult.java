package io.quorumlb.node.probe;

import io.quorumlb.consensus.monitor.ExpectedHttpResponse;
import io.quorumlb.consensus.monitor.HttpProbeRequest;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.PlainText;
import io.quorumlb.node.core.health.state.ProbeResult;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Derives the result of an HTTP probe from a response of any HTTP version. */
final class HttpResult {
    private static final Pattern NUMBER = Pattern.compile("0*([0-9]{1,9})");
    private static final int SHOWN_MAX = 20;

    private final ExpectedHttpResponse expected;
    private final int status;
    private final OptionalInt weight;
    private final String text;
    private final long latencyMillis;

    /**
     * Evaluates the head of a response.
     *
     * @param weights the values of the monitor's weight header
     */
    HttpResult(ExpectedHttpResponse expected, int status, List<String> weights, Deadline deadline) {
        this.expected = expected;
        this.status = status;
        String value = weights.stream().map(String::strip).distinct().collect(Collectors.joining(","));
        Matcher number = NUMBER.matcher(value);
        this.weight = number.matches()
                ? OptionalInt.of(Math.min(Integer.parseInt(number.group(1)), TableMember.WEIGHT_MAX))
                : OptionalInt.empty();
        this.text = status + describeWeight(value);
        this.latencyMillis = deadline.elapsedMillis();
    }

    private String describeWeight(String value) {
        if (expected.weightHeader().isEmpty()) {
            return "";
        }
        if (weight.isPresent()) {
            return " with weight " + weight.getAsInt();
        }
        return value.isEmpty()
                ? " without header " + expected.weightHeader()
                : " with invalid weight '%s'".formatted(PlainText.of(value, SHOWN_MAX));
    }

    /** A member that drains may respond with an error, for load balancers that ignore the weight. */
    private boolean drains() {
        return weight.orElse(1) == 0;
    }

    /** Returns true if the result depends on the body. */
    boolean needsBody() {
        return !drains()
                && expected.statuses().contains(status)
                && !expected.body().isEmpty();
    }

    /** Returns the result of a response whose body does not matter. */
    ProbeResult withoutBody() {
        return new ProbeResult(drains() || expected.statuses().contains(status), text)
                .withLatency(latencyMillis)
                .withReportedWeight(weight)
                .withResponse("status " + status);
    }

    /** Returns the result after the body has been searched. */
    ProbeResult withBody(BodySearch search, HttpProbeRequest request) {
        ProbeResult result = search.result(text, request.secrets());
        return result.success() ? withoutBody() : result.withResponse("status " + status);
    }
}
