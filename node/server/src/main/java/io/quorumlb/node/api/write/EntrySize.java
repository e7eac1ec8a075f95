package io.quorumlb.node.api.write;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.wire.EntryCodec;
import java.util.Optional;

/** Checks that a command fits into one entry of the Raft log. */
public final class EntrySize {
    private EntrySize() {}

    /**
     * Returns the rejection of a command that is too large.
     *
     * @param field the request field that the rejection names
     */
    public static Optional<Outcome.Rejected> check(Command command, String field) {
        int bytes = of(command);
        return bytes <= EntryCodec.ENTRY_BYTES_MAX
                ? Optional.empty()
                : Optional.of(new Outcome.Rejected(
                        Outcome.Cause.LIMIT,
                        field,
                        "the change has %d bytes, the limit is %d: split it into several writes"
                                .formatted(bytes, EntryCodec.ENTRY_BYTES_MAX)));
    }

    static int of(Command command) {
        return EntryCodec.toWire(command).getSerializedSize();
    }
}
