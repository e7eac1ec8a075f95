package io.quorumlb.lbctl.listener;

import io.quorumlb.lbctl.option.LabelUpdateOptions;
import io.quorumlb.lbctl.option.TakeOverOption;
import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.LoadBalancer;
import io.quorumlb.proto.v1.LoadBalancerState;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Updates a load balancer in one revision. */
@Command(
        description =
                "Update a load balancer. Sets the state, description and labels in one revision. Omitted options keep their current values.",
        footer = {"# Withdraw the VIPs", "lbctl lb set shop --state disabled"})
public final class LbSet implements WriteCommand {
    @Parameters(paramLabel = "LB", description = "Load balancer name.")
    private String name = "";

    @Option(
            names = "--state",
            paramLabel = "enabled|disabled",
            description =
                    "Administrative state. The VIPs of a disabled load balancer are withdrawn, but packets that still arrive are forwarded.")
    private Optional<String> state = Optional.empty();

    @Option(names = "--description", paramLabel = "TEXT", description = "Description, at most 255 characters.")
    private Optional<String> description = Optional.empty();

    @Mixin
    private final OverflowOptions overflow = new OverflowOptions();

    @Mixin
    private final LabelUpdateOptions labels = new LabelUpdateOptions();

    @Mixin
    private final TakeOverOption takeOver = new TakeOverOption();

    @Override
    public ExitCode run(Session session) {
        session.takeOver(takeOver.addresses());
        // Validate the options before sending any request.
        var _ = update(LoadBalancer.getDefaultInstance());
        return new LoadBalancerType().update(session, name, this::update);
    }

    private LoadBalancer update(LoadBalancer before) {
        LoadBalancer.Builder loadBalancer =
                before.toBuilder().clearLabels().putAllLabels(labels.applyTo(before.getLabelsMap()));
        state.map(value -> EnumNames.parse(LoadBalancerState.values(), value, "--state"))
                .ifPresent(loadBalancer::setState);
        description.ifPresent(loadBalancer::setDescription);
        overflow.applyTo(loadBalancer);
        return loadBalancer.build();
    }
}
