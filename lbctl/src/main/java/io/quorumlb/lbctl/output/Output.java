package io.quorumlb.lbctl.output;

import com.google.protobuf.Message;
import io.quorumlb.proto.v1.GuardHold;
import java.util.List;

/** Prints responses to standard output. */
public sealed interface Output permits JsonOutput, TextOutput, YamlOutput {
    /**
     * Prints one response.
     *
     * @param view renders the text form; other formats ignore it
     */
    default <R extends Message> void print(R response, View<? super R> view) {
        print(response, view, List.of());
    }

    /**
     * Prints the response of a write or a preview.
     *
     * @param holds JSON and YAML add them as the key {@code holds}, unless there are none
     */
    <R extends Message> void print(R response, View<? super R> view, List<GuardHold> holds);
}
