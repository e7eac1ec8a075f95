package io.quorumlb.lbctl.run;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Breaks text into lines that fit a terminal. A quoted command stays on one line, so that it can be copied. */
public final class LineWrap {
    private static final String INDENT = "  ";
    private static final Pattern STYLE = Pattern.compile("\u001b\\[[0-9;]*m");

    /** A command in quotes, a command that ends the line, or a word. */
    private static final Pattern UNIT = Pattern.compile("'lb(?:ctl|node) [^']*'\\S*|(?<=: )lb(?:ctl|node) .*|\\S+");

    /** Aligned columns, or a command to copy. */
    private static final Pattern PREFORMATTED = Pattern.compile("\\S {2}|^ *(?:sudo |lbctl |lbnode |export )");

    private LineWrap() {}

    /** Wraps one line of prose. Its continuations are indented, and a longer word gets a line of its own. */
    public static List<String> prose(String line, int columns) {
        if (width(line) <= columns || PREFORMATTED.matcher(line).find()) {
            return List.of(line);
        }
        String margin = " ".repeat(line.length() - line.stripLeading().length());
        return fill(UNIT.matcher(line).results().map(unit -> unit.group()).toList(), margin, margin + INDENT, columns);
    }

    /** Joins parts with spaces, and starts a new line before each part that would not fit. */
    public static List<String> fill(List<String> parts, String firstMargin, String margin, int columns) {
        List<String> lines = new ArrayList<>();
        var line = new StringBuilder(firstMargin);
        boolean empty = true;
        for (String part : parts) {
            if (!empty && width(line.toString()) + 1 + width(part) > columns) {
                lines.add(line.toString());
                line = new StringBuilder(margin);
            } else if (!empty) {
                line.append(' ');
            }
            line.append(part);
            empty = false;
        }
        lines.add(line.toString());
        return lines;
    }

    /** Returns the number of visible characters. */
    private static int width(String text) {
        return text.indexOf('\u001b') < 0
                ? text.length()
                : STYLE.matcher(text).replaceAll("").length();
    }
}
