package io.quorumlb.lbctl.listener;

import io.quorumlb.lbctl.option.CommitWait;
import io.quorumlb.lbctl.option.EmptyPolicyText;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.SetListenerWhenEmptyRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Sets a listener's empty-pool policy. */
@Command(
        description =
                "Set a listener's action for an empty pool. The policy applies while the pool has no eligible members.",
        footer = {
            "# Use a fallback pool",
            "lbctl listener when-empty web-http pool=sorry",
            "# Reject new connections",
            "lbctl listener when-empty web-http reject"
        })
public final class ListenerWhenEmpty implements WriteCommand {
    @Parameters(index = "0", paramLabel = "LISTENER", description = "Listener name.")
    private String name = "";

    @Parameters(
            index = "1",
            paramLabel = "drop|reject|fail-open|withdraw|pool=NAME",
            description = EmptyPolicyText.HELP)
    private String policy = "";

    @Mixin
    private final CommitWait wait = new CommitWait();

    @Override
    public ExitCode run(Session session) {
        wait.check();
        EmptyPolicyText parsed = EmptyPolicyText.parse(policy, "POLICY");
        var request = SetListenerWhenEmptyRequest.newBuilder()
                .setListener(name)
                .setWhenEmpty(parsed.policy())
                .setFallbackPool(parsed.pool())
                .build();
        return session.write(
                stub -> stub.setListenerWhenEmpty(request),
                (response, page) -> page.line(session.checked()
                        .summary("listener %s when empty: %s".formatted(name, policy), response.getRevision())));
    }
}
