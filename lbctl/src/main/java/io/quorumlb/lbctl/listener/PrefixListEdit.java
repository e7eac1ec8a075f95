package io.quorumlb.lbctl.listener;

import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.proto.v1.UpdatePrefixListRequest;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Changes some entries of a prefix list, and leaves the others as they are. */
public abstract class PrefixListEdit extends PrefixListCommand {
    @Parameters(index = "0", paramLabel = "PREFIX-LIST", description = "Prefix list name.")
    private String name = "";

    abstract UpdatePrefixListRequest.Builder request(List<String> entries);

    @Override
    public ExitCode run(Session session) {
        List<String> entries = prefixes();
        if (entries.isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE, "no prefix is given: add PREFIX arguments or --file");
        }
        var request = request(entries).setName(name).build();
        return session.write(
                stub -> stub.updatePrefixList(request),
                (response, page) -> page.line(
                        session.checked().summary("prefix list %s updated".formatted(name), response.getRevision())));
    }

    /** Adds entries. */
    @Command(description = "Add prefixes to a list.", footer = "lbctl prefix-list add blocked 203.0.113.7")
    public static final class Add extends PrefixListEdit {
        @Override
        UpdatePrefixListRequest.Builder request(List<String> entries) {
            return UpdatePrefixListRequest.newBuilder().addAllAdd(entries);
        }
    }

    /** Removes entries. */
    @Command(
            description = "Remove prefixes from a list. Each must be one of its entries.",
            footer = "lbctl prefix-list remove blocked 203.0.113.7")
    public static final class Remove extends PrefixListEdit {
        @Override
        UpdatePrefixListRequest.Builder request(List<String> entries) {
            return UpdatePrefixListRequest.newBuilder().addAllRemove(entries);
        }
    }
}
