package io.quorumlb.storm.check;

import static io.quorumlb.proto.v1.DiscoveryState.DISCOVERY_STATE_ACTIVE;
import static io.quorumlb.proto.v1.DiscoveryState.DISCOVERY_STATE_REMOVED;

import io.quorumlb.storm.history.DnsChanged;
import java.util.List;
import org.junit.jupiter.api.Test;

class DnsRuleTest {
    private static final String A = "10.20.0.1:81";
    private static final String B = "10.20.0.2:81";

    private final Scenario scenario = new Scenario()
            .add(records(10, A, B))
            .discover(11, A, DISCOVERY_STATE_ACTIVE)
            .discover(12, B, DISCOVERY_STATE_ACTIVE);

    private static DnsChanged records(double at, String... members) {
        return new DnsChanged(Scenario.micros(at), List.of(members));
    }

    @Test
    void membersFollowTheRecords() {
        Edits.assertValid(scenario.add(records(20, A))
                .discover(25, B, DISCOVERY_STATE_REMOVED)
                .add(records(30))
                .history());
    }

    @Test
    void failureMustKeepTheMembers() {
        scenario.add(records(20)).discover(25, B, DISCOVERY_STATE_REMOVED).add(records(30, A));
        Edits.assertViolates(Rule.DNS, B + " was removed", scenario.history());
    }

    @Test
    void outdatedResponseMustNotRestoreAMember() {
        scenario.add(records(20, A)).discover(25, B, DISCOVERY_STATE_REMOVED).discover(30, B, DISCOVERY_STATE_ACTIVE);
        Edits.assertViolates(Rule.DNS, B + " was added", scenario.history());
    }

    @Test
    void membersMustEndAsTheRecords() {
        Edits.assertViolates(
                Rule.DNS, "members end as", scenario.add(records(20, A)).history());
    }
}
