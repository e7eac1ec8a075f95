package io.quorumlb.consensus.webhook;

import io.quorumlb.net.PlainText;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;

/**
 * One state change.
 *
 * @param previous the type for the state before; empty for the first state
 * @param name the name of the listener, member, pool, node or webhook, or the VIP
 * @param pool the pool of a listener or member; otherwise empty
 * @param address the VIP of a listener or the address of a member; otherwise empty
 * @param reason a readable explanation, truncated to {@value #REASON_MAX} characters; may be empty
 * @param atMillis the time of the commit, in milliseconds since 1970
 * @param owner the node that owns a VIP from now on, or a pool's new primary; otherwise empty
 * @param previousOwner the owner or primary before; empty for the first and for other events
 */
@RecordBuilder
public record WebhookEvent(
        WebhookEventType type,
        Optional<WebhookEventType> previous,
        String name,
        String pool,
        String address,
        String reason,
        long atMillis,
        String owner,
        String previousOwner)
        implements WebhookEventBuilder.With {
    private static final int REASON_MAX = 200;

    /** Truncates the reason. */
    public WebhookEvent {
        reason = PlainText.of(reason, REASON_MAX);
    }

    /** Creates an event that names no owner. */
    public WebhookEvent(
            WebhookEventType type,
            Optional<WebhookEventType> previous,
            String name,
            String pool,
            String address,
            String reason,
            long atMillis) {
        this(type, previous, name, pool, address, reason, atMillis, "", "");
    }

    /** Returns an event without details. */
    public static WebhookEvent of(WebhookEventType type, String name) {
        return new WebhookEvent(type, Optional.empty(), name, "", "", "", 0);
    }

    /** Returns the key of a service or node. */
    public String subject() {
        return type.kind() + "/" + name;
    }
}
