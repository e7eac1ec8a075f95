package io.quorumlb.lbctl.option;

import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.MonitorType;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options for the query and expected answer of a DNS probe. */
final class DnsProbeOptions {
    @Option(names = "--query", paramLabel = "NAME", description = "Name to query (DNS).")
    private Optional<String> name = Optional.empty();

    @Option(
            names = "--query-type",
            paramLabel = "TYPE",
            description = "Record type to query: A, AAAA, CNAME, MX, NS, PTR, SOA, SRV or TXT (DNS). Default: A.")
    private Optional<String> type = Optional.empty();

    @Option(
            names = "--expect-answer",
            paramLabel = "TEXT",
            description = "Address that an A or AAAA answer must have, or text that another answer must contain (DNS)."
                    + " Default: empty, which accepts any answer.")
    private Optional<String> expect = Optional.empty();

    /**
     * Applies the specified options and leaves the other fields unchanged.
     *
     * @throws CommandFailure if a DNS monitor is left without a name
     */
    void applyTo(HealthMonitor.Builder monitor) {
        name.ifPresent(monitor::setDnsName);
        type.ifPresent(monitor::setDnsType);
        expect.ifPresent(monitor::setDnsExpect);
        if (monitor.getType() == MonitorType.MONITOR_TYPE_DNS
                && monitor.getDnsName().isEmpty()) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--monitor dns needs --query NAME, for example --query www.example.com");
        }
    }
}
