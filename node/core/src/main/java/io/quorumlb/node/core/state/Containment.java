package io.quorumlb.node.core.state;

import io.quorumlb.node.core.report.state.Defect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import java.util.Locale;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Keeps an exception in one part of a step from stopping the controller. All nodes compute from the same committed
 * state, so an exception that stopped one would stop them all, and again after each restart.
 *
 * <p>The failed part is rolled back: it changes no state and emits no effect. The step records a {@link Defect} and
 * continues.
 */
public final class Containment {
    private Containment() {}

    /** Runs a periodic task of the node, unless it has just failed. */
    public static void task(StepContext step, String task, Consumer<StepContext> work) {
        if (!step.defects().backsOff(task, step.now)) {
            boolean _ = run(step, Defect.Scope.NODE, 0, task, () -> work.accept(step));
        }
    }

    /** Runs work that is offered only once, such as handling an event. Returns false if it failed. */
    public static boolean once(StepContext step, String task, Runnable work) {
        return run(step, Defect.Scope.NODE, 0, task, work);
    }

    /** Runs one pool's share of a task, so that the task continues with the other pools. */
    public static void pool(StepContext step, int poolId, String task, Runnable work) {
        boolean _ = run(step, Defect.Scope.POOL, poolId, task, work);
    }

    /** Logs a new defect and has the node report it at once. */
    public static void logDefect(StepContext step, Defect defect) {
        step.logEvent(
                Severity.WARNING,
                "defect-contained",
                "internal error contained scope=%s id=%d task=\"%s\" error=\"%s\"",
                defect.scope().name().toLowerCase(Locale.ROOT),
                defect.id(),
                defect.task(),
                defect.error());
        step.markDirty();
    }

    /** Records an exception that the shell caught while it performed an effect. */
    public static void effectFailed(StepContext step, String effect, String error) {
        var defect = new Defect(Defect.Scope.NODE, 0, effect, error, new TreeSet<>());
        if (!step.defects().contains(defect)) {
            logDefect(step, defect);
        }
        step.setDefects(step.defects().with(defect, step.now));
    }

    private static boolean run(StepContext step, Defect.Scope scope, int id, String task, Runnable work) {
        StepContext.Checkpoint before = step.checkpoint();
        try {
            work.run();
            return true;
        } catch (RuntimeException e) {
            step.rollBack(before);
            Defect defect = Defect.of(scope, id, task, e);
            if (!step.defects().contains(defect)) {
                logDefect(step, defect);
            }
            step.setDefects(step.defects().with(defect, step.now));
            return false;
        }
    }
}
