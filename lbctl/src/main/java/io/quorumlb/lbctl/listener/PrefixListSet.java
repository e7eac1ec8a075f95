package io.quorumlb.lbctl.listener;

import io.quorumlb.lbctl.option.LabelUpdateOptions;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.proto.v1.PrefixList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Replaces the prefixes or changes the labels of a prefix list. */
@Command(
        description = "Update a prefix list. Replaces all prefixes, if any are given, and sets labels in one revision.",
        footer = {"lbctl prefix-list set office 192.0.2.0/24 198.51.100.0/24"})
public final class PrefixListSet extends PrefixListCommand {
    @Parameters(index = "0", paramLabel = "PREFIX-LIST", description = "Prefix list name.")
    private String name = "";

    @Option(names = "--clear", description = "Remove all present prefixes, even if no others are given.")
    private boolean clear;

    @Mixin
    private final LabelUpdateOptions labels = new LabelUpdateOptions();

    @Override
    public ExitCode run(Session session) {
        List<String> desired = prefixes();
        return new PrefixListType().update(session, name, before -> {
            PrefixList.Builder list =
                    before.toBuilder().clearLabels().putAllLabels(labels.applyTo(before.getLabelsMap()));
            if (clear || !desired.isEmpty()) {
                list.clearPrefixes().addAllPrefixes(desired);
            }
            return list.build();
        });
    }
}
