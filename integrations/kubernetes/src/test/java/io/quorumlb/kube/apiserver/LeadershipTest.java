package io.quorumlb.kube.apiserver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderCallbacks;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderElectionConfig;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderElector;
import io.fabric8.kubernetes.client.extended.leaderelection.resourcelock.LeaseLock;
import io.quorumlb.kube.apiserver.Leadership.State;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Elections on a virtual monotonic clock. */
class LeadershipTest {
    private static final Duration LEASE = Duration.ofMinutes(15);

    private final FakeApiServer server = new FakeApiServer();
    private final AtomicLong nanos = new AtomicLong();
    private final Leadership first = replica();
    private final Leadership second = replica();

    LeadershipTest() throws IOException {}

    @AfterEach
    void stop() {
        server.close();
    }

    private Leadership replica() {
        return new Leadership(server.client, "system", "lbkube", LEASE, nanos::get);
    }

    private State contendAfter(int minutes, Leadership replica) throws InterruptedException {
        nanos.addAndGet(Duration.ofMinutes(minutes).toNanos());
        replica.contend();
        return replica.state();
    }

    private void renewAsAnother(ZonedDateTime time) {
        server.putLease(new LeaseBuilder()
                .withNewMetadata()
                .withNamespace("system")
                .withName("lbkube")
                .endMetadata()
                .withNewSpec()
                .withHolderIdentity("another")
                .withLeaseDurationSeconds((int) LEASE.toSeconds())
                .withRenewTime(time)
                .endSpec()
                .build());
    }

    @ParameterizedTest(name = "the holder's clock is off by {0} h")
    @ValueSource(ints = {-24, 0, 24})
    void leaseExpiresByTheTimeSinceItWasSeenToChange(int hours) throws InterruptedException {
        var clock = ZonedDateTime.now(ZoneOffset.UTC).plusHours(hours);
        for (int i = 0; i < 3; i++) {
            renewAsAnother(clock.plusSeconds(i));
            assertEquals(State.STANDBY, contendAfter(10, first));
        }
        assertEquals(State.STANDBY, contendAfter(15, first));
        assertEquals(State.LEADING, contendAfter(1, first));
        assertTrue(first.confirm());
    }

    @Test
    void pausedLeaderStopsBeforeTheStandbyStartsAndNeverReturns() throws InterruptedException {
        assertEquals(State.LEADING, contendAfter(0, first));
        assertEquals(State.LEADING, contendAfter(10, first));
        assertEquals(State.STANDBY, contendAfter(0, second));
        assertEquals(State.LOST, contendAfter(11, first));
        assertEquals(State.STANDBY, contendAfter(0, second));
        assertEquals(State.LEADING, contendAfter(5, second));
        assertEquals(1, server.lease().getSpec().getLeaseTransitions());
    }

    @Test
    void deposedLeaderStopsAtOnce() throws InterruptedException {
        first.contend();
        renewAsAnother(ZonedDateTime.now(ZoneOffset.UTC));
        assertFalse(first.confirm());
        assertEquals(State.LOST, contendAfter(0, first));
    }

    @Test
    void onlyTheHolderReleasesTheLease() throws InterruptedException {
        first.contend();
        Leadership third = replica();
        third.contend();
        third.resign();
        assertEquals(State.STANDBY, contendAfter(0, second));
        first.resign();
        assertEquals(State.LEADING, contendAfter(0, second));
    }

    @Test
    void leaseIsAProblemUntilItHasBeenRead() throws InterruptedException {
        assertTrue(first.problem().isPresent());
        first.contend();
        assertTrue(first.problem().isEmpty());
    }

    @Test
    void errorIsAProblemUntilTheNextRenewal() throws InterruptedException {
        first.contend();
        server.failing = true;
        assertEquals(State.LEADING, contendAfter(9, first));
        assertTrue(first.problem().isPresent());
        server.failing = false;
        assertEquals(State.LEADING, contendAfter(1, first));
        assertTrue(first.problem().isEmpty());
    }

    @Test
    void leaseIsSharedWithTheElectorOfEarlierReleases() throws InterruptedException {
        first.contend();
        String leader = server.lease().getSpec().getHolderIdentity();
        List<String> seen = new CopyOnWriteArrayList<>();
        var config = new LeaderElectionConfig(
                new LeaseLock("system", "lbkube", "earlier"),
                LEASE,
                Duration.ofMinutes(10),
                Duration.ofMillis(50),
                new LeaderCallbacks(() -> {}, () -> seen.add("stopped"), seen::add),
                true,
                "lbkube");
        var election = new LeaderElector(server.client, config, Thread::startVirtualThread).start();
        try {
            Await.until("the earlier release to see the leader", () -> seen.contains(leader));
            assertEquals(State.LEADING, contendAfter(1, first));
            first.resign();
            Await.until("the earlier release to lead", () -> seen.contains("earlier"));
            assertEquals(State.STANDBY, contendAfter(0, second));
        } finally {
            election.cancel(true);
        }
        Await.until("the earlier release to stop", () -> seen.contains("stopped"));
        second.contend();
        assertEquals(State.LEADING, contendAfter(1, second));
    }
}
