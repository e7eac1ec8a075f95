package io.quorumlb.storm.history;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;

/**
 * One line of a history.
 *
 * <p>All times are microseconds since the start of the run, by the host's monotonic clock, which the lab's containers
 * share. Take them from {@link HistoryWriter#now} or {@link HistoryWriter#timeOf}. Events may be written in any order.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
    @JsonSubTypes.Type(value = RunStarted.class, name = "run-started"),
    @JsonSubTypes.Type(value = RunEnded.class, name = "run-ended"),
    @JsonSubTypes.Type(value = Call.class, name = "call"),
    @JsonSubTypes.Type(value = WatchOpened.class, name = "watch-opened"),
    @JsonSubTypes.Type(value = WatchReceived.class, name = "watch-received"),
    @JsonSubTypes.Type(value = Disruption.class, name = "disruption"),
    @JsonSubTypes.Type(value = Connection.class, name = "connection"),
    @JsonSubTypes.Type(value = HostLoad.class, name = "host-load"),
    @JsonSubTypes.Type(value = ControllerLoad.class, name = "controller-load"),
    @JsonSubTypes.Type(value = DnsChanged.class, name = "dns-changed"),
    @JsonSubTypes.Type(value = WebhookReceived.class, name = "webhook-received")
})
public sealed interface Event
        permits RunStarted,
                RunEnded,
                Call,
                WatchOpened,
                WatchReceived,
                Disruption,
                Connection,
                HostLoad,
                ControllerLoad,
                DnsChanged,
                WebhookReceived {
    /** Returns the time of the event, or of its start if it has a duration. */
    long at();
}
