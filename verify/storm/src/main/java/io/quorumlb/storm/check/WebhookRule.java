package io.quorumlb.storm.check;

import io.quorumlb.storm.check.Finding.Step;
import io.quorumlb.storm.history.WebhookReceived;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/** A webhook's events arrive signed, in order and at least once. No storm exhausts the attempts or fills the queue. */
final class WebhookRule {
    private WebhookRule() {}

    static List<Finding> check(Run run) {
        List<Finding> findings = new ArrayList<>();
        Map<Long, WebhookReceived> firstAttempts = new HashMap<>();
        long accepted = 0;
        for (WebhookReceived request : run.history.all(WebhookReceived.class)) {
            if (!request.signed()) {
                findings.add(Finding.certain(Rule.WEBHOOKS, "a signature is invalid", step(request)));
            }
            // A deposed leader may repeat any earlier message.
            WebhookReceived first = firstAttempts.putIfAbsent(request.message(), request);
            if (first != null && !first.body().equals(request.body())) {
                findings.add(Finding.certain(Rule.WEBHOOKS, "a retry has another body", step(first), step(request)));
            }
            List<Long> expected = LongStream.rangeClosed(
                            accepted + 1, accepted + request.sequences().size())
                    .boxed()
                    .toList();
            if (first == null && !request.sequences().equals(expected)) {
                findings.add(Finding.certain(
                        Rule.WEBHOOKS, "a new message does not continue after event " + accepted, step(request)));
            }
            if (request.accepted()) {
                accepted = request.sequences().stream().reduce(accepted, Math::max);
            }
        }
        return findings;
    }

    private static Step step(WebhookReceived request) {
        return new Step(
                request.at(),
                "the receiver %s message %d with the events %s"
                        .formatted(request.accepted() ? "accepts" : "rejects", request.message(), request.sequences()));
    }
}
