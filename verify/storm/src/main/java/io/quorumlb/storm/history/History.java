package io.quorumlb.storm.history;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The events of one run.
 *
 * @param events all events but the start, sorted by time; simultaneous ones keep their order
 */
public record History(RunStarted start, List<Event> events) {
    public History {
        events = events.stream().sorted(Comparator.comparingLong(Event::at)).toList();
    }

    /** Returns the events of one type, sorted by time. */
    public <E extends Event> List<E> all(Class<E> type) {
        return events.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /** Returns the end of the run; empty if the runner did not record it. */
    public Optional<RunEnded> end() {
        return all(RunEnded.class).stream().findFirst();
    }

    /** Returns the time of the last event. */
    public long duration() {
        return events.isEmpty() ? 0 : events.getLast().at();
    }
}
