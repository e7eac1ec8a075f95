package io.quorumlb.lbctl.listener;

import io.quorumlb.lbctl.option.CommitWait;
import io.quorumlb.lbctl.option.LabelUpdateOptions;
import io.quorumlb.lbctl.option.ListenerOptions;
import io.quorumlb.lbctl.option.TakeOverOption;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.Listener;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Updates a listener in one revision. */
@Command(
        description =
                "Update a listener. Sets the pool, hash fields, affinity, connection rate, source filters, fragments, when-empty policy and labels"
                        + " in one revision. Omitted options keep their current values.",
        footer = {"# Switch a listener to another pool", "lbctl listener set web-http --pool web-green"})
public final class ListenerSet implements WriteCommand {
    @Parameters(paramLabel = "LISTENER", description = "Listener name.")
    private String name = "";

    @Option(names = "--pool", paramLabel = "POOL", description = "Pool that serves the listener.")
    private Optional<String> pool = Optional.empty();

    @Mixin
    private final ListenerOptions options = new ListenerOptions();

    @Option(names = "--no-allow-list", description = "Stop using the allow list.")
    private boolean noAllowList;

    @Option(names = "--no-deny-list", description = "Stop using the deny list.")
    private boolean noDenyList;

    @Mixin
    private final LabelUpdateOptions labels = new LabelUpdateOptions();

    @Mixin
    private final TakeOverOption takeOver = new TakeOverOption();

    @Mixin
    private final CommitWait wait = new CommitWait();

    @Override
    public ExitCode run(Session session) {
        wait.check();
        session.takeOver(takeOver.addresses());
        // Validate the options before sending any request.
        var _ = update(Listener.getDefaultInstance());
        return new ListenerType().update(session, name, this::update);
    }

    private Listener update(Listener before) {
        Listener.Builder listener =
                before.toBuilder().clearLabels().putAllLabels(labels.applyTo(before.getLabelsMap()));
        pool.ifPresent(listener::setPool);
        if (noAllowList) {
            listener.clearAllowList();
        }
        if (noDenyList) {
            listener.clearDenyList();
        }
        options.applyTo(listener);
        return listener.build();
    }
}
