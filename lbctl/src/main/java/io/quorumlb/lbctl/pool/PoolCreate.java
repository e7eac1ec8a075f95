package io.quorumlb.lbctl.pool;

import io.quorumlb.lbctl.option.CountConverter;
import io.quorumlb.lbctl.option.InstallWaitOption;
import io.quorumlb.lbctl.option.LabelOptions;
import io.quorumlb.lbctl.option.WaitLevel;
import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.output.ForwardingText;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.CreatePoolRequest;
import io.quorumlb.proto.v1.CreatePoolResponse;
import io.quorumlb.proto.v1.HashAlgorithm;
import io.quorumlb.proto.v1.Pool;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates a pool. */
@Command(
        description = "Create a pool.",
        footer = {
            "# Create a pool with an HTTP health check",
            "lbctl pool create web --path /health",
            "# Create a pool with a TCP health check every 2 seconds",
            "lbctl pool create db --monitor tcp --interval 2s",
            "# Create a pool whose members need no route through the nodes",
            "lbctl pool create api --forwarding source-nat",
            "# Serve port 8443 of the same members, with its own health check",
            "lbctl pool create web-tls --follow web --port 8443 --monitor tls"
        })
public final class PoolCreate implements WriteCommand {
    @Parameters(paramLabel = "NAME", description = "Pool name: 1..63 characters from A-Z, a-z, 0-9, '.', '_' and '-'.")
    private String name = "";

    @Option(
            names = "--algorithm",
            paramLabel = "1|2",
            description = "Slot table algorithm version, 1 or 2. Default: 2.")
    private String algorithm = "2";

    @Option(
            names = "--slots",
            paramLabel = "M",
            converter = CountConverter.class,
            description = "Number of slots, a power of two in 256..65536. Default: 1024.")
    private int slots = 1024;

    @Mixin
    private final PoolOptions options = new PoolOptions();

    @Mixin
    private final LabelOptions labels = new LabelOptions();

    @Mixin
    private final InstallWaitOption wait = new InstallWaitOption();

    @Override
    public ExitCode run(Session session) {
        Pool.Builder pool = Pool.newBuilder()
                .setName(name)
                .setAlgorithm(EnumNames.parse(
                        HashAlgorithm.values(), algorithm.startsWith("v") ? algorithm : "v" + algorithm, "--algorithm"))
                .setSlots(slots)
                .putAllLabels(labels.labels());
        options.applyTo(pool);
        var request = CreatePoolRequest.newBuilder().setPool(pool).build();
        ExitCode written = session.checked()
                .writeAndWait(
                        wait.level(WaitLevel.COMMITTED),
                        stub -> stub.createPool(request),
                        name,
                        CreatePoolResponse::getRevision,
                        "pool " + name + " created",
                        (response, page) -> page.line("pool %s created with id %d, revision %d"
                                .formatted(name, response.getId(), response.getRevision())));
        if (ForwardingText.returnsDirectly(pool.getForwarding())) {
            session.report(ForwardingText.setupHint(name));
        }
        return written;
    }
}
