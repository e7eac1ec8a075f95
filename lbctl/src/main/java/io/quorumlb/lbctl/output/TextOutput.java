package io.quorumlb.lbctl.output;

import com.google.protobuf.Message;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.proto.v1.GuardHold;
import java.util.List;

/**
 * Prints a response as human-readable text.
 *
 * @param width the level of detail
 */
public record TextOutput(Console console, Page.Width width) implements Output {
    @Override
    public <R extends Message> void print(R response, View<? super R> view, List<GuardHold> holds) {
        Page page = new Page(console, width);
        view.show(response, page);
        console.out().print(page.text());
    }
}
