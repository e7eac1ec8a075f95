package io.quorumlb.lbctl.output;

import io.quorumlb.lbctl.run.Console;
import java.util.List;

/** Applies ANSI colours if they are enabled. */
public final class Palette {
    private static final String RESET = "\u001b[0m";
    // Background colours of the 256-colour cube on which black text is legible.
    private static final List<Integer> BACKGROUNDS =
            List.of(117, 215, 120, 219, 229, 147, 210, 87, 156, 223, 183, 222, 159, 203, 191, 250);

    private final Console.Colour colour;

    /** Creates a palette that writes escape sequences only if colour is on. */
    public Palette(Console.Colour colour) {
        this.colour = colour;
    }

    /** Returns the cell's text in the colour of its tone. */
    String paint(Cell cell) {
        return sgr(cell.tone().code(), cell.text());
    }

    /**
     * Returns the text on a coloured background.
     *
     * @param index any non-negative number; the colours repeat
     */
    String paint(int index, String text) {
        return sgr("30;48;5;" + BACKGROUNDS.get(index % BACKGROUNDS.size()), text);
    }

    private String sgr(String code, String text) {
        boolean plain = colour == Console.Colour.OFF || code.isEmpty();
        return plain ? text : "\u001b[" + code + "m" + text + RESET;
    }
}
