package io.quorumlb.storm.check;

import io.quorumlb.storm.history.History;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Checks a history against all rules. The result depends only on the history. */
public final class Checker {
    private Checker() {}

    public static Result check(History history) {
        var run = new Run(history);
        var overload = new Overload(history);
        Map<Boolean, List<Finding>> findings = Arrays.stream(Rule.values())
                .flatMap(rule -> rule.check(run).stream())
                .distinct()
                .sorted(Comparator.<Finding>comparingInt(
                                finding -> finding.story().size())
                        .thenComparingLong(Finding::at))
                .collect(Collectors.partitioningBy(
                        finding -> finding.timing().filter(overload::affects).isPresent()));
        List<String> gaps = new ArrayList<>(Completeness.gaps(run));
        overload.spoiledRun().ifPresent(gaps::add);
        return new Result(
                findings.getOrDefault(false, List.of()),
                findings.getOrDefault(true, List.of()),
                gaps,
                overload.spans(),
                run.writes.size(),
                run.explained,
                run.unharmed);
    }
}
