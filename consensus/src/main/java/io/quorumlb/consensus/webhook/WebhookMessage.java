package io.quorumlb.consensus.webhook;

import java.util.List;

/**
 * The content of one request. It is committed before its first attempt, so every leader sends the same.
 *
 * @param number counts the messages of a stream, from 1
 * @param first the sequence number of the first event; the others follow without gaps
 * @param lost the number of events between the last acknowledged message and this one
 * @param events empty if the message only reports a loss
 * @param atMillis the time of its creation, in milliseconds since 1970
 */
public record WebhookMessage(long number, long first, long lost, List<WebhookEvent> events, long atMillis) {
    /** The maximum number of events in a message. */
    public static final int EVENTS_MAX = 100;

    /** Copies the events. */
    public WebhookMessage {
        events = List.copyOf(events);
    }

    /** Returns the last sequence number that the message delivers or reports as lost. */
    public long last() {
        return first + events.size() - 1;
    }
}
