package io.quorumlb.lbctl.listener;

import io.quorumlb.lbctl.option.CommitWait;
import io.quorumlb.lbctl.option.LabelOptions;
import io.quorumlb.lbctl.option.TakeOverOption;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.CreateLoadBalancerRequest;
import io.quorumlb.proto.v1.LoadBalancer;
import io.quorumlb.proto.v1.LoadBalancerState;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates a load balancer. */
@Command(
        description = "Create a load balancer. It owns one VIP, or one VIP per address family.",
        footer = {"# Create a dual-stack load balancer", "lbctl lb create shop 10.99.0.10 --vip6 fd00:99::10"})
public final class LbCreate implements WriteCommand {
    @Parameters(
            index = "0",
            paramLabel = "NAME",
            description = "Load balancer name: 1..63 characters from A-Z, a-z, 0-9, '.', '_' and '-'.")
    private String name = "";

    @Parameters(
            index = "1",
            paramLabel = "VIP",
            description = "Virtual IP address, for example 10.99.0.10 or fd00:99::10.")
    private String vip = "";

    @Option(names = "--vip6", paramLabel = "VIP", description = "IPv6 VIP, in addition to an IPv4 VIP.")
    private Optional<String> vip6 = Optional.empty();

    @Option(names = "--disabled", description = "Do not announce the VIPs until the load balancer is enabled.")
    private boolean disabled;

    @Option(names = "--description", paramLabel = "TEXT", description = "Description, at most 255 characters.")
    private String description = "";

    @Mixin
    private final OverflowOptions overflow = new OverflowOptions();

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
        LoadBalancer.Builder loadBalancer = LoadBalancer.newBuilder()
                .setName(name)
                .setState(
                        disabled
                                ? LoadBalancerState.LOAD_BALANCER_STATE_DISABLED
                                : LoadBalancerState.LOAD_BALANCER_STATE_ENABLED)
                .setDescription(description)
                .putAllLabels(labels.labels());
        if (vip.contains(":") && vip6.isEmpty()) {
            loadBalancer.setVip6(vip);
        } else {
            loadBalancer.setVip(vip);
        }
        vip6.ifPresent(loadBalancer::setVip6);
        overflow.applyTo(loadBalancer);
        var request = CreateLoadBalancerRequest.newBuilder()
                .setLoadBalancer(loadBalancer)
                .build();
        return session.write(
                stub -> stub.createLoadBalancer(request),
                (response, page) -> page.line("load balancer %s created with id %d, revision %d"
                        .formatted(name, response.getId(), response.getRevision())));
    }
}
