package io.quorumlb.node.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.log.ReplicatedLog;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.LeaseUpdate;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.announce.AnnounceResult;
import io.quorumlb.node.announce.Announcer;
import io.quorumlb.node.core.health.state.ProbeAttempt;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.health.state.ProbeTarget;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.hash.Fingerprint;
import io.quorumlb.ovs.install.ConnectionTable;
import io.quorumlb.ovs.install.Datapath;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.packet.PathCheck;
import io.quorumlb.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class EffectPerformerTest {
    private static final NodeEffect.Announce ANNOUNCE =
            new NodeEffect.Announce(new TreeSet<>(List.of(IpAddress.parse("10.99.0.10"))), new TreeSet<>());
    private static final NodeEffect.Withdraw WITHDRAW = new NodeEffect.Withdraw("test");

    private final BlockingQueue<NodeEvent> answers = new LinkedBlockingQueue<>();
    private final List<String> failed = new ArrayList<>();

    @Test
    void whileTheAnnouncerIsBusyOnlyTheLatestCallWaits() throws InterruptedException {
        var announcer = new SlowAnnouncer();
        try (EffectPerformer performer = performer(announcer, new BrokenSwitch())) {
            performer.accept(ANNOUNCE);
            announcer.started.acquire();
            performer.accept(ANNOUNCE);
            performer.accept(WITHDRAW);
            announcer.mayEnd.release(10);
            assertEquals(new NodeEvent.AnnouncementRead(true, ""), next());
            assertEquals(new NodeEvent.AnnouncementRead(false, ""), next());
            performer.accept(ANNOUNCE);
            assertEquals(new NodeEvent.AnnouncementRead(true, ""), next());
        }
    }

    @Test
    void adapterExceptionProducesResultEvent() throws InterruptedException {
        try (EffectPerformer performer = performer(new BrokenAnnouncer(), new BrokenSwitch())) {
            performer.accept(new NodeEffect.ReadSwitch());
            assertTrue(assertInstanceOf(NodeEvent.SwitchFailed.class, next())
                    .reason()
                    .contains("broken"));
            performer.accept(new NodeEffect.ChangeSwitch(new FlowDelta(List.of(), List.of())));
            assertEquals(new NodeEvent.ChangeUnconfirmed("no answer"), next());
            var key = new FlowKey(0, 1, Match.of());
            performer.accept(new NodeEffect.ChangeSwitch(new FlowDelta(List.of(), List.of(key))));
            assertTrue(assertInstanceOf(NodeEvent.ChangeUnconfirmed.class, next())
                    .reason()
                    .contains("broken"));
            for (int i = 0; i < 2; i++) {
                performer.accept(ANNOUNCE);
                assertTrue(assertInstanceOf(NodeEvent.AnnouncementRead.class, next())
                        .problem()
                        .contains("broken"));
            }
        }
    }

    @Test
    void pathChecksThatThrowAreUnknown() {
        var mac = new MacAddress(2);
        var check = new PathCheck(1, 1, mac, mac, IpAddress.parse("10.20.0.11"), MemberKey.parse("10.20.0.2:80"));
        new EffectFailures(answers::add)
                .report(
                        new NodeEffect.CheckPaths(new ConntrackZones.Unconfigured(), List.of(check)),
                        new IllegalStateException("broken"));
        assertTrue(answers.contains(new NodeEvent.PathsChecked(List.of(check.ended(PathCheck.Outcome.UNKNOWN)))));
    }

    @Test
    void loggedEventsAreCountedByCode() {
        try (EffectPerformer performer = performer(new BrokenAnnouncer(), new BrokenSwitch())) {
            performer.accept(new NodeEffect.LogEvent(NodeEffect.Severity.INFO, "member-health", "one"));
            performer.accept(new NodeEffect.LogEvent(NodeEffect.Severity.WARNING, "member-health", "two"));
            performer.accept(new NodeEffect.LogEvent(NodeEffect.Severity.INFO, "routes-changed", "three"));
            assertEquals(
                    "{effect-failed=0, member-health=2, routes-changed=1}",
                    performer.events().toString());
        }
    }

    /** Members that take probes and answer none. */
    @Test
    void probesOverLimitAreSkippedAndCounted() throws InterruptedException {
        var mayEnd = new CountDownLatch(1);
        Function<ProbeTarget, ProbeResult> silent = _ -> {
            try {
                mayEnd.await();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            return new ProbeResult(false, "no answer");
        };
        var monitor = TestObjects.monitor(new MonitorCheck.Tcp(), Duration.ofHours(1), Duration.ofHours(1), 2, 3);
        var target = new ProbeTarget(1, 1, MemberKey.parse("10.20.0.2:80"), monitor, IpAddress.parse("10.20.0.11"));
        try (EffectPerformer performer = performer(silent, new BrokenAnnouncer(), new BrokenSwitch())) {
            for (int i = 0; i < 20_000; i++) {
                performer.accept(new NodeEffect.Probe(target));
            }
            assertEquals(18_000, performer.probesRejected());
            for (int i = 0; i < 18_000; i++) {
                assertInstanceOf(NodeEvent.ProbeNotSent.class, next());
            }
            mayEnd.countDown();
            for (int i = 0; i < 2_000; i++) {
                assertInstanceOf(NodeEvent.ProbeFinished.class, next());
            }
        }
    }

    private static NodeEffect probe(int member, Duration timeout) {
        var monitor = TestObjects.monitor(new MonitorCheck.Tcp(), Duration.ofHours(1), timeout, 2, 3);
        return new NodeEffect.Probe(
                new ProbeTarget(member, 1, MemberKey.parse("10.20.0.2:80"), monitor, IpAddress.parse("10.20.0.11")));
    }

    @Test
    void probeThatThrowsHasAResultAndAffectsNoOther() throws InterruptedException {
        Function<ProbeTarget, ProbeResult> prober = target -> switch (target.memberId()) {
            case 1 -> throw new IllegalArgumentException("bad name");
            case 2 -> throw new NoClassDefFoundError("Missing");
            default -> new ProbeResult(true, "");
        };
        try (EffectPerformer performer = performer(prober, new BrokenAnnouncer(), new BrokenSwitch())) {
            performer.accept(probe(1, Duration.ofHours(1)));
            String reason = "internal error in the probe of 10.20.0.2:80: java.lang.IllegalArgumentException: bad name";
            assertEquals(new NodeEvent.ProbeNotSent(1, 1, reason), next());
            performer.accept(probe(2, Duration.ofHours(1)));
            assertInstanceOf(NodeEvent.ProbeNotSent.class, next());
            performer.accept(probe(3, Duration.ofHours(1)));
            assertInstanceOf(NodeEvent.ProbeFinished.class, next());
            assertEquals(2, performer.events().get("effect-failed"));
        }
    }

    @Test
    void probeThatHangsIsInterrupted() throws InterruptedException {
        Function<ProbeTarget, ProbeResult> hanging = _ -> {
            while (!Thread.currentThread().isInterrupted()) {
                LockSupport.park();
            }
            return new ProbeResult(false, "interrupted");
        };
        try (EffectPerformer performer = performer(hanging, new BrokenAnnouncer(), new BrokenSwitch())) {
            performer.accept(probe(1, Duration.ofMillis(10)));
            assertEquals(new NodeEvent.ProbeFinished(1, 1, new ProbeResult(false, "interrupted")), next());
        }
    }

    @Test
    void portsThatThrowStillDeliverResults() throws InterruptedException {
        var connects = new AtomicInteger();
        var ports = new EffectPerformer.Ports(
                _ -> broken(),
                _ -> broken(),
                _ -> broken(),
                new BrokenLog(),
                new BrokenSwitch(),
                EffectPerformerTest::broken,
                _ -> broken(),
                _ -> broken(),
                _ -> broken(),
                new BrokenAnnouncer(),
                _ -> {
                    if (connects.incrementAndGet() == 1) {
                        broken();
                    }
                });
        try (var performer = new EffectPerformer(ports, answers::add)) {
            performer.accept(new NodeEffect.Propose(new Command.DeleteListener("web")));
            assertInstanceOf(
                    ProposeOutcome.Unknown.class,
                    assertInstanceOf(NodeEvent.ProposalFinished.class, next()).outcome());
            performer.accept(new NodeEffect.ReadBarrier());
            assertEquals(new NodeEvent.BarrierFinished(false), next());
            IpAddress address = IpAddress.parse("10.20.0.11");
            performer.accept(new NodeEffect.ProbePeerPath(
                    new NodeId("n2"), address, address, Optional.empty(), Duration.ofMillis(300)));
            assertInstanceOf(NodeEvent.PeerProbeNotSent.class, next());
            performer.accept(new NodeEffect.ResolveNeighbours(List.of()));
            assertInstanceOf(NodeEvent.NeighbourRequestsNotSent.class, next());
            assertEquals(List.of("Propose", "ReadBarrier", "ProbePeerPath", "ResolveNeighbours"), failed);
            performer.accept(new NodeEffect.ConnectNodes(new TreeMap<>()));
            performer.accept(new NodeEffect.ReadNetwork());
            performer.accept(new NodeEffect.ReadNetwork());
            assertEquals(2, connects.get(), "repeated until it succeeds");
        }
    }

    @SuppressWarnings("TypeParameterUnusedInFormals") // never returns
    private static <T> T broken() {
        throw new StackOverflowError("broken");
    }

    private static final class BrokenLog extends NoLog {
        @Override
        public CompletableFuture<ProposeOutcome> propose(Command command) {
            return CompletableFuture.failedFuture(new IllegalStateException("broken"));
        }

        @Override
        public CompletableFuture<Boolean> readBarrier() {
            return broken();
        }
    }

    private NodeEvent next() throws InterruptedException {
        NodeEvent event = Optional.ofNullable(answers.poll(Await.HANG.toSeconds(), TimeUnit.SECONDS))
                .orElseThrow();
        if (event instanceof NodeEvent.EffectFailed failure) {
            failed.add(failure.effect());
            return next();
        }
        return event;
    }

    private EffectPerformer performer(Announcer announcer, Datapath datapath) {
        return performer(_ -> new ProbeResult(true, ""), announcer, datapath);
    }

    private EffectPerformer performer(
            Function<ProbeTarget, ProbeResult> prober, Announcer announcer, Datapath datapath) {
        return new EffectPerformer(
                new EffectPerformer.Ports(
                        target -> new ProbeAttempt.Sent<>(prober.apply(target)),
                        _ -> new ProbeAttempt.Sent<>(true),
                        _ -> {},
                        new NoLog(),
                        datapath,
                        Optional::empty,
                        _ -> List.of(),
                        _ -> {},
                        _ -> {},
                        announcer,
                        _ -> {}),
                answers::add);
    }

    /** Says when a call starts and waits until it may end. */
    private static final class SlowAnnouncer implements Announcer {
        final Semaphore started = new Semaphore(0);
        final Semaphore mayEnd = new Semaphore(0);

        @Override
        public AnnounceResult announce(SortedSet<IpAddress> vips, SortedSet<IpAddress> backups) {
            return ended(true);
        }

        @Override
        public AnnounceResult renew() {
            return ended(true);
        }

        @Override
        public AnnounceResult restore() {
            return ended(true);
        }

        @Override
        public AnnounceResult withdraw() {
            return ended(false);
        }

        private AnnounceResult ended(boolean announced) {
            started.release();
            mayEnd.acquireUninterruptibly();
            return new AnnounceResult(announced, "");
        }
    }

    private static final class BrokenAnnouncer implements Announcer {
        @Override
        public AnnounceResult announce(SortedSet<IpAddress> vips, SortedSet<IpAddress> backups) {
            throw new IllegalStateException("broken");
        }

        @Override
        public AnnounceResult renew() {
            throw new IllegalStateException("broken");
        }

        @Override
        public AnnounceResult restore() {
            throw new IllegalStateException("broken");
        }

        @Override
        public AnnounceResult withdraw() {
            throw new IllegalStateException("broken");
        }
    }

    private static final class BrokenSwitch implements Datapath {
        @Override
        public Fingerprint fingerprint(MacAddress source, MacAddress destination) {
            throw new IllegalStateException("a defect");
        }

        @Override
        public SwitchSnapshot readBack() {
            throw new IllegalStateException("broken");
        }

        @Override
        public SwitchSnapshot readBack(SortedSet<Integer> pools) throws DatapathException {
            throw new DatapathException(DatapathException.Outcome.UNREACHABLE, "gone");
        }

        @Override
        public void install(FlowDelta delta) throws DatapathException {
            if (!delta.delete().isEmpty()) {
                throw new IllegalStateException("broken");
            }
            throw new DatapathException(DatapathException.Outcome.UNKNOWN, "no answer");
        }

        @Override
        public void writeLease(LeaseUpdate update) throws DatapathException {
            throw new DatapathException(DatapathException.Outcome.REFUSED, "refused");
        }

        @Override
        public void packetOut(int port, byte[] frame) throws DatapathException {
            throw new DatapathException(DatapathException.Outcome.REFUSED, "refused");
        }

        @Override
        public ConnectionTable connections() {
            throw new IllegalStateException("broken");
        }

        @Override
        public boolean connected() {
            return false;
        }

        @Override
        public long flowModsSent() {
            return 0;
        }

        @Override
        public void close() {}
    }

    private static class NoLog implements ReplicatedLog {
        @Override
        public CompletableFuture<ProposeOutcome> propose(Command command) {
            return CompletableFuture.completedFuture(new ProposeOutcome.NotLeader(Optional.empty()));
        }

        @Override
        public CompletableFuture<Boolean> readBarrier() {
            return CompletableFuture.completedFuture(false);
        }

        @Override
        public CompletableFuture<Boolean> transferLeadership(Optional<NodeId> to) {
            return CompletableFuture.completedFuture(false);
        }

        @Override
        public void close() {}
    }
}
