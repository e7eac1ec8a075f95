package io.quorumlb.storm.check;

import static io.quorumlb.storm.check.Edits.assertValid;
import static io.quorumlb.storm.check.Edits.assertViolates;
import static io.quorumlb.storm.check.Scenario.options;
import static io.quorumlb.storm.check.Scenario.weightRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Message;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.DeleteMemberRequest;
import io.quorumlb.proto.v1.DiscoveryState;
import io.quorumlb.proto.v1.DrainMemberRequest;
import io.quorumlb.proto.v1.DrainMemberResponse;
import io.quorumlb.proto.v1.UndoRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The scenario is at revision 6 after its first second, and that revision changed be3. */
class WriteRuleTest {
    private static final Message WEIGHT = weightRequest(10, "be1", 7).build();

    private final Scenario scenario = new Scenario();

    private void assertViolation(String message) {
        assertViolates(Rule.WRITES, message, scenario.history());
    }

    private Scenario commit(double at, Message request) {
        return scenario.change(at, request, "be1", member -> member.setWeight(7));
    }

    @Test
    void writesOfSeveralKindsAndOneThatChangesNothingAreValid() {
        scenario.setWeight(5, "be1", 7)
                .acknowledge(10, "n2", WEIGHT)
                .drain(20, "be2")
                .delete(30, "be2");
        assertValid(scenario.history());
    }

    @Test
    void unknownWriteMayCommitAfterLaterWritesOrNever() {
        scenario.reject(10, WEIGHT, "UNKNOWN")
                .reject(11, weightRequest(11, "be2", 9).build(), "DEADLINE_EXCEEDED")
                .setWeight(12, "be1", 3);
        assertValid(commit(20, WEIGHT).history());
    }

    @Test
    void acknowledgedWriteMustBePresent() {
        scenario.acknowledge(10, "n1", WEIGHT);
        assertViolation("member web/be1 has weight 1 instead of 7");
    }

    @Test
    void drainOfAMissingMemberMustReportItAsDeleted() {
        var drain = DrainMemberRequest.newBuilder().setPool("web").setMember("be1");
        var response = DrainMemberResponse.newBuilder().setRevision(7).addDeletedMembers("web/10.0.0.1:80");
        scenario.delete(5, "be1")
                .respond(10, "n1", drain.setOptions(options(10)).build(), response.build());
        assertValid(scenario.history());
        scenario.acknowledge(20, "n1", drain.setOptions(options(20)).build());
        assertViolation("member web/be1 does not exist");
    }

    @Test
    void applyAndUndoMustHaveTheirEffects() {
        var apply =
                ApplyRequest.newBuilder().setSite(scenario.current().getSite()).setOptions(options(10));
        apply.getSiteBuilder().addMembersBuilder().setPool("web").setName("be9");
        scenario.acknowledge(10, "n1", apply.build());
        assertViolation("member web/be9 does not exist");
        scenario.acknowledge(
                20,
                "n1",
                UndoRequest.newBuilder().setRevision(6).setOptions(options(20)).build());
        assertViolation("member web/be3 has weight 2 instead of 1");
    }

    @Test
    void writeChangesNoOtherField() {
        scenario.change(10.05, WEIGHT, "be1", member -> member.setWeight(7).putLabels("a", "b"))
                .acknowledge(10, "n1", WEIGHT);
        assertViolation("also changed labels of member web/be1");
    }

    @Test
    void writeIsOrderedAfterEverythingThatEndedBeforeIt() {
        scenario.setWeight(5, "be1", 7).setWeight(6, "be1", 8).acknowledge(10, "n2", WEIGHT, 7);
        Finding finding = assertViolates(Rule.WRITES, "revision 8 existed before it was sent", scenario.history());
        assertEquals(3, finding.story().size());
    }

    @Test
    void responseHasTheRevisionOfTheCommit() {
        commit(10.05, WEIGHT).acknowledge(10, "n1", WEIGHT, 6);
        assertViolation("another revision");
    }

    @Test
    void unavailableMeansNotCommitted() {
        commit(10.05, WEIGHT).reject(10, WEIGHT, "UNAVAILABLE");
        assertViolation("every attempt failed");
    }

    @Test
    void twoDeletesOfOneMemberCannotBothSucceed() {
        scenario.delete(10, "be1")
                .acknowledge(
                        10.01,
                        "n2",
                        DeleteMemberRequest.newBuilder()
                                .setPool("web")
                                .setMember("be1")
                                .setOptions(options(11))
                                .build());
        assertViolation("two writes claim revision 7");
    }

    @ParameterizedTest
    @CsvSource({"6, true", "5, false", "7, false"})
    void conditionalWriteSucceedsOnlyAtItsRevision(long expected, boolean valid) {
        Message request = weightRequest(10, "be1", 7)
                .setOptions(options(10).setExpectedRevision(expected))
                .build();
        commit(10.05, request).reject(10, request, "UNKNOWN");
        if (valid) {
            assertValid(scenario.history());
        } else {
            assertViolation("expected revision " + expected + " succeeded at revision 6");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void preconditionPassesTheClustersRevisionsOnlyIfTheyKeepTheExport(boolean changesExport) {
        scenario.discover(4, "10.20.0.9:80", DiscoveryState.DISCOVERY_STATE_ACTIVE)
                .changeListener(5, listener -> changesExport ? listener.putLabels("a", "b") : listener);
        Message request = weightRequest(10, "be1", 7)
                .setOptions(options(10).setExpectedRevision(6))
                .build();
        commit(10.05, request).acknowledge(10, "n1", request);
        if (changesExport) {
            assertViolation("expected revision 6 succeeded at revision 8");
        } else {
            assertValid(scenario.history());
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {7, 8})
    void objectPreconditionIgnoresOtherObjects(long expected) {
        Message request = weightRequest(10, "be1", 7)
                .setOptions(options(10).setExpectedObjectRevision(expected))
                .build();
        scenario.setWeight(5, "be1", 2).setWeight(6, "be2", 2);
        commit(10.05, request).acknowledge(10, "n1", request);
        if (expected == 7) {
            assertValid(scenario.history());
        } else {
            assertViolation("expected its object at revision 8 succeeded at revision 7");
        }
    }

    @Test
    void abortNeedsAConflictDuringTheCall() {
        Message request = weightRequest(10, "be1", 7)
                .setOptions(options(10).setExpectedRevision(6))
                .build();
        assertValid(new Scenario()
                .reject(10, request, "ABORTED")
                .setWeight(10.02, "be2", 4)
                .history());
        scenario.reject(10, request, "ABORTED").setWeight(11, "be2", 4);
        assertViolation("aborted although its precondition held");
    }

    @Test
    void notFoundNeedsAMomentWithoutTheObject() {
        assertValid(new Scenario()
                .reject(10, WEIGHT, "NOT_FOUND")
                .delete(10.02, "be1")
                .history());
        scenario.reject(10, WEIGHT, "NOT_FOUND").delete(11, "be1");
        assertViolation("did not find member web/be1");
    }
}
