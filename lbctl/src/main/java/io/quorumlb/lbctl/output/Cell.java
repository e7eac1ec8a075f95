package io.quorumlb.lbctl.output;

import io.quorumlb.proto.v1.StatusText;
import io.quorumlb.text.ControlEscapes;

/**
 * A piece of text with a display style.
 *
 * @param text untrusted text; escaped with {@link ControlEscapes}
 * @param tone the style, used if colour is enabled
 */
public record Cell(String text, Tone tone) {
    /** The display style of a cell. */
    public enum Tone {
        PLAIN(""),
        GOOD("32"),
        BAD("31;1"),
        WARNING("33"),
        HEADING("1");

        private final String code;

        Tone(String code) {
            this.code = code;
        }

        /** Returns the SGR parameters; empty for no style. */
        String code() {
            return code;
        }
    }

    /** Escapes control characters. */
    public Cell {
        text = ControlEscapes.of(text);
    }

    /** Returns an unstyled cell. Empty text is shown as a dash. */
    public static Cell of(String text) {
        return new Cell(text.isEmpty() ? "-" : text, Tone.PLAIN);
    }

    /** Returns a state in the style of its severity. */
    public static Cell of(StatusText state) {
        return new Cell(
                state.getText(),
                switch (state.getSeverity()) {
                    case STATUS_SEVERITY_GOOD -> Tone.GOOD;
                    case STATUS_SEVERITY_WARNING -> Tone.WARNING;
                    case STATUS_SEVERITY_ERROR -> Tone.BAD;
                    case STATUS_SEVERITY_NEUTRAL, STATUS_SEVERITY_UNSPECIFIED, UNRECOGNIZED -> Tone.PLAIN;
                });
    }

    /** Returns an unstyled cell with a number. */
    public static Cell of(long number) {
        return of(Long.toString(number));
    }

    /** Returns the same text in another style. */
    public Cell withTone(Tone other) {
        return new Cell(text, other);
    }
}
