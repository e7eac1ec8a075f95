package io.quorumlb.storm.history;

import java.util.List;

/**
 * One request to the storm's webhook receiver.
 *
 * @param message the message number in the payload
 * @param sequences the sequence numbers of its events
 * @param body the payload
 * @param signed true if the signature was valid
 * @param accepted true if the receiver responded with a success
 */
public record WebhookReceived(
        long at, long message, List<Long> sequences, String body, boolean signed, boolean accepted) implements Event {}
