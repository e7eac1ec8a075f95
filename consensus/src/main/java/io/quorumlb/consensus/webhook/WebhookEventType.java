package io.quorumlb.consensus.webhook;

import java.util.Locale;
import java.util.stream.Stream;

/** The type of an event: a kind of object and the state that it has entered. The names are stored and sent. */
public enum WebhookEventType {
    SERVICE_SERVING,
    SERVICE_DEGRADED,
    SERVICE_DOWN,
    SERVICE_IDLE,
    SERVICE_DELETED,
    MEMBER_PENDING,
    MEMBER_UP,
    MEMBER_DOWN,
    MEMBER_DRAINED,
    MEMBER_DELETED,
    NODE_JOINING,
    NODE_SERVING,
    NODE_DOWN,
    NODE_MAINTENANCE,
    NODE_DELETED,
    VIP_OWNER,
    POOL_PRIMARY,
    WEBHOOK_TEST;

    private final String text = name().toLowerCase(Locale.ROOT).replace('_', '.');
    private final String kind = text.substring(0, text.indexOf('.'));

    /**
     * Returns the type with a name such as {@code member.down}.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static WebhookEventType parse(String text) {
        return Stream.of(values())
                .filter(type -> type.text.equals(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown event type '%s'".formatted(text)));
    }

    /** Returns the full name, for example {@code member.down}. */
    public String text() {
        return text;
    }

    /** Returns the part before the dot. */
    public String kind() {
        return kind;
    }

    /** Returns the part after the dot. */
    public String state() {
        return text.substring(kind.length() + 1);
    }

    /** Returns the type that reports the deletion of this kind of object. */
    public WebhookEventType deleted() {
        return parse(kind + ".deleted");
    }
}
