package io.quorumlb.consensus.webhook;

import io.quorumlb.consensus.model.IdMap;
import java.util.List;
import java.util.stream.LongStream;

/**
 * An immutable ring buffer of numbered events. A change costs time in proportion to its own size.
 *
 * @param first the sequence number of the oldest event, or of the next one if there is none
 * @param slots the events by their position in the ring
 */
public record EventBacklog(long first, IdMap<WebhookEvent> slots) {
    /** Enough for 10,000 members to fail and recover. */
    public static final int CAPACITY = 20_000;

    /** Returns an empty backlog whose next event gets the sequence number. */
    public static EventBacklog startingAt(long first) {
        return new EventBacklog(first, IdMap.empty());
    }

    /** Returns the number of events. */
    public int size() {
        return slots.size();
    }

    /** Returns the sequence number of the next event. */
    public long next() {
        return first + size();
    }

    /** Appends events. Beyond the capacity they replace the oldest. */
    public EventBacklog append(List<WebhookEvent> events) {
        IdMap<WebhookEvent> filled = slots;
        long sequence = next();
        for (WebhookEvent event : events) {
            filled = filled.with(slot(sequence++), event);
        }
        return new EventBacklog(sequence - filled.size(), filled);
    }

    /** Returns at most {@code count} events, oldest first. */
    public List<WebhookEvent> oldest(int count) {
        return LongStream.range(first, next())
                .limit(count)
                .mapToObj(sequence -> slots.find(slot(sequence)).orElseThrow())
                .toList();
    }

    EventBacklog withoutOldest(int count) {
        IdMap<WebhookEvent> rest = slots;
        for (int i = 0; i < count; i++) {
            rest = rest.without(slot(first + i));
        }
        return new EventBacklog(first + count, rest);
    }

    private static int slot(long sequence) {
        return Math.floorMod(sequence, CAPACITY);
    }
}
