package io.quorumlb.lbctl.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.proto.v1.ExplainMemberResponse;
import io.quorumlb.proto.v1.Health;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FreshHealthTest {
    /** Each voter has its probes, newest first, as result, age and duration. The command ended 1000 ms ago. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ok/100/5 ok/600/5 | ok/200/5 ok/700/5    | ok/1100/5 | ''
            ok/100/5 ok/600/5 | ok/600/5 ok/1100/5   | ok/1100/5 | has passed 2 new probes on 1 of the 2 nodes needed
            ok/100/5 ok/600/5 | ok/200/5 ok/700/400  | ok/1100/5 | has passed 2 new probes on 1 of the 2 nodes needed
            ok/100/5 ok/600/5 | ok/200/5 no/400/5 ok/700/5 | no/1100/5 | has passed 2 new probes on 1 of the 2 nodes needed
            ok/100/5 ok/600/5 | no/100/5 ok/400/5 ok/700/5 | ok/1100/5 | 'fails its health check: no'
            """)
    void onlyConsecutiveProbesThatBeganAfterTheCommandCount(String n1, String n2, String n3, String expected) {
        var member =
                ExplainMemberResponse.newBuilder().setRise(2).setMajority(2).setVotesUp(3);
        for (String voter : new String[] {n1, n2, n3}) {
            var probes = member.addObserversBuilder()
                    .setCounts(true)
                    .getProbesBuilder()
                    .setHealth(Health.HEALTH_UP);
            for (String probe : voter.split(" ", -1)) {
                String[] parts = probe.split("/", -1);
                probes.addResultsBuilder()
                        .setSuccess(parts[0].equals("ok"))
                        .setDetail(parts[0])
                        .setAgeMillis(Long.parseLong(parts[1]))
                        .setTookMillis(Integer.parseInt(parts[2]));
            }
        }

        assertEquals(
                expected,
                FreshHealth.obstacle(member.build(), Duration.ofSeconds(1)).orElse(""));
    }
}
