package io.quorumlb.lbctl.run;

import java.util.List;
import java.util.Optional;

/** A full-screen display with a keyboard. */
public interface Screen {
    /** The key that ends a full-screen command. */
    char QUIT = 'q';

    /** A size in characters. */
    record Size(int rows, int columns) {}

    /** Returns the current size. */
    Size size();

    /** Waits a fraction of a second for a key. */
    Optional<Character> awaitKey();

    /** Replaces the contents. The lines must fit, and may contain colours. */
    void draw(List<String> lines);
}
