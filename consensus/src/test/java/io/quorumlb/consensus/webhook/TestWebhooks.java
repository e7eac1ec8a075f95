package io.quorumlb.consensus.webhook;

import java.util.List;
import java.util.Optional;

/** Webhooks for tests. */
public final class TestWebhooks {
    public static final String SECRET = "whsec_" + "c2VjcmV0".repeat(4);

    private TestWebhooks() {}

    /** Returns a webhook with the default settings, for tests that send nothing. */
    public static Webhook webhook(String name) {
        return webhook(name, "http://127.0.0.1:1/hook");
    }

    public static Webhook webhook(String name, String url) {
        return WebhookPatch.NONE
                .withUrl(Optional.of(WebhookUrl.parse(url)))
                .withSecrets(List.of(new WebhookSecret(SECRET)))
                .create(name);
    }
}
