package io.quorumlb.lbctl.output;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.proto.v1.GuardHold;
import io.quorumlb.text.ControlEscapes;
import java.util.List;
import java.util.stream.Collectors;

/** Prints a response as proto3 JSON, including default values. */
public record JsonOutput(Console console) implements Output {
    @Override
    public <R extends Message> void print(R response, View<? super R> view, List<GuardHold> holds) {
        console.out().println(json(response, holds));
    }

    /** Returns the JSON of a response that has no field {@code holds}, with that key unless there are none. */
    static String json(Message response, List<GuardHold> holds) {
        String json = json(response);
        return holds.isEmpty()
                ? json
                : "%s,\n  \"holds\": [%s]\n}"
                        .formatted(
                                json.substring(0, json.lastIndexOf('}')).stripTrailing(),
                                holds.stream()
                                        .map(hold -> json(hold).replace("\n", "\n  "))
                                        .collect(Collectors.joining(", ")));
    }

    /** Returns the JSON of a response, which must not contain an Any. */
    static String json(Message response) {
        try {
            return ControlEscapes.ofDocument(JsonFormat.printer()
                    .alwaysPrintFieldsWithNoPresence()
                    .sortingMapKeys()
                    .print(response));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("only Any can fail to print, and no response contains one", e);
        }
    }
}
