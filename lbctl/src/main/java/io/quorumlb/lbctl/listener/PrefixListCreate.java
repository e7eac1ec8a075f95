package io.quorumlb.lbctl.listener;

import io.quorumlb.lbctl.option.LabelOptions;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.proto.v1.CreatePrefixListRequest;
import io.quorumlb.proto.v1.PrefixList;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Creates a prefix list. */
@Command(
        description = "Create a prefix list. Listeners use it with --allow-list or --deny-list.",
        footer = {"lbctl prefix-list create office 192.0.2.0/24 2001:db8::/32"})
public final class PrefixListCreate extends PrefixListCommand {
    @Parameters(
            index = "0",
            paramLabel = "NAME",
            description = "Prefix list name: 1..63 characters from A-Z, a-z, 0-9, '.', '_' and '-'.")
    private String name = "";

    @Mixin
    private final LabelOptions labels = new LabelOptions();

    @Override
    public ExitCode run(Session session) {
        var request = CreatePrefixListRequest.newBuilder()
                .setPrefixList(PrefixList.newBuilder()
                        .setName(name)
                        .addAllPrefixes(prefixes())
                        .putAllLabels(labels.labels()))
                .build();
        return session.write(
                stub -> stub.createPrefixList(request),
                (response, page) -> page.line("prefix list %s created with id %d, revision %d"
                        .formatted(name, response.getId(), response.getRevision())));
    }
}
