package io.quorumlb.lbctl.vip;

import io.quorumlb.lbctl.option.HostPort;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.MoveVipRequest;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Moves an owned VIP to another node. */
@Command(
        description = "Move a VIP to another node, keeping its connections. Waits until the new owner answers for it.",
        footer = {
            "lbctl vip move 192.0.2.50 n2",
            "# Move it to the node with the fewest VIPs",
            "lbctl vip move 192.0.2.50"
        })
public final class VipMoveCommand implements SessionCommand {
    @Parameters(index = "0", paramLabel = "OWNED-VIP", description = "A VIP from 'lbctl vip list'.")
    private String vip = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "NODE",
            description = "The new owner. Default: the other node with the fewest VIPs.")
    private String node = "";

    @Mixin
    private final MoveOptions options = new MoveOptions();

    @Override
    public ExitCode run(Session session) {
        var request = MoveVipRequest.newBuilder()
                .setAddress(HostPort.address("OWNED-VIP", vip).toString())
                .setNode(node)
                .setDryRun(options.isDryRun())
                .build();
        return options.move(session, stub -> stub.moveVip(request), response -> List.of(response.getMove()));
    }
}
