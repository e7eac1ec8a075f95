package io.quorumlb.lbctl.session;

import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.proto.v1.Guard;
import io.quorumlb.proto.v1.GuardHold;
import io.quorumlb.proto.v1.ListGuardHoldsRequest;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Reports the guards that block changes in the pools affected by a write, each at most once per command. */
final class GuardReport {
    /** The timeout per node; a node may wait 2 s for the write's revision. */
    private static final Duration NODE_TIMEOUT = Duration.ofSeconds(5);

    private final Console console;
    private final Set<String> reported = new HashSet<>();

    GuardReport(Console console) {
        this.console = console;
    }

    /**
     * Prints the holds not yet reported. Returns true if a guard blocks the configuration of one of the pools. The
     * write is already committed, so a failed check does not fail the command.
     */
    boolean check(ClusterClient client, Collection<String> pools, long revision) {
        if (pools.isEmpty()) {
            return false;
        }
        var request = ListGuardHoldsRequest.newBuilder()
                .addAllPools(pools)
                .setRevision(revision)
                .build();
        List<GuardHold> holds;
        try {
            holds = client.readEach(NODE_TIMEOUT, stub -> stub.listGuardHolds(request))
                    .getHoldsList();
        } catch (CommandFailure e) {
            if (!e.isUnimplemented() && reported.add("")) {
                console.printMessage("could not check whether a guard blocks the change: see 'lbctl status'");
            }
            return false;
        }
        holds.stream()
                .filter(hold -> reported.add(hold.getPool() + " " + hold.getGuardValue()))
                .forEach(this::print);
        return blocksConfiguration(holds);
    }

    static boolean blocksConfiguration(List<GuardHold> holds) {
        return holds.stream().anyMatch(hold -> hold.getGuard() == Guard.GUARD_DISRUPTION);
    }

    private void print(GuardHold hold) {
        String guard = EnumNames.lower(Guard.class, hold.getGuardValue()).replace('_', '-');
        boolean configuration = hold.getGuard() == Guard.GUARD_DISRUPTION;
        console.printMessage("pool %s: %s by the %s guard: %s"
                .formatted(
                        hold.getPool(),
                        configuration ? "committed, but NOT IN EFFECT, blocked" : "a health change is blocked",
                        guard,
                        hold.getDetail()));
        console.printMessage(
                "review it with 'lbctl pool plan %1$s'; allow it with 'lbctl pool override %1$s --guard %2$s --generation %3$d'%4$s"
                        .formatted(
                                hold.getPool(),
                                guard,
                                hold.getGeneration(),
                                configuration ? ", or revert it with 'lbctl undo'" : ""));
    }
}
