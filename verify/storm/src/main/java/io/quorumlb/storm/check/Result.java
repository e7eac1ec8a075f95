package io.quorumlb.storm.check;

import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * The outcome of checking one history.
 *
 * @param violations the findings that overload cannot explain, shortest story first
 * @param doubtful the timing-dependent findings at times of overload
 * @param gaps the reasons why the history cannot show that the run was valid
 * @param overload the times at which the host was overloaded
 * @param writes the number of distinct writes
 * @param explained the numbers of broken connections and failed or delayed requests, by their allowed cause
 * @param unharmed the numbers of connections that those causes excused although they did not fail
 */
public record Result(
        List<Finding> violations,
        List<Finding> doubtful,
        List<String> gaps,
        List<Span> overload,
        int writes,
        SortedMap<String, Long> explained,
        SortedMap<String, Long> unharmed) {
    /** Returns one line per cause, with its client errors and, if those are more, the connections that it excused. */
    public List<String> allowances() {
        return Stream.concat(explained.keySet().stream(), unharmed.keySet().stream())
                .distinct()
                .sorted()
                .map(cause -> {
                    long errors = explained.getOrDefault(cause, 0L);
                    long excused = errors + unharmed.getOrDefault(cause, 0L);
                    return errors + " " + cause + (excused > errors ? " (of " + excused + " excused)" : "");
                })
                .toList();
    }

    public Verdict verdict() {
        if (!violations.isEmpty()) {
            return Verdict.INVALID;
        }
        return doubtful.isEmpty() && gaps.isEmpty() ? Verdict.VALID : Verdict.INCONCLUSIVE;
    }
}
