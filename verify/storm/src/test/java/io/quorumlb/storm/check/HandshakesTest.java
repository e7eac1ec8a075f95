package io.quorumlb.storm.check;

import static io.quorumlb.storm.check.Scenario.micros;

import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.HashFields;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.storm.history.Connection;
import io.quorumlb.storm.history.Connection.Outcome;
import io.quorumlb.storm.history.Connection.Transport;
import io.quorumlb.storm.history.Disruption.Kind;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HandshakesTest {
    private static Scenario sourceNat(UnaryOperator<Pool.Builder> settings) {
        return new Scenario(120, pool -> settings.apply(pool.setForwarding(Forwarding.FORWARDING_SOURCE_NAT)))
                .ownedBy("n1");
    }

    private static Scenario killed(UnaryOperator<Pool.Builder> settings, String... members) {
        return sourceNat(settings).fault(Kind.KILL_MEMBER, 30, 60, members);
    }

    private static Scenario killed() {
        return killed(pool -> pool, "be1");
    }

    private static Scenario refused(Scenario scenario) {
        return scenario.failing(31, 31, Outcome.REFUSED);
    }

    /** Returns a connection that begins at 31 s, and gets no response. */
    private static Connection unanswered(Transport transport, OptionalLong established, double end, Outcome outcome) {
        return new Connection(
                micros(31),
                micros(end),
                "web",
                transport,
                Connection.Pattern.SHORT,
                "",
                established,
                "",
                OptionalLong.empty(),
                micros(31),
                outcome,
                "",
                List.of());
    }

    private static void assertAllowed(Scenario scenario) {
        Edits.assertAllowed(Rule.OUTAGES, "member fault", scenario.history());
    }

    private static void assertForbidden(Scenario scenario) {
        var _ = Edits.assertViolates(Rule.OUTAGES, "outage without an allowed cause", scenario.history());
    }

    @ParameterizedTest
    @CsvSource({
        "KILL_MEMBER, REFUSED",
        "HANG_MEMBER, TIMEOUT",
        "UNPLUG_MEMBER, UNREACHABLE",
        "SLOW_MEMBER_LINK, TIMEOUT",
        "LIMIT_MEMBER, REFUSED"
    })
    void memberFaultFailsAHandshakeOnlyWithoutSourceNat(Kind kind, Outcome outcome) {
        assertForbidden(sourceNat(pool -> pool).fault(kind, 30, 60, "be1").failing(31, 31, outcome));
        assertAllowed(new Scenario().fault(kind, 30, 60, "be1").failing(31, 31, outcome));
    }

    @Test
    void handshakeMayFailOnceAllItsAttemptsCanMeetFailedMembers() {
        assertForbidden(refused(killed(pool -> pool, "be1", "be2")));
        assertAllowed(refused(killed(pool -> pool, "be1", "be2", "be3")));
        assertAllowed(refused(killed(pool -> pool.setConnectAttempts(2), "be1", "be2")));
    }

    @Test
    void memberThatHasLeftTheTableTakesNoAttempt() {
        assertForbidden(
                refused(killed(pool -> pool.setConnectAttempts(2), "be1").fault(Kind.KILL_MEMBER, 10, 60, "be2")));
    }

    @Test
    void drainedAndRecoveringMembersAreNotTried() {
        assertForbidden(refused(killed().drain(20, "be2")));
        assertAllowed(refused(killed().drain(20, "be2").drain(21, "be3")));
        assertAllowed(refused(killed().drain(20, "be2").fault(Kind.KILL_MEMBER, 10, 28, "be3")));
    }

    @Test
    void settingsTurnRetriesOff() {
        assertAllowed(refused(killed(pool -> pool.setConnectAttempts(1), "be1")));
        assertAllowed(refused(killed(pool -> pool.setAffinityTimeoutMillis(60_000), "be1")
                .serving(0)
                .served("be1", 1, 20)));
        assertAllowed(refused(
                killed().changeListener(10, listener -> listener.setHash(HashFields.HASH_FIELDS_SOURCE_ADDRESS))));
    }

    @Test
    void retryNeedsTheControllerOfItsNodeButNoQuorum() {
        assertAllowed(refused(killed().fault(Kind.KILL_CONTROLLER, 29, 35, "n1")));
        assertForbidden(refused(killed().fault(Kind.KILL_CONTROLLER, 20, 50, "n2", "n3")));
    }

    @Test
    void nodeFaultMayStopTheRepeatedSyn() {
        assertAllowed(killed().fault(Kind.PARTITION_CLIENT, 31.5, 50, "n1").failing(31, 31, Outcome.TIMEOUT));
    }

    @Test
    void clientMustWaitForItsRepeatedSyn() {
        assertAllowed(killed().add(unanswered(Transport.TCP, OptionalLong.empty(), 32.9, Outcome.TIMEOUT)));
        assertForbidden(killed().add(unanswered(Transport.TCP, OptionalLong.empty(), 33, Outcome.TIMEOUT)));
    }

    @Test
    void onlyTcpHandshakesAreRetried() {
        assertAllowed(killed().add(unanswered(Transport.TCP, OptionalLong.of(micros(31)), 36, Outcome.TIMEOUT)));
        assertAllowed(killed().add(unanswered(Transport.TCP, OptionalLong.empty(), 31.1, Outcome.RESET)));
        assertAllowed(killed().add(unanswered(Transport.UDP, OptionalLong.empty(), 31.1, Outcome.REFUSED)));
    }

    @Test
    void rateLimitIsNeverDetectedAndSparesEstablishedConnections() {
        assertAllowed(new Scenario().fault(Kind.LIMIT_MEMBER, 30, 60, "be1").failing(50, 55, Outcome.REFUSED));
        assertForbidden(new Scenario().fault(Kind.HANG_MEMBER, 30, 60, "be1").failing(50, 55, Outcome.TIMEOUT));
        assertAllowed(new Scenario().fault(Kind.HANG_MEMBER, 30, 60, "be1").stalled("be1", 40, 50));
        assertForbidden(new Scenario().fault(Kind.LIMIT_MEMBER, 30, 60, "be1").stalled("be1", 40, 50));
    }
}
