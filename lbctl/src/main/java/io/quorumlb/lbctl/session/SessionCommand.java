package io.quorumlb.lbctl.session;

import io.quorumlb.lbctl.run.ExitCode;

/** An lbctl command. picocli sets its options before it runs. */
@FunctionalInterface
public interface SessionCommand {
    /**
     * Runs the command.
     *
     * @return the exit code of the process
     * @throws io.quorumlb.lbctl.run.CommandFailure if the command fails
     */
    ExitCode run(Session session);
}
