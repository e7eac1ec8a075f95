package io.quorumlb.storm.check;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** A closed interval of the run, in microseconds. It is empty if it ends before it starts. */
public record Span(long from, long to) {
    public static final long SECOND = 1_000_000;

    /** Later than any event, and safe to add to. */
    static final long NEVER = Long.MAX_VALUE / 4;

    static Span at(long time) {
        return new Span(time, time);
    }

    public long length() {
        return Math.max(0, to - from);
    }

    boolean isEmpty() {
        return to < from;
    }

    boolean contains(long time) {
        return from <= time && time <= to;
    }

    boolean overlaps(Span other) {
        return Math.max(from, other.from) <= Math.min(to, other.to);
    }

    boolean overlapsAny(List<Span> others) {
        for (Span other : others) {
            if (overlaps(other)) {
                return true;
            }
        }
        return false;
    }

    Span intersect(Span other) {
        return new Span(Math.max(from, other.from), Math.min(to, other.to));
    }

    Span widen(long before, long after) {
        return new Span(from - before, to + after);
    }

    /** Returns the same times as disjoint spans, in order. */
    static List<Span> union(Stream<Span> spans) {
        List<Span> union = new ArrayList<>();
        spans.filter(span -> !span.isEmpty())
                .sorted(Comparator.comparingLong(Span::from))
                .forEachOrdered(span -> {
                    if (!union.isEmpty() && span.from <= union.getLast().to) {
                        Span last = union.removeLast();
                        union.add(new Span(last.from, Math.max(last.to, span.to)));
                    } else {
                        union.add(span);
                    }
                });
        return union;
    }

    /** Returns the parts of this span that none of the others covers. */
    List<Span> without(Stream<Span> others) {
        List<Span> rest = new ArrayList<>();
        long start = from;
        for (Span other : union(others.map(this::intersect))) {
            rest.add(new Span(start, other.from));
            start = other.to;
        }
        rest.add(new Span(start, to));
        return rest.stream().filter(span -> span.length() > 0).toList();
    }

    /** Formats a time or a duration. */
    public static String seconds(long micros) {
        return String.format(Locale.ROOT, "%.3f s", micros / (double) SECOND);
    }
}
