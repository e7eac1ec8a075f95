package io.quorumlb.lbctl.vip;

import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.RebalanceVipsRequest;
import io.quorumlb.proto.v1.RebalanceVipsResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Spreads the owned VIPs evenly over the nodes. */
@Command(
        description =
                "Spread the VIPs evenly over the nodes, keeping their connections. Makes as few moves as"
                        + " possible. Run it after a node has returned or joined: only VIPs with preferred nodes move back by themselves.",
        footer = {"# Preview the moves, then make them", "lbctl vip rebalance --dry-run", "lbctl vip rebalance"})
public final class VipRebalance implements SessionCommand {
    @Mixin
    private final MoveOptions options = new MoveOptions();

    @Override
    public ExitCode run(Session session) {
        var request =
                RebalanceVipsRequest.newBuilder().setDryRun(options.isDryRun()).build();
        return options.move(session, stub -> stub.rebalanceVips(request), RebalanceVipsResponse::getMovesList);
    }
}
