package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.ownership.VipAssignment;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.forwarding.VipWithdrawal;
import io.quorumlb.node.core.vip.VipPlan;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;

/** Moves owned VIPs while faults go on, and afterwards takes a converged cluster through two partitions. */
final class VipOwnershipScenario {
    /** Longer than the sequence of advertisements, and than the time after which gateways fail back. */
    private static final Duration QUIET = Duration.ofSeconds(11);

    /** Failure detection and the commit. An election adds to it. */
    private static final Duration FAILOVER_MAX = Duration.ofSeconds(3);

    private static final int ELECTIONS_MAX = 6;
    private static final Duration STEP = Duration.ofMillis(50);

    private final World world;
    private final Operators operators;
    private final SeededRandom dice;

    VipOwnershipScenario(World world, Operators operators) {
        this.world = world;
        this.operators = operators;
        this.dice = new SeededRandom(world.settings.seed()).fork("VIP ownership");
    }

    /** Schedules moves and rebalances, each planned on some node as the API does. */
    void planMoves(Duration faults) {
        if (world.settings.network().ownedVip()) {
            for (long moves = dice.between(0, 1 + faults.toSeconds() / 3); moves > 0; moves--) {
                world.scheduler.after(dice.between(Duration.ZERO, faults), this::move);
            }
        }
    }

    private void move() {
        SimNode node = dice.pick(world.nodes());
        List<IpAddress> vips = List.copyOf(node.state().cluster().vipOwners().keySet());
        if (!node.acting() || vips.isEmpty()) {
            return;
        }
        VipPlan plan = VipPlan.of(node.state(), node.now());
        if (dice.percent(20)) {
            plan.rebalance();
        } else {
            boolean _ = plan.moveAway(dice.pick(vips));
        }
        List<VipAssignment> moves = plan.moves().entrySet().stream()
                .map(move -> VipAssignment.move(move.getKey(), move.getValue()))
                .toList();
        if (!moves.isEmpty()) {
            operators.write(node, new Command.AssignVips(moves, "moved by an operator"), _ -> {});
        }
    }

    /** Runs the partitions for every third seed, if it has an owned VIP. Returns true if it did. */
    boolean partition() {
        IpAddress vip = world.topology.vip();
        if (!world.settings.network().ownedVip() || world.settings.seed() % 3 != 0) {
            return false;
        }
        // An operator's move may still be on its way.
        world.run(FAILOVER_MAX);
        if (VipWithdrawal.reason(world.checks.canon.latest(), vip).isPresent()) {
            return false;
        }
        isolateOwner(vip, world.settings.seed() % 9 != 0);
        loseQuorum(vip);
        return true;
    }

    private void isolateOwner(IpAddress vip, boolean controllerDies) {
        SimNode old = owner(vip);
        world.note(() ->
                "FAULT the owner %s is cut off%s".formatted(old.id, controllerDies ? " and its controller dies" : ""));
        Runnable heal = cut((from, to) -> from.equals(old.id) || to.equals(old.id));
        if (controllerDies) {
            old.stop();
        }
        long end = world.now()
                + FAILOVER_MAX
                        .plus(world.settings.electionMax().multipliedBy(ELECTIONS_MAX))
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
        Runnable heal = cut((_, _) -> true);
        world.run(FAILOVER_MAX.plus(world.settings.electionMax()));
        require(
                world.lan.answering(vip).equals(List.of(owner)),
                Invariant.VIPS_FOLLOW_THE_LOG,
                "without a quorum, the last owner %s is not the only node that answers for VIP %s"
                        .formatted(owner.id, vip));
        heal.run();
    }

    private SimNode owner(IpAddress vip) {
        return world.node(
                world.checks.canon.latest().ownership().owner(vip).orElseThrow().node());
    }

    /** Cuts the Raft log and gossip, and with them the frames between the switches. Returns the repair. */
    private Runnable cut(BiPredicate<NodeId, NodeId> between) {
        var impairment = new SimNetwork.Impairment(between, 100, Duration.ZERO, 0);
        world.checks.reachabilityChanges();
        world.logLinks.add(impairment);
        world.gossip.add(impairment);
        return () -> {
            world.note(() -> "HEALS the partition");
            world.logLinks.remove(impairment);
            world.gossip.remove(impairment);
            world.checks.reachabilityChanges();
        };
    }

    private static void require(boolean condition, Invariant invariant, String message) {
        if (!condition) {
            throw new InvariantViolation(invariant, message);
        }
    }
}
