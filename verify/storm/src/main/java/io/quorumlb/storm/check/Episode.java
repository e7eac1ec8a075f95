package io.quorumlb.storm.check;

import static io.quorumlb.storm.check.Span.SECOND;

import io.quorumlb.storm.check.Finding.Step;
import io.quorumlb.storm.history.Disruption;
import io.quorumlb.storm.history.Disruption.Kind;
import io.quorumlb.storm.history.Disruption.Phase;
import io.quorumlb.storm.history.History;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * One disruption from its beginning to its end.
 *
 * @param active the time from which it was certainly in effect
 * @param healing the earliest time at which the undo may have taken effect
 * @param healed the time by which it had ended; far beyond the run if it never did
 */
public record Episode(
        Kind kind, List<String> targets, String detail, long begin, long active, long healing, long healed) {
    /** The time that a script may need to inject a fault, or to return after undoing it. */
    private static final long SCRIPT_DELAY = 2 * SECOND;

    /** Returns the disruptions of a history in the order of their beginning. */
    public static List<Episode> of(History history) {
        Map<Integer, List<Disruption>> byId = history.all(Disruption.class).stream()
                .collect(Collectors.groupingBy(Disruption::id, LinkedHashMap::new, Collectors.toList()));
        return byId.values().stream().map(Episode::merge).toList();
    }

    private static Episode merge(List<Disruption> phases) {
        Disruption first = phases.getFirst();
        long healed = time(phases, Phase.HEALED).orElse(Span.NEVER);
        long active = time(phases, Phase.ACTIVE).orElse(Math.min(first.at() + SCRIPT_DELAY, healed));
        long healing = Math.max(first.at(), time(phases, Phase.HEALING).orElse(healed) - SCRIPT_DELAY);
        return new Episode(first.kind(), first.targets(), first.detail(), first.at(), active, healing, healed);
    }

    private static OptionalLong time(List<Disruption> phases, Phase phase) {
        return phases.stream()
                .filter(it -> it.phase() == phase)
                .mapToLong(Disruption::at)
                .findFirst();
    }

    Span span() {
        return new Span(begin, healed);
    }

    /** Returns the same disruption with other times. */
    Episode withTimes(long from, long activeAt, long to) {
        return new Episode(kind, targets, detail, from, activeAt, Math.max(from, to - SCRIPT_DELAY), to);
    }

    Step began() {
        return new Step(begin, this + " begins");
    }

    Step ended() {
        return new Step(healed, this + " has ended");
    }

    /** Returns the kind in the style of the scripts' names. */
    public String name() {
        return kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public String toString() {
        return (name() + " " + String.join(" ", targets)).strip() + (detail.isEmpty() ? "" : " (" + detail + ")");
    }
}
