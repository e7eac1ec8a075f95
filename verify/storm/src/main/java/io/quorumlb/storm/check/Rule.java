package io.quorumlb.storm.check;

import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/** The rules of the checker. docs/internals/storm-checker.md states each one. */
public enum Rule {
    WRITES(WriteRule::check),
    RETRIES(RetryRule::check),
    READS(ReadRule::check),
    WATCHES(WatchRule::check),
    WEBHOOKS(WebhookRule::check),
    DNS(DnsRule::check),
    DIGESTS(DigestRule::check),
    CONNECTIONS(ConnectionRule::check),
    OUTAGES(OutageRule::check),
    PRIMARY(PrimaryRule::check),
    AFFINITY(AffinityRule::check),
    STATUS(StatusRule::check),
    CONVERGENCE(ConvergenceRule::check);

    @SuppressWarnings("ImmutableEnumChecker") // refers to a static method
    private final Function<Run, List<Finding>> check;

    Rule(Function<Run, List<Finding>> check) {
        this.check = check;
    }

    List<Finding> check(Run run) {
        return check.apply(run);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
