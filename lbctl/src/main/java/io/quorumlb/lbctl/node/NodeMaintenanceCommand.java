package io.quorumlb.lbctl.node;

import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.GetNodeMaintenanceRequest;
import io.quorumlb.proto.v1.GetNodeMaintenanceResponse;
import io.quorumlb.proto.v1.ListVipsRequest;
import io.quorumlb.proto.v1.SetNodeMaintenanceRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Starts or ends the maintenance of a node. */
@Command(
        description = {
            "Take a node out of service, or return it to service.",
            "Reports each step, and returns when the node can be restarted (on) or is forwarding again (off)."
                    + " Maintenance persists across restarts until 'off'.",
            "Exits with 1 if the request is rejected or does not complete within --timeout (default here: 3m)."
                    + " After a timeout the transition continues; repeat the command to keep waiting."
        },
        footer = {
            "# Move traffic away before a reboot",
            "lbctl node maintenance on n2 --reason 'kernel upgrade'",
            "# Return the node to service",
            "lbctl node maintenance off n2"
        })
public final class NodeMaintenanceCommand implements WriteCommand {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(3);

    /** Allows time for a leader election, and for the other nodes' path checks. */
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(15);

    private static final String ON = "on";
    private static final String OFF = "off";

    @Parameters(arity = "0..*", paramLabel = "on|off NODE", description = "Action and node ID, in either order.")
    private List<String> arguments = new ArrayList<>();

    @Option(
            names = "--reason",
            paramLabel = "TEXT",
            description = "Reason to show to other operators, at most 200 characters.")
    private String reason = "";

    @Option(names = "--force", description = "Proceed even if the other nodes cannot take over.")
    private boolean force;

    @Option(
            names = "--wait",
            negatable = true,
            defaultValue = "true",
            fallbackValue = "true",
            description = "Wait until the node can be restarted or is forwarding again (the default)."
                    + " --no-wait returns once the change is committed.")
    private boolean wait = true;

    @Override
    public ExitCode run(Session session) {
        List<String> actions =
                arguments.stream().filter(NodeMaintenanceCommand::isAction).toList();
        List<String> nodes =
                arguments.stream().filter(argument -> !isAction(argument)).toList();
        if (actions.size() != 1 || nodes.size() != 1) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "expected on or off and one node, for example 'lbctl node maintenance on n2'; %s"
                            .formatted(
                                    arguments.isEmpty()
                                            ? "'lbctl node list' shows the nodes"
                                            : "got '%s'".formatted(String.join(" ", arguments))));
        }
        boolean on = actions.getFirst().equalsIgnoreCase(ON);
        String node = nodes.getFirst().strip();
        if (!on && (force || !reason.isEmpty())) {
            throw new CommandFailure(ExitCode.USAGE, "--reason and --force apply only to 'on'");
        }
        var request = SetNodeMaintenanceRequest.newBuilder()
                .setNode(node)
                .setMaintenance(on)
                .setReason(reason)
                .setForce(force)
                .build();
        var written = session.writeSilently(WRITE_TIMEOUT, stub -> stub.setNodeMaintenance(request));
        if (!wait) {
            String next = on
                    ? "%s is entering maintenance; 'lbctl node maintenance on %s' waits until it can be restarted"
                    : "%s is leaving maintenance; 'lbctl node maintenance off %s' waits until it is forwarding";
            session.print(written, (_, page) -> page.line(next.formatted(node, node)));
            return ExitCode.SUCCESS;
        }
        var query = GetNodeMaintenanceRequest.newBuilder().setNode(node).build();
        MaintenanceProgress progress =
                on ? new MaintenanceEntry(session::report) : new MaintenanceExit(session::report);
        GetNodeMaintenanceResponse last =
                session.waits().pollUntil(DEFAULT_TIMEOUT, stub -> stub.getNodeMaintenance(query), progress::update);
        session.print(last, (response, page) -> page.line(progress.summary(response)));
        if (!on && progress.isDone()) {
            suggestRebalance(session);
        }
        return progress.isDone() ? ExitCode.SUCCESS : ExitCode.FAILURE;
    }

    private static void suggestRebalance(Session session) {
        var request = ListVipsRequest.newBuilder().setPageSize(1).build();
        try {
            int moves = session.query(stub -> stub.listVips(request)).getRebalanceMoves();
            if (moves > 0) {
                session.report("VIPs do not return by themselves: 'lbctl vip rebalance' would move " + moves);
            }
        } catch (CommandFailure _) {
            // The maintenance has ended, so a missing hint must not fail the command.
        }
    }

    private static boolean isAction(String argument) {
        return argument.strip().equalsIgnoreCase(ON) || argument.strip().equalsIgnoreCase(OFF);
    }
}
