package io.quorumlb.consensus.wire;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.PrefixList;
import io.quorumlb.net.PrefixSet;
import io.quorumlb.proto.v1.UpdatePrefixList;
import java.util.List;

/** Converts prefix lists. Decoding throws IllegalArgumentException, naming the field and its value. */
public final class PrefixListCodec {
    private PrefixListCodec() {}

    /** Returns the list as a message. */
    public static io.quorumlb.proto.v1.PrefixList toWire(PrefixList list) {
        return io.quorumlb.proto.v1.PrefixList.newBuilder()
                .setId(list.id())
                .setName(list.name())
                .addAllPrefixes(list.prefixes().texts())
                .putAllLabels(list.meta().labels().values())
                .setRevision(list.meta().revision())
                .build();
    }

    /** Returns the list of a message. */
    public static PrefixList fromWire(io.quorumlb.proto.v1.PrefixList message) {
        return new PrefixList(
                WireField.number("prefix_list.id", message.getId()),
                message.getName(),
                prefixes("prefix_list.prefixes", message.getPrefixesList()),
                ModelCodec.meta("prefix_list", message.getLabelsMap(), message.getRevision()));
    }

    /** Parses the prefixes of a field. */
    public static PrefixSet prefixes(String field, List<String> texts) {
        return WireField.parse(field, texts, PrefixSet::parse);
    }

    static UpdatePrefixList toWire(Command.UpdatePrefixList update) {
        return UpdatePrefixList.newBuilder()
                .setName(update.name())
                .addAllAdd(update.add().texts())
                .addAllRemove(update.remove().texts())
                .build();
    }

    static Command.UpdatePrefixList fromWire(UpdatePrefixList message) {
        return new Command.UpdatePrefixList(
                message.getName(), prefixes("add", message.getAddList()), prefixes("remove", message.getRemoveList()));
    }
}
