package io.quorumlb.storm.check;

import static io.quorumlb.storm.check.Edits.assertValid;
import static io.quorumlb.storm.check.Edits.assertViolates;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Message;
import io.quorumlb.proto.v1.ListChangesResponse;
import io.quorumlb.storm.history.History;
import org.junit.jupiter.api.Test;

class RetryRuleTest {
    private static final Message WEIGHT = Scenario.weightRequest(10, "be1", 7).build();

    /** The first attempt commits revision 7 without a response, and another client then overwrites the weight. */
    private final Scenario scenario = new Scenario()
            .reject(10, WEIGHT, "UNKNOWN")
            .change(10.05, WEIGHT, "be1", member -> member.setWeight(7))
            .setWeight(11, "be1", 3);

    @Test
    void retryReturnsTheFirstRevisionAfterLaterWrites() {
        assertValid(scenario.reject(12, WEIGHT, "UNAVAILABLE")
                .acknowledge(13, "n3", WEIGHT, 7)
                .history());
    }

    @Test
    void retryIsNotAppliedAgainUnlessTheReplicatedClockHasExpiredItsId() {
        History twice = scenario.change(12.05, WEIGHT, "be1", member -> member.setWeight(7))
                .reject(12, WEIGHT, "UNKNOWN")
                .history();
        assertEquals(
                2, assertViolates(Rule.RETRIES, "applied twice", twice).story().size());
        assertValid(Edits.responses(
                twice,
                11,
                13,
                ListChangesResponse.Builder.class,
                page -> page.getChangesBuilder(0).getWriteBuilder().setTimeMillis(2_000_000)));
    }

    @Test
    void retriesAgree() {
        assertViolates(
                Rule.RETRIES,
                "another result",
                scenario.acknowledge(12, "n3", WEIGHT, 7)
                        .acknowledge(13, "n1", WEIGHT, 8)
                        .history());
    }

    @Test
    void retryOfACommittedWriteIsNotRejected() {
        assertViolates(
                Rule.RETRIES,
                "was rejected",
                scenario.reject(12, WEIGHT, "ABORTED").history());
    }
}
