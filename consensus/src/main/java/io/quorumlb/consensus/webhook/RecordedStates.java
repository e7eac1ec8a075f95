package io.quorumlb.consensus.webhook;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The last committed state of each service and node. A new leader compares its observations with these.
 *
 * @param bySubject events without details, by {@link WebhookEvent#subject}
 */
public record RecordedStates(SortedMap<String, WebhookEvent> bySubject) {
    /** No state is recorded. */
    public static final RecordedStates NONE = new RecordedStates(new TreeMap<>());

    /** Copies the map. */
    public RecordedStates {
        bySubject = Collections.unmodifiableSortedMap(new TreeMap<>(bySubject));
    }

    /** Returns the recorded state of an event's object. */
    public Optional<WebhookEventType> of(WebhookEvent event) {
        return Optional.ofNullable(bySubject.get(event.subject())).map(WebhookEvent::type);
    }

    /** Returns the states after the events. */
    public RecordedStates after(List<WebhookEvent> events) {
        var next = new TreeMap<>(bySubject);
        for (WebhookEvent event : events) {
            switch (event.type()) {
                case SERVICE_DELETED, NODE_DELETED -> next.remove(event.subject());
                default -> next.put(event.subject(), WebhookEvent.of(event.type(), event.name()));
            }
        }
        return new RecordedStates(next);
    }

    /** Returns the events that lead to the current states, which must cover all services and nodes. */
    public List<WebhookEvent> changesTo(List<WebhookEvent> current) {
        var deleted = new TreeMap<>(bySubject);
        current.forEach(event -> deleted.remove(event.subject()));
        return Stream.concat(
                        current.stream(),
                        deleted.values().stream()
                                .map(event -> event.withType(event.type().deleted())))
                .filter(event -> !of(event).equals(Optional.of(event.type())))
                .map(event -> event.withPrevious(of(event)))
                .toList();
    }
}
