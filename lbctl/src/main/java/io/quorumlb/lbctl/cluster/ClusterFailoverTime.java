package io.quorumlb.lbctl.cluster;

import io.quorumlb.lbctl.option.DurationConverter;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.SetFailoverTimeRequest;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Sets the failover time. */
@Command(
        description = "Set the time in which a dead node's addresses move. A node may pause for half of it."
                + " The timers for a hung switch and a lost router follow it.",
        footer = {"# Fail over as fast as possible", "lbctl cluster failover-time 100ms"})
public final class ClusterFailoverTime implements WriteCommand {
    @Parameters(
            paramLabel = "TIME",
            converter = DurationConverter.Failover.class,
            description = "100ms..2s. A new cluster has 600ms.")
    private Duration time = Duration.ZERO;

    @Override
    public ExitCode run(Session session) {
        var request = SetFailoverTimeRequest.newBuilder()
                .setFailoverTimeMillis((int) time.toMillis())
                .build();
        return session.write(
                stub -> stub.setFailoverTime(request),
                (_, page) -> page.line("the failover time is %dms".formatted(time.toMillis())));
    }
}
