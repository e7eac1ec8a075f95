package io.quorumlb.node.api.request;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.wire.PrefixListCodec;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.proto.v1.CreatePrefixListRequest;
import io.quorumlb.proto.v1.UpdatePrefixListRequest;

/** Converts prefix list requests to commands. An invalid request throws INVALID_ARGUMENT, naming the field. */
public final class PrefixListCommands {
    private PrefixListCommands() {}

    public static Command create(CreatePrefixListRequest request) {
        if (!request.hasPrefixList()) {
            throw ApiErrors.invalid("prefix_list", "prefix_list is not set: the object to create is required");
        }
        var message =
                request.getPrefixList().toBuilder().clearId().clearRevision().build();
        return new Command.CreatePrefixList(Commands.validated("prefix_list", () -> PrefixListCodec.fromWire(message)));
    }

    public static Command update(UpdatePrefixListRequest request) {
        return new Command.UpdatePrefixList(
                Commands.requireName("name", request.getName()),
                Commands.validated("add", () -> PrefixListCodec.prefixes("add", request.getAddList())),
                Commands.validated("remove", () -> PrefixListCodec.prefixes("remove", request.getRemoveList())));
    }
}
