package io.quorumlb.lbctl.session;

import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.Guard;
import io.quorumlb.proto.v1.GuardHold;
import io.quorumlb.proto.v1.ListGuardHoldsRequest;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Reports the guards that block changes in the pools affected by a write, each at most once per command. */
final class GuardReport {
    /** The timeout per node; a node may wait 2 s for the write's revision. */
    private static final Duration NODE_TIMEOUT = Duration.ofSeconds(5);

    private final Console console;
    private final Set<String> reported = new HashSet<>();
    private boolean commitSuffices;
    private boolean expected;

    GuardReport(Console console) {
        this.console = console;
    }

    /** Lets the command succeed although a guard holds its change, because the user has asked only for the commit. */
    void acceptCommit() {
        commitSuffices = true;
    }

    /** Notes that the command checks the holds after its write. A dry run ends the command before that. */
    void expectCheck() {
        expected = true;
    }

    boolean isCheckExpected() {
        return expected;
    }

    /** Returns the exit code of a write with these holds. */
    ExitCode exitCode(List<GuardHold> holds) {
        return blocksConfiguration(holds) && !commitSuffices ? ExitCode.FAILURE : ExitCode.SUCCESS;
    }

    /**
     * Prints a write's response and the holds in its pools, and returns the exit code.
     *
     * @param response prints the response with the holds
     */
    ExitCode report(ClusterClient client, Collection<String> pools, long revision, Consumer<List<GuardHold>> response) {
        Optional<List<GuardHold>> holds = find(client, pools, revision);
        response.accept(holds.orElse(List.of()));
        print(holds);
        return holds.map(this::exitCode).orElse(commitSuffices ? ExitCode.SUCCESS : ExitCode.UNKNOWN);
    }

    /** Prints the holds not yet reported, and returns all holds. A wait follows, so a failed check fails nothing. */
    List<GuardHold> check(ClusterClient client, Collection<String> pools, long revision) {
        Optional<List<GuardHold>> holds = find(client, pools, revision);
        print(holds);
        return holds.orElse(List.of());
    }

    /** Returns the holds, or empty if no node reports them. */
    private static Optional<List<GuardHold>> find(ClusterClient client, Collection<String> pools, long revision) {
        if (pools.isEmpty()) {
            return Optional.of(List.of());
        }
        var request = ListGuardHoldsRequest.newBuilder()
                .addAllPools(pools)
                .setRevision(revision)
                .build();
        try {
            return Optional.of(client.readEach(NODE_TIMEOUT, stub -> stub.listGuardHolds(request))
                    .getHoldsList());
        } catch (CommandFailure _) {
            return Optional.empty();
        }
    }

    private void print(Optional<List<GuardHold>> holds) {
        if (holds.isEmpty() && reported.add("")) {
            console.printMessage(
                    "committed, but could not check whether a guard blocks the change: see 'lbctl status'");
        }
        holds.orElse(List.of()).stream()
                .filter(hold -> reported.add(hold.getPool() + " " + hold.getGuardValue()))
                .forEach(this::print);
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
