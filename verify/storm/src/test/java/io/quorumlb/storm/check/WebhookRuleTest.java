package io.quorumlb.storm.check;

import io.quorumlb.storm.history.WebhookReceived;
import java.util.List;
import org.junit.jupiter.api.Test;

class WebhookRuleTest {
    private final Scenario scenario = new Scenario();
    private int requests;

    private void receive(long message, boolean accepted, Long... sequences) {
        List<Long> events = List.of(sequences);
        scenario.add(
                new WebhookReceived(Scenario.micros(++requests), message, events, events.toString(), true, accepted));
    }

    @Test
    void retriesAndLateDuplicatesAreValid() {
        receive(1, false, 1L, 2L);
        receive(1, true, 1L, 2L);
        receive(2, true, 3L);
        receive(1, true, 1L, 2L);
        receive(3, true, 4L);
        Edits.assertValid(scenario.history());
    }

    @Test
    void rejectedMessageMustBeRepeated() {
        receive(1, true, 1L);
        receive(2, false, 2L);
        receive(3, true, 3L);
        Edits.assertViolates(Rule.WEBHOOKS, "does not continue after event 1", scenario.history());
    }

    @Test
    void eventsOfAMessageMustBeInOrder() {
        receive(1, true, 1L, 3L, 2L);
        Edits.assertViolates(Rule.WEBHOOKS, "does not continue", scenario.history());
    }

    @Test
    void retryMustHaveTheSameBody() {
        receive(1, false, 1L);
        receive(1, true, 1L, 2L);
        Edits.assertViolates(Rule.WEBHOOKS, "another body", scenario.history());
    }

    @Test
    void signatureMustBeValid() {
        scenario.add(new WebhookReceived(1, 1, List.of(1L), "", false, true));
        Edits.assertViolates(Rule.WEBHOOKS, "signature", scenario.history());
    }
}
