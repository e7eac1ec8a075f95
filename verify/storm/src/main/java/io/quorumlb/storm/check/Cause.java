package io.quorumlb.storm.check;

import static io.quorumlb.storm.check.Span.SECOND;

import io.quorumlb.storm.check.Finding.Step;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A documented reason for client errors, and the time to which its bound limits it.
 *
 * @param name the kind of reason, as the summary counts it
 * @param host the member host whose connections it affects; empty for all
 * @param origin the event behind it
 */
record Cause(String name, Span span, String host, Step origin) {
    /** A story mentions a cause that ended within this time before the error. */
    private static final long RECENT = 15 * SECOND;

    boolean concerns(String member) {
        return host.isEmpty() || host.equals(member);
    }

    /** Returns the steps that show why the closest cause, or else the closest disruption, does not explain an error. */
    static List<Step> nearMiss(Stream<Cause> causes, List<Episode> episodes, Span error) {
        Optional<Cause> expired = causes.filter(
                        cause -> cause.span().to() < error.to() && cause.span().to() > error.from() - RECENT)
                .max(Comparator.comparingLong(cause -> cause.span().to()));
        if (expired.isPresent()) {
            return List.of(
                    expired.get().origin(),
                    new Step(
                            expired.get().span().to(),
                            "the time allowed for '" + expired.get().name() + "' ends"));
        }
        return episodes.stream()
                .filter(episode -> episode.span().widen(0, RECENT).overlaps(error))
                .max(Comparator.comparingLong(Episode::begin))
                .map(episode -> List.of(new Step(episode.begin(), episode + " begins, which does not allow this")))
                .orElse(List.of());
    }
}
