package io.quorumlb.lbctl.output;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.text.ControlEscapes;

/** Prints a response as proto3 JSON, including default values. */
public record JsonOutput(Console console) implements Output {
    @Override
    public <R extends Message> void print(R response, View<? super R> view) {
        console.out().println(json(response));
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
