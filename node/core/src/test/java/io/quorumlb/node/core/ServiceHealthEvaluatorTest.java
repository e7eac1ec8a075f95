package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.RunAction;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.PoolGuards;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.core.report.ServiceHealth;
import io.quorumlb.node.core.report.ServiceHealth.State;
import io.quorumlb.node.core.report.ServiceHealthEvaluator;
import io.quorumlb.node.core.report.UnservedListeners;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ServiceHealthEvaluatorTest {
    private final SimCluster cluster = SimCluster.converged();

    private ServiceHealth web() {
        return ServiceHealthEvaluator.of(cluster.node(ClusterFixture.N2).state(), cluster.now())
                .getFirst();
    }

    private void settle() {
        cluster.run(Duration.ofSeconds(12));
    }

    @Test
    void healthyServiceIsServing() {
        ServiceHealth web = web();
        assertEquals(State.SERVING, web.state());
        assertEquals(List.of(4, 4, 3), List.of(web.serving(), web.desired(), web.nodes()));
        assertEquals(List.of(), web.reasons());
    }

    @Test
    void drainedMemberDoesNotDegradeTheService() {
        cluster.admin("be1", AdminState.DRAINED);
        settle();
        assertEquals(State.SERVING, web().state());
        assertEquals(3, web().desired());
    }

    @Test
    void downMemberIsReportedWithItsProbeResult() {
        cluster.answers(1, false);
        settle();
        ServiceHealth web = web();
        assertEquals(State.DEGRADED, web.state());
        assertEquals(List.of(3, 4), List.of(web.serving(), web.desired()));
        assertEquals(1, web.reasons().size(), web.reasons()::toString);
        assertEquals("be1: ", web.reasons().getFirst().substring(0, 5));
        assertEquals(", seen by 3 of 3 nodes", web.reasons().getFirst().replaceAll("^.*(?=, seen)", ""));
    }

    @Test
    void memberThatARunHasDrainedIsNotedWithoutDegradingTheService() {
        step(new RunAction.Claim("ci", ""));
        assertEquals(List.of(), web().notes());

        step(new RunAction.Drain(1));
        assertEquals(
                List.of("be1 has its turn in run a; see 'lbctl member list web'", "1 drained: be1"), web().notes());

        step(new RunAction.Stop());
        assertEquals(
                List.of("be1 was left drained by run a; see 'lbctl member list web'", "1 drained: be1"), web().notes());
        assertEquals(State.SERVING, web().state());
    }

    private void step(RunAction action) {
        cluster.log.operator(new Command.StepMemberRun("a", List.of("web/be1"), action));
        settle();
    }

    @Test
    void poolIsDegradedOnlyBelowItsExpectedHealthyMembers() {
        cluster.log.operator(new Command.UpdatePool("web", PoolFields.EXPECTED_HEALTHY.to(3)));
        assertEquals(List.of(4, 4), List.of(web().serving(), web().desired()));

        cluster.answers(1, false);
        settle();
        assertEquals(State.SERVING, web().state());
        assertEquals(List.of(3, 3), List.of(web().serving(), web().desired()));
        assertEquals(List.of("3 healthy expected; not serving: be1"), web().notes());

        cluster.answers(2, false);
        settle();
        assertEquals(State.DEGRADED, web().state());
        assertEquals(List.of(2, 3), List.of(web().serving(), web().desired()));
        assertEquals(2, web().reasons().size(), web().reasons()::toString);

        cluster.admin("be1", AdminState.DRAINED);
        cluster.admin("be2", AdminState.DRAINED);
        settle();
        assertEquals(State.SERVING, web().state(), "no more members are expected than are enabled");
    }

    @Test
    void emptyPoolReportsItsPolicy() {
        cluster.log.operator(new Command.SetWhenEmpty("web-http", new EmptyPolicy.Reject()));
        cluster.log.operator(Command.setPoolGuards(
                "web",
                new PoolGuards(
                        100, 100, 0, PoolGuards.Flapping.DEFAULT, Duration.ZERO, PoolGuards.DEFAULT.settleMax())));
        for (int member = 1; member <= 4; member++) {
            cluster.answers(member, false);
        }
        settle();
        assertEquals(State.DOWN, web().state());
        assertEquals(
                "no healthy members: client connections are rejected",
                web().reasons().getFirst());
        assertEquals("1 more not receiving traffic", web().reasons().getLast());
    }

    @Test
    void lostNodeDegradesTheService() {
        cluster.node(ClusterFixture.N3).frozen = true;
        settle();
        assertEquals(State.DEGRADED, web().state());
        assertEquals(List.of("node n3 is not forwarding"), web().reasons());
    }

    @Test
    void serviceKeepsServingWithoutALeader() {
        cluster.log.loseLeader();
        settle();
        assertEquals(State.SERVING, web().state(), web().reasons()::toString);
    }

    @Test
    void poolThatNeverHadAMemberIsNoError() {
        var monitor = TestObjects.monitor(new MonitorCheck.Tcp(), Duration.ofSeconds(1), Duration.ofMillis(500), 2, 3);
        cluster.log.operator(new Command.CreatePool(TestObjects.pool(0, "later", HashAlgoVersion.V2, 256, monitor)));
        cluster.log.operator(new Command.CreateListener(
                "later", TestObjects.listener(0, "later", ClusterFixture.VIP, Protocol.TCP, 8443, 0)));
        settle();
        ServiceHealth later = ServiceHealthEvaluator.of(
                        cluster.node(ClusterFixture.N1).state(), cluster.now())
                .getLast();
        assertEquals(State.IDLE, later.state());
        assertEquals(State.SERVING, web().state());
        assertEquals(List.of(), UnservedListeners.of(cluster.log.state()), "the doctor says the same");
    }

    @Test
    void memberThatServesDespiteADrainIsReported() {
        for (int member = 1; member <= 4; member++) {
            cluster.admin("be" + member, AdminState.DRAINED);
            settle();
        }
        assertEquals(State.SERVING, web().state());
        assertEquals(List.of(1, 1), List.of(web().serving(), web().desired()));
        assertEquals(
                List.of(
                        "be4 is drained or held down but still receives traffic; see 'lbctl pool plan web'",
                        "3 drained: be1, be2, be3"),
                web().notes());
    }
}
