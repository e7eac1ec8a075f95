package io.quorumlb.lbctl.option;

import io.quorumlb.lbctl.output.PoolTimeouts;
import io.quorumlb.proto.v1.Pool;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options of a single-primary pool. Omitted options leave their fields unchanged. */
public final class PrimaryOptions {
    @Option(
            names = "--single-primary",
            negatable = true,
            description = "Send all traffic to one member, and reset its connections before another is admitted. Such a"
                    + " pool stops without a quorum. Needs source NAT. Default: off.")
    private Optional<Boolean> singlePrimary = Optional.empty();

    @Option(
            names = "--healthy-standbys",
            negatable = true,
            description = "With --single-primary: the standbys pass their health check too, so a second healthy member"
                    + " raises no alert. Default: off.")
    private Optional<Boolean> healthyStandbys = Optional.empty();

    @Option(
            names = "--lease",
            paramLabel = "DURATION",
            converter = DurationConverter.Lease.class,
            description =
                    "With --single-primary: the time for which a node forwards without contact with a quorum, 2s..30s."
                            + " While a node is down, a failover waits for it. Default: 3s.")
    private Optional<Duration> lease = Optional.empty();

    /** Returns true if the options ask for a single-primary pool. */
    public boolean singlePrimary() {
        return singlePrimary.orElse(false);
    }

    /** Applies the options to a pool. */
    public void applyTo(Pool.Builder pool) {
        singlePrimary.ifPresent(on -> pool.setSinglePrimary(on).setHealthyStandbys(on && pool.getHealthyStandbys()));
        healthyStandbys.ifPresent(pool::setHealthyStandbys);
        lease.ifPresent(time -> pool.setLeaseMillis(TimeoutOptions.millis(time, PoolTimeouts.LEASE_DEFAULT_MILLIS)));
    }
}
