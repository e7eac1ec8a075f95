package io.quorumlb.lbctl.session;

import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.run.TimeBudget;
import io.quorumlb.proto.v1.WaitForGenerationResponse;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits until every node has installed and verified a pool's table. Prints the pending nodes whenever they change. */
final class InstallWait {
    /** The maximum wait of one call, so that progress is printed and failover is possible. */
    private static final Duration SLICE = Duration.ofSeconds(1);

    private final ClusterClient client;
    private final TimeBudget budget;
    private final Console console;

    /** Creates a wait that ends when the budget expires. */
    InstallWait(ClusterClient client, TimeBudget budget, Console console) {
        this.client = client;
        this.budget = budget;
        this.console = console;
    }

    /**
     * Returns the last response: verified, or not verified when the budget expired.
     *
     * @throws CommandFailure if no node responds or a node rejects the request; a preceding write stays committed
     */
    WaitForGenerationResponse await(InstallTarget target) {
        return await(target, () -> false);
    }

    /**
     * Waits like {@link #await(InstallTarget)}, but prints no progress while a guard blocks the change.
     *
     * @param held checks for such a guard and reports it
     */
    WaitForGenerationResponse await(InstallTarget target, BooleanSupplier held) {
        String lastProgress = "";
        while (true) {
            Duration slice = budget.remaining().compareTo(SLICE) < 0 ? budget.remaining() : SLICE;
            TimeBudget turn = new TimeBudget(slice);
            WaitForGenerationResponse response = query(target, slice);
            if (response.getProven() || !budget.remaining().isPositive()) {
                return response;
            }
            String progress = VerificationView.progress(response, target);
            if (!held.getAsBoolean() && !progress.equals(lastProgress)) {
                console.printMessage(progress);
                lastProgress = progress;
            }
            // Avoid a busy loop if the node responds early.
            LockSupport.parkNanos(turn.remaining().toNanos());
        }
    }

    /** Returns the current verification state without waiting. */
    WaitForGenerationResponse peek(InstallTarget target) {
        return query(target, Duration.ZERO);
    }

    private WaitForGenerationResponse query(InstallTarget target, Duration slice) {
        // 0 would select the node's default timeout.
        int millis = (int) Math.max(1, slice.toMillis());
        try {
            return client.poll(stub -> stub.waitForGeneration(target.toRequest(millis)));
        } catch (CommandFailure e) {
            if (e.code() != ExitCode.UNKNOWN) {
                throw e;
            }
            throw new CommandFailure(
                    ExitCode.UNKNOWN,
                    "cannot determine whether %s is installed: %s".formatted(target.describe(), e.message()));
        }
    }
}
