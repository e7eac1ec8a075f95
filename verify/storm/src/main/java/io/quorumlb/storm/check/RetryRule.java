package io.quorumlb.storm.check;

import io.quorumlb.storm.check.Finding.Step;
import io.quorumlb.storm.history.Call;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** A retried write is applied once and returns its first result, as long as the cluster must remember its ID. */
final class RetryRule {
    /** By the replicated clock, which a leader's clock step moves forward. */
    private static final long RETENTION_MILLIS = 600_000;

    private RetryRule() {}

    static List<Finding> check(Run run) {
        List<Finding> findings = new ArrayList<>();
        for (Write write : run.writes) {
            Span time = new Span(
                    write.attempts().getFirst().at(), write.attempts().getLast().end());
            check(write, run.log.of(write))
                    .filter(_ -> run.log.clockAdvanceMillis(time) < RETENTION_MILLIS)
                    .ifPresent(findings::add);
        }
        return findings;
    }

    private static Optional<Finding> check(Write write, List<Commit> commits) {
        if (commits.size() > 1) {
            return report(
                    "a write was applied twice",
                    commits.get(0).step(),
                    commits.get(1).step());
        }
        Optional<Call> first = write.acknowledgement();
        for (Call retry : write.attempts()) {
            if (retry.response().isPresent() && !result(retry).equals(result(first.orElseThrow()))) {
                return report(
                        "a retry returned another result than the first",
                        Write.answered(first.get()),
                        Write.answered(retry));
            }
            if (Write.REJECTIONS.contains(retry.code())) {
                Optional<Step> committed = Stream.concat(
                                first.map(Write::answered).stream(),
                                commits.stream().map(Commit::step))
                        .filter(step -> step.at() < retry.at())
                        .findFirst();
                if (committed.isPresent()) {
                    return report(
                            "the retry of a committed write was rejected", committed.get(), Write.answered(retry));
                }
            }
        }
        return Optional.empty();
    }

    /** The other fields of a response may be derived again. */
    private static List<OptionalLong> result(Call call) {
        return List.of(Write.revision(call), Fields.number(call.response().orElseThrow(), "id"));
    }

    private static Optional<Finding> report(String message, Step... story) {
        return Optional.of(Finding.certain(Rule.RETRIES, message, story));
    }
}
