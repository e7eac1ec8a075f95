package io.quorumlb.storm.check;

import static io.quorumlb.storm.check.Edits.assertValid;
import static io.quorumlb.storm.check.Edits.assertViolates;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.proto.v1.GenerationCause;
import io.quorumlb.proto.v1.InstallState;
import io.quorumlb.proto.v1.PoolReport;
import io.quorumlb.storm.history.History;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class DigestRuleTest {
    private final History history = new Scenario()
            .generation(20, GenerationCause.GENERATION_CAUSE_HEALTH)
            .history();

    private History report(Consumer<PoolReport.Builder> edit) {
        return Edits.clusters(
                history,
                30,
                30,
                status ->
                        edit.accept(status.getNodesBuilder(1).getReportBuilder().getPoolsBuilder(0)));
    }

    @Test
    void switchMayDifferOnlyWhileItIsNotReportedAsVerified() {
        assertValid(report(pool -> pool.setInstalledDigest("other").setState(InstallState.INSTALL_STATE_INSTALLING)));
        Finding finding = assertViolates(
                Rule.DIGESTS, "generation 1 of pool web", report(pool -> pool.setInstalledDigest("other")));
        assertEquals(
                "n2 reports as verified a switch with other",
                finding.story().getLast().text());
    }

    @Test
    void witnessConvergesWithoutASwitch() {
        assertValid(Edits.clusters(
                report(pool -> pool.clearInstalledDigest()),
                30,
                30,
                status -> status.getNodesBuilder(1).setWitness(true)));
    }

    @Test
    void everyNodeBuildsTheCommittedTable() {
        assertViolates(
                Rule.DIGESTS,
                "two digests",
                report(pool -> pool.setBuiltDigest("other").setState(InstallState.INSTALL_STATE_MISMATCH)));
    }

    @Test
    void reportAgreesWithTheLog() {
        assertViolates(Rule.DIGESTS, "generation 2 of pool web", report(pool -> pool.setGeneration(2)));
    }

    @Test
    void poolThatIsCreatedAgainHasItsOwnGenerations() {
        assertValid(report(pool -> pool.setPoolId(2)
                .setExpectedDigest("other")
                .setBuiltDigest("other")
                .setInstalledDigest("other")));
    }

    @Test
    void nodesHaveOneStateAtOneIndex() {
        assertViolates(
                Rule.DIGESTS,
                "the state at index 102",
                Edits.clusters(
                        history,
                        30,
                        30,
                        status -> status.getNodesBuilderList()
                                .forEach(node -> node.getReportBuilder()
                                        .setCommittedIndex(102)
                                        .setCommittedDigest(node.getNode()))));
    }
}
