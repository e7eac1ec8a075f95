package io.quorumlb.lbctl.listener;

import io.quorumlb.lbctl.option.CommitWait;
import io.quorumlb.lbctl.option.LabelOptions;
import io.quorumlb.lbctl.option.ListenerMatchOptions;
import io.quorumlb.lbctl.option.ListenerOptions;
import io.quorumlb.lbctl.option.TakeOverOption;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.CreateListenerRequest;
import io.quorumlb.proto.v1.HashFields;
import io.quorumlb.proto.v1.Listener;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates a listener. */
@Command(
        description = "Create a listener.",
        footer = {
            "# Forward TCP port 80 to pool web",
            "lbctl listener create web-http 10.99.0.10:80 --pool web",
            "# Forward UDP port 53 over IPv6",
            "lbctl listener create dns6 [fd00:99::10]:53 --protocol udp --pool dns6",
            "# Forward a port range",
            "lbctl listener create ftp-data 10.99.0.10 --port 50000-50100 --pool ftp"
        })
public final class ListenerCreate implements WriteCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "Listener name, unique in the cluster.")
    private String name = "";

    @Parameters(
            index = "1",
            paramLabel = "VIP[:PORT]",
            description =
                    "Address that clients connect to, for example 10.99.0.10:80 or [fd00:99::10]:80. The port is optional.")
    private String vip = "";

    @Mixin
    private final ListenerMatchOptions match = new ListenerMatchOptions();

    @Option(
            names = "--lb",
            paramLabel = "LB",
            description = "Load balancer that owns the VIP. Default: none (a standalone listener).")
    private String loadBalancer = "";

    @Mixin
    private final ListenerOptions options = new ListenerOptions();

    @Option(names = "--pool", paramLabel = "POOL", required = true, description = "Pool that serves the listener.")
    private String pool = "";

    @Mixin
    private final LabelOptions labels = new LabelOptions();

    @Mixin
    private final CommitWait wait = new CommitWait();

    @Mixin
    private final TakeOverOption takeOver = new TakeOverOption();

    @Override
    public ExitCode run(Session session) {
        session.takeOver(takeOver.addresses());
        wait.check();
        Listener.Builder listener = Listener.newBuilder()
                .setName(name)
                .setPool(pool)
                .setLoadBalancer(loadBalancer)
                .putAllLabels(labels.labels())
                .setHash(HashFields.HASH_FIELDS_FIVE_TUPLE);
        options.applyTo(listener);
        match.applyTo(vip, listener);
        var request = CreateListenerRequest.newBuilder().setListener(listener).build();
        ExitCode done = session.write(
                stub -> stub.createListener(request),
                (response, page) -> page.line("listener %s created with id %d, revision %d"
                        .formatted(name, response.getId(), response.getRevision())));
        if (done == ExitCode.SUCCESS && listener.getMemberPort() != 0) {
            // Without this hint, a failure of only this port would go unnoticed.
            session.report(
                    ("port %2$d is not health-checked: the listener uses the health of pool %1$s. If the port can fail independently,"
                                    + " give it a linked pool: 'lbctl pool create %1$s-%2$d --follow %1$s --port %2$d'")
                            .formatted(pool, listener.getMemberPort()));
        }
        return done;
    }
}
