package io.quorumlb.lbctl.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.lbctl.option.MemberPath;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.Health;
import io.quorumlb.proto.v1.MemberStatus;
import io.quorumlb.proto.v1.Pool;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpareCapacityTest {
    /** Each member has its health, effective weight, open connections and limit. The first one leaves. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            false | UP/1/0/0 UP/1/0/0 DOWN/0/0/0 | ``
            false | DOWN/1/0/0 DOWN/1/0/0        | ``
            false | UP/1/0/0 DOWN/1/0/0          | pool 'p' has no other healthy member in service
            false | UP/1/0/0 UP/1/0/0 DOWN/1/0/0 | traffic would move to p/m2, which fails its health check
            false | UP/1/5/9 UP/1/4/9            | ``
            false | UP/1/5/9 UP/1/5/9 UP/1/5/0   | ``
            false | UP/1/5/9 UP/1/5/9            | pool 'p' has 10 open connections, but the limits of its other members add up to 9
            true  | DOWN/0/0/0 UP/1/0/0          | ``
            true  | DOWN/0/0/0 DOWN/1/0/0        | the primary of pool 'p' fails its health check, and may need a successor
            true  | UP/0/0/0 DOWN/0/0/0          | pool 'p' has no other healthy member in service
            """)
    void drainNeedsHealthyMembersWithRoom(boolean singlePrimary, String description, String expected) {
        List<MemberStatus> members = new ArrayList<>();
        for (String member : description.split(" ", -1)) {
            String[] parts = member.split("/", -1);
            var status = MemberStatus.newBuilder().setEffectiveWeight(Integer.parseInt(parts[1]));
            status.getMemberBuilder()
                    .setPool("p")
                    .setName("m" + members.size())
                    .setAdmin(AdminState.ADMIN_STATE_ENABLED);
            status.addObservationsBuilder().setHealth(Health.valueOf("HEALTH_" + parts[0]));
            status.getBalanceBuilder()
                    .setOpenConnections(Integer.parseInt(parts[2]))
                    .setMaxConnections(Integer.parseInt(parts[3]));
            members.add(status.build());
        }
        Pool pool =
                Pool.newBuilder().setName("p").setSinglePrimary(singlePrimary).build();

        assertEquals(
                expected,
                SpareCapacity.of(pool, members, Set.of(new MemberPath("p", "m0")))
                        .obstacle()
                        .orElse(""));
    }
}
