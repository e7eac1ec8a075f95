package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.OnFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Provokes coincidences that drawn faults rarely produce. */
@Tag("slow")
@Tag("simulation")
class RareSequencesTest {
    private final ScriptedCluster cluster = ScriptedCluster.withSourceNat();
    private final World world = cluster.world;

    @Test
    void failedMemberKeepsItsConnectionsWhileOnlyOneVoterFindsItsHostSilent() {
        cluster.commit(new Command.UpdatePool(SimTopology.POOL, PoolFields.ON_FAILURE.to(OnFailure.DRAIN)));
        world.begin("blind-to leader be1");
        world.hosts.add((_, host, _) -> host == 1 ? Optional.of(MemberHosts.refused()) : Optional.empty());
        cluster.run(12);

        assertFalse(cluster.generation().serves(cluster.member(1).id()));
        assertTrue(cluster.generation().keepsConnections(cluster.member(1).id()));
    }

    @Test
    void failedMemberLosesItsConnectionsWhenAMajorityFindsItsHostSilent() {
        cluster.commit(new Command.UpdatePool(SimTopology.POOL, PoolFields.ON_FAILURE.to(OnFailure.DRAIN)));
        world.begin("host-lost leader");
        world.begin("server-silent be1");
        cluster.run(15);

        assertFalse(cluster.generation().keepsConnections(cluster.member(1).id()));
    }

    @Test
    void repeatedProposalCommitsItsGenerationOnce() {
        List<Command> repeated = new ArrayList<>();
        world.beforeProposal = (leader, command) -> {
            if (command instanceof Command.CommitGeneration) {
                repeated.add(command);
                var _ = leader.log().propose(command);
            }
        };
        long before = cluster.generation().number();
        cluster.world.begin("server-stopped be1");
        cluster.run(5);

        assertFalse(repeated.isEmpty());
        assertEquals(before + repeated.size(), cluster.generation().number());
    }

    @Test
    void drainThatOvertakesAMembersAdmissionKeepsItOut() {
        int member = cluster.member(1).id();
        cluster.commit(ScriptedCluster.setAdmin(1, AdminState.DRAINED));
        cluster.run(3);
        world.beforeProposal = (leader, command) -> {
            if (command instanceof Command.CommitGeneration generation
                    && generation.effectiveWeights().getOrDefault(member, 0) > 0) {
                var _ = leader.log().propose(ScriptedCluster.setAdmin(1, AdminState.DRAINED));
            }
        };
        cluster.commit(ScriptedCluster.setAdmin(1, AdminState.ENABLED));
        cluster.run(4);

        assertFalse(cluster.member(1).acceptsTraffic(), "no admission was proposed");
        assertFalse(cluster.generation().serves(member));
    }

    @Test
    void successorWaitsForTheLeaseOfANodeThatIsCutOffAtThePromotion() {
        cluster.convertToSinglePrimary();
        cluster.run(6);
        Member successor = cluster.member(WorldSettings.HOSTS_MAX);
        assertNotEquals(Optional.of(successor.id()), cluster.generation().primary());

        cluster.cutLog(cluster.followers().getFirst());
        cluster.commit(new Command.PromoteMember(
                SimTopology.POOL, successor.name(), cluster.generation().number()));
        for (int sample = 0; sample < 300; sample++) {
            PrimaryChecks.requireAtMostOnePrimary(world);
            world.run(Duration.ofMillis(20));
        }

        assertEquals(Optional.of(successor.id()), cluster.generation().primary());
    }
}
