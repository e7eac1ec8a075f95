package io.quorumlb.lbctl.dev;

import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.FailRequest;
import io.quorumlb.proto.v1.Fault;
import io.quorumlb.proto.v1.FaultKind;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Injects a fault into a member, pool, node, link or switch. */
@Command(
        description = {
            "Inject a fault. It lasts until 'lbctl dev heal':",
            "  member POOL/MEMBER, pool POOL   health checks fail",
            "  node NODE                       the host is down",
            "  link NODE                       the node is partitioned from its peers",
            "  switch NODE                     the switch stops responding",
            "NODE is a node ID or 'leader'. To pause a node, use 'lbctl dev freeze'."
        },
        footer = {
            "# Fail a member's health checks",
            "lbctl dev fail web/be1",
            "# Stop the leader",
            "lbctl dev fail node leader"
        })
public final class DevFail implements SessionCommand {
    @Parameters(
            arity = "1..2",
            paramLabel = "[KIND] POOL/MEMBER|POOL|NODE",
            description = "Target of the fault, for example web/be1 or switch n2.")
    private List<String> arguments = List.of();

    @Option(
            names = "--seen-by",
            paramLabel = "NODE,...",
            split = ",",
            description =
                    "Fail only the probes of these nodes (members and pools). A single node cannot change the verdict.")
    private List<String> seenBy = List.of();

    @Override
    public ExitCode run(Session session) {
        Fault fault = FaultText.parse(arguments);
        return fail(session, fault.toBuilder().addAllSeenBy(seenBy).build());
    }

    /** Injects a fault and prints its effect. */
    static ExitCode fail(Session session, Fault fault) {
        var request = FailRequest.newBuilder().setFault(fault).build();
        session.allowLongerRequests(DevCalls.NODE_RESTART);
        return session.write(DevCalls.of(node -> node.fail(request)), (response, page) -> {
            page.line(FaultText.describe(response.getFault()));
            page.line("to clear the fault: lbctl%s dev heal"
                    .formatted(endpointsOption(response.getFault(), response.getEndpointsList())));
        });
    }

    /** Returns the endpoints to suggest, because the failed node may be the user's only endpoint. */
    private static String endpointsOption(Fault fault, List<String> endpoints) {
        return fault.getKind() == FaultKind.FAULT_KIND_NODE && !endpoints.isEmpty()
                ? " --endpoints " + String.join(",", endpoints)
                : "";
    }
}
