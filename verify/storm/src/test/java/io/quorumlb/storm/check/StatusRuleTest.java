package io.quorumlb.storm.check;

import static io.quorumlb.storm.check.Edits.assertValid;
import static io.quorumlb.storm.check.Edits.assertViolates;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.proto.v1.EmptyPolicy;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.HeldAs;
import io.quorumlb.proto.v1.ServiceState;
import io.quorumlb.storm.history.Connection;
import io.quorumlb.storm.history.Connection.Outcome;
import io.quorumlb.storm.history.Disruption.Kind;
import io.quorumlb.storm.history.History;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class StatusRuleTest {
    private static History state(History history, double from, double to, ServiceState state) {
        return Edits.services(
                history,
                from,
                to,
                service -> service.setState(state).setServing(state == ServiceState.SERVICE_STATE_DOWN ? 0 : 3));
    }

    @Test
    void serviceThatKeepsFailingIsNotReportedAsServing() {
        History history = new Scenario()
                .fault(Kind.PARTITION_LOG, 30, 60, "n3")
                .fault(Kind.KILL_MEMBER, 30, 50, "be1")
                .failing(30, 41, Outcome.REFUSED)
                .history();
        assertEquals(
                4,
                assertViolates(Rule.STATUS, "serving while connections kept failing", history)
                        .story()
                        .size());
        assertValid(state(history, 35, 50, ServiceState.SERVICE_STATE_DEGRADED));
    }

    @Test
    void statusNeedNotShowAFailureThatAnOperatorHides() {
        assertValid(new Scenario()
                .hold(20, "be1", HeldAs.HELD_AS_UP)
                .fault(Kind.KILL_MEMBER, 30, 50, "be1")
                .failing(30, 50, Outcome.REFUSED)
                .history());
    }

    @Test
    void serviceThatServesEveryoneIsNotReportedAsDownForLong() {
        History history = new Scenario().history();
        assertValid(state(history, 30, 36, ServiceState.SERVICE_STATE_DOWN));
        assertViolates(
                Rule.STATUS,
                "down while every connection was served",
                state(history, 30, 45, ServiceState.SERVICE_STATE_DOWN));
    }

    @Test
    void nodeMayReportDownWhileItCannotSeeASwitchThatForwardsOrWhileFailingOpen() {
        assertValid(state(
                new Scenario().fault(Kind.PARTITION_CONTROL, 29, 46, "n1").history(),
                30,
                45,
                ServiceState.SERVICE_STATE_DOWN));
        History open = new Scenario()
                .changeListener(5, listener -> listener.setWhenEmpty(EmptyPolicy.EMPTY_POLICY_FAIL_OPEN))
                .history();
        assertValid(state(open, 30, 45, ServiceState.SERVICE_STATE_DOWN));
    }

    @Test
    void nodeKnowsTheStatusDespiteFaultsOfNodesThatGetNoRequests() {
        Function<Scenario, History> down =
                scenario -> state(scenario.history(), 30, 45, ServiceState.SERVICE_STATE_DOWN);
        Supplier<Scenario> killed = () -> new Scenario().fault(Kind.KILL_CONTROLLER, 29, 46, "n3");
        String claim = "down while every connection was served";
        assertValid(down.apply(killed.get().ownedBy("n3")));
        assertViolates(Rule.STATUS, claim, down.apply(killed.get().ownedBy("n2")));
        assertViolates(Rule.STATUS, claim, down.apply(killed.get().withWitness("n3")));
        assertViolates(
                Rule.STATUS, claim, down.apply(new Scenario().fault(Kind.RENEW_CERTIFICATE, 29, 46, "n1", "n2", "n3")));
    }

    @Test
    void onlyASlowMemberOrAReachedRateLimitMayFailUnreported() {
        Supplier<Scenario> failing = () -> new Scenario().failing(30, 50, Outcome.TIMEOUT);
        IntFunction<History> limited = limit -> failing.get()
                .changeListener(5, listener -> listener.setMaxNewConnectionsPerSecond(limit))
                .history();
        String claim = "serving while connections kept failing";
        assertValid(failing.get().fault(Kind.SLOW_MEMBER_LINK, 29, 50, "be1").history());
        assertViolates(
                Rule.STATUS,
                claim,
                failing.get().fault(Kind.SLOW_MEMBER_LINK, 29, 50, "be4").history());
        assertValid(limited.apply(5));
        assertViolates(Rule.STATUS, claim, limited.apply(500));
    }

    /** One attempt, so that a member's limit fails five handshakes per second from second 30 on. */
    private static Scenario limitedMember(Forwarding mode, int servedPerSecond, double until) {
        return new Scenario(120, pool -> pool.setForwarding(mode).setConnectAttempts(1))
                .serving(servedPerSecond)
                .fault(Kind.LIMIT_MEMBER, 29, 90, "be1")
                .failing(30, until, Outcome.REFUSED);
    }

    @Test
    void sourceNatServiceIsNotServingWhileAMembersLimitFailsItsClients() {
        History history = limitedMember(Forwarding.FORWARDING_SOURCE_NAT, 5, 60).history();

        assertViolates(Rule.STATUS, "serving while at least 15 % of its handshakes failed", history);
        assertValid(state(history, 45, 85, ServiceState.SERVICE_STATE_DEGRADED));
        assertViolates(Rule.STATUS, "at least 15 %", state(history, 50, 85, ServiceState.SERVICE_STATE_DEGRADED));
    }

    @Test
    void failuresThatTheNodesNeedNotHaveCountedLeaveAServiceServing() {
        Forwarding counted = Forwarding.FORWARDING_SOURCE_NAT;

        assertValid(limitedMember(counted, 5, 33).history());
        assertValid(limitedMember(counted, 40, 80).history());
        assertValid(limitedMember(Forwarding.FORWARDING_NAT, 5, 60).history());
        assertValid(limitedMember(counted, 5, 60)
                .fault(Kind.SLOW_MEMBER_LINK, 35, 60, "be2")
                .history());
    }

    @Test
    void noMoreMembersAnswerThanAreReportedToServe() {
        History history = Edits.services(new Scenario().history(), 30, 45, service -> service.setServing(2));
        assertViolates(Rule.STATUS, "3 members of web answered new connections, but 2", history);
        assertValid(Edits.remove(
                history,
                event -> event instanceof Connection connection
                        && connection.member().equals("be3")
                        && Edits.isWithin(event, 30, 45)));
    }
}
