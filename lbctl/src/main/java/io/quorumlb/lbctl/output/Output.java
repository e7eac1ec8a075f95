package io.quorumlb.lbctl.output;

import com.google.protobuf.Message;

/** Prints responses to standard output. */
public sealed interface Output permits JsonOutput, TextOutput, YamlOutput {
    /**
     * Prints one response.
     *
     * @param view renders the text form; other formats ignore it
     */
    <R extends Message> void print(R response, View<? super R> view);
}
