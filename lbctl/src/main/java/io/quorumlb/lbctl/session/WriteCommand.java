package io.quorumlb.lbctl.session;

/**
 * A command that changes the cluster. It accepts {@code --dry-run}, which checks its first write, prints the effect and
 * ends the command. It must therefore change nothing before that write, unless {@link Session#isDryRun} is false.
 */
public interface WriteCommand extends SessionCommand {}
