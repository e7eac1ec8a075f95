package io.quorumlb.simulation;

import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.forwarding.VipWithdrawal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Takes a converged cluster through two partitions. */
final class VipOwnershipScenario {
    /** Longer than the sequence of advertisements, and than the time after which gateways fail back. */
    private static final Duration QUIET = Duration.ofSeconds(11);

    /** Failure detection and the commit. An election adds to it. */
    private static final Duration FAILOVER_MAX = Duration.ofSeconds(3);

    private static final int ELECTIONS_MAX = 6;
    private static final Duration STEP = Duration.ofMillis(50);

    private final World world;

    VipOwnershipScenario(World world) {
        this.world = world;
    }

    void run() {
        IpAddress vip = world.topology.vip();
        boolean preferred = world.latest().model().listeners().values().stream()
                .anyMatch(listener -> !listener.preferredNodes().isEmpty());
        if (!preferred && VipWithdrawal.reason(world.latest(), vip).isEmpty()) {
            isolateOwner(vip, world.settings.seed() % 3 != 0);
            loseQuorum(vip);
        }
    }

    private void isolateOwner(IpAddress vip, boolean controllerDies) {
        SimNode old = owner(vip);
        world.note(() ->
                "FAULT the owner %s is cut off%s".formatted(old.id, controllerDies ? " and its controller dies" : ""));
        Runnable heal = world.begin("partition %s and all".formatted(old))::end;
        if (controllerDies) {
            old.stop();
        }
        long end = world.now()
                + FAILOVER_MAX
                        .plus(WorldSettings.ELECTION_MAX.multipliedBy(ELECTIONS_MAX))
                        .toNanos();
        while (world.lan
                .clientsSendTo(vip)
                .filter(node -> !node.id.equals(old.id))
                .isEmpty()) {
            require(world.now() < end, Invariant.MAJORITY_MAKES_PROGRESS, "no node has taken over VIP " + vip);
            world.run(STEP);
        }
        world.run(QUIET);
        SimNode next = owner(vip);

        long healedAt = world.now();
        heal.run();
        world.run(VipChecks.ONE_OWNER_WITHIN);
        require(
                world.lan.answering(vip).equals(List.of(next)),
                Invariant.ONE_VIP_OWNER_AFTER_HEALING,
                "%s is not the only node that answers for VIP %s 5 s after the partition".formatted(next.id, vip));
        require(
                world.lan.clientsSendTo(vip).equals(Optional.of(next))
                        && world.lan.lastAnnouncement(vip).orElse(0) > healedAt,
                Invariant.ONE_VIP_OWNER_AFTER_HEALING,
                "%s has not announced VIP %s again after the partition".formatted(next.id, vip));

        if (controllerDies) {
            old.start();
        }
        world.run(QUIET.plus(FAILOVER_MAX));
        require(
                owner(vip).id.equals(next.id),
                Invariant.NO_VIP_FAILBACK,
                "VIP %s has moved from %s to %s without a failure".formatted(vip, next.id, owner(vip).id));
    }

    private void loseQuorum(IpAddress vip) {
        SimNode owner = owner(vip);
        world.note(() -> "FAULT every node is cut off");
        Runnable heal = world.begin("partition all and all")::end;
        world.run(FAILOVER_MAX.plus(WorldSettings.ELECTION_MAX));
        require(
                world.lan.answering(vip).equals(List.of(owner)),
                Invariant.VIPS_FOLLOW_THE_LOG,
                "without a quorum, the last owner %s is not the only node that answers for VIP %s"
                        .formatted(owner.id, vip));
        heal.run();
    }

    private SimNode owner(IpAddress vip) {
        return world.node(world.latest().ownership().owner(vip).orElseThrow().node());
    }

    private static void require(boolean condition, Invariant invariant, String message) {
        if (!condition) {
            throw new InvariantViolation(invariant, message);
        }
    }
}
