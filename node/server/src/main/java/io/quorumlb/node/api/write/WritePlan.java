package io.quorumlb.node.api.write;

import com.google.protobuf.Message;
import io.quorumlb.consensus.machine.Command;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A write request translated into a command, based on the responding node's state.
 *
 * @param command the command to commit
 * @param response the response without id and revision; empty if it has no other fields
 * @param basis the revision that the command is valid for; if another write commits first, the request is planned
 *     again. Empty if the command is valid at any revision
 * @param object the changed objects, for the audit record; empty if the request names them
 */
public record WritePlan(Command command, Optional<Message> response, OptionalLong basis, String object) {
    public static WritePlan of(Command command) {
        return new WritePlan(command, Optional.empty(), OptionalLong.empty(), "");
    }

    public static WritePlan of(Command command, Message response) {
        return new WritePlan(command, Optional.of(response), OptionalLong.empty(), "");
    }

    public WritePlan validAt(long revision) {
        return new WritePlan(command, response, OptionalLong.of(revision), object);
    }

    public WritePlan withObjects(String objects) {
        return new WritePlan(command, response, basis, objects);
    }
}
