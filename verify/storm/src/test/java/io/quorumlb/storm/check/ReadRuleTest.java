package io.quorumlb.storm.check;

import static io.quorumlb.storm.check.Edits.assertValid;
import static io.quorumlb.storm.check.Edits.assertViolates;
import static io.quorumlb.storm.check.Span.SECOND;

import io.quorumlb.proto.v1.ExportResponse;
import io.quorumlb.proto.v1.LinearizableReadResponse;
import io.quorumlb.proto.v1.ListMembersRequest;
import io.quorumlb.proto.v1.ListMembersResponse;
import io.quorumlb.storm.history.Call;
import io.quorumlb.storm.history.Disruption.Kind;
import io.quorumlb.storm.history.History;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** In the scenario, n1 acknowledges the writes, n1 and n2 report them in watches, and n3 does neither. */
class ReadRuleTest {
    private final Scenario scenario = new Scenario();
    private final ExportResponse.Builder old = scenario.current();

    @Test
    void plainReadOfAnotherNodeAndConcurrentLinearizableReadMayBeOld() {
        assertValid(scenario.setWeight(10, "be1", 7)
                .export(20, "n3", false, old)
                .export(10.01, "n1", true, old)
                .history());
    }

    @Test
    void linearizableReadIncludesEarlierWrites() {
        assertViolates(
                Rule.READS,
                "linearizable read is stale",
                scenario.setWeight(10, "be1", 7).export(20, "n3", true, old).history());
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void plainReadIncludesRevisionsThatItsNodeReported(String node) {
        assertViolates(
                Rule.READS,
                "its node had reported",
                scenario.setWeight(10, "be1", 7).export(20, node, false, old).history());
    }

    @Test
    void replacedNodeStartsAgain() {
        assertValid(scenario.setWeight(10, "be1", 7)
                .fault(Kind.REPLACE_NODE, 15, 18, "n2")
                .export(20, "n2", false, old)
                .history());
    }

    @Test
    void finalStateHasEveryWrite() {
        History lost = Edits.responses(
                scenario.setWeight(10, "be1", 7).history(),
                119,
                120,
                LinearizableReadResponse.Builder.class,
                response -> response.getExportBuilder()
                        .getSiteBuilder()
                        .getMembersBuilder(0)
                        .setWeight(1));
        assertViolates(Rule.READS, "member web/be1 with weight 1 instead of 7", lost);
    }

    @Test
    void unfilteredListHasEveryObjectAndNoOther() {
        var members = ListMembersResponse.newBuilder().setRevision(6);
        members.addMembersBuilder().setMember(old.getSite().getMembers(0));
        Function<ListMembersRequest.Builder, History> listing = request -> new Scenario()
                .add(Call.ok(
                        5 * SECOND,
                        6 * SECOND,
                        "reader",
                        "n1",
                        request.setPool("web").build(),
                        members.build()))
                .history();
        assertValid(listing.apply(ListMembersRequest.newBuilder().setName("be1")));
        assertValid(listing.apply(ListMembersRequest.newBuilder().setLabelSelector("team=a")));
        assertViolates(Rule.READS, "it lacks member web/be2", listing.apply(ListMembersRequest.newBuilder()));
        assertViolates(
                Rule.READS,
                "it lacks member web/be2",
                listing.apply(ListMembersRequest.newBuilder().setLabelSelector("team!=a,!zone")));
        members.getMembersBuilder(0).getMemberBuilder().setName("be9");
        assertViolates(
                Rule.READS,
                "which does not exist",
                listing.apply(ListMembersRequest.newBuilder().setName("be9")));
    }
}
