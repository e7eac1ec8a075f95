package io.quorumlb.node.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.log.RaftMembers;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class MembershipFindingsTest {
    private static final String DIFFERENCE = "n2 is a committed voter but has no vote in Raft";

    private static List<Condition> after(Duration time) {
        return MembershipFindings.voters(new RaftMembers(List.of(DIFFERENCE), time, new TreeSet<>()));
    }

    @Test
    void votersThatDifferLongerThanAChangeTakesAreReported() {
        assertEquals(List.of(), MembershipFindings.voters(RaftMembers.AS_COMMITTED));
        assertEquals(List.of(), after(Duration.ofSeconds(2)));
        assertEquals(
                List.of(Condition.ofCluster(FindingCode.RAFT_VOTERS_DIFFER, DIFFERENCE)),
                after(MembershipFindings.CHANGE_LIMIT));
    }
}
