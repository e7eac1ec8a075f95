package io.quorumlb.node.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.log.RaftMembers;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class MembershipJudgeTest {
    private static final String DIFFERENCE = "n2 is a committed voter but has no vote in Raft";

    private static List<Judgement> after(Duration time) {
        return MembershipJudge.voters(new RaftMembers(List.of(DIFFERENCE), time, new TreeSet<>()));
    }

    @Test
    void votersThatDifferLongerThanAChangeTakesAreReported() {
        assertEquals(List.of(), MembershipJudge.voters(RaftMembers.AS_COMMITTED));
        assertEquals(List.of(), after(Duration.ofSeconds(2)));
        assertEquals(
                List.of(new Judgement("", FindingCode.RAFT_VOTERS_DIFFER, DIFFERENCE)),
                after(MembershipJudge.CHANGE_LIMIT));
    }
}
