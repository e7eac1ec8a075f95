package io.quorumlb.lbctl.output;

/** Renders a response as human-readable text. */
@FunctionalInterface
public interface View<R> {
    /** Prints the response to the page. */
    void show(R response, Page page);
}
