package io.quorumlb.lbctl;

import java.util.ArrayList;
import java.util.List;

/** Splits a partly typed command line like a shell. Removes quotes and backslashes, and expands nothing. */
final class ShellWords {
    private static final char UNQUOTED = 0;

    private ShellWords() {}

    /** Returns the words. The last one is the word under the cursor, which is empty after a space. */
    static List<String> split(String line) {
        List<String> words = new ArrayList<>();
        var word = new StringBuilder();
        boolean inWord = false;
        boolean escaped = false;
        char quote = UNQUOTED;
        for (int i = 0; i < line.length(); i++) {
            char next = line.charAt(i);
            if (escaped) {
                escaped = false;
                if (next != '\n') {
                    word.append(next);
                    inWord = true;
                }
            } else if (next == '\\' && quote != '\'') {
                escaped = true;
            } else if (quote == UNQUOTED && Character.isWhitespace(next)) {
                if (inWord) {
                    words.add(word.toString());
                }
                word.setLength(0);
                inWord = false;
            } else if (quote == UNQUOTED ? next == '\'' || next == '"' : next == quote) {
                quote = quote == UNQUOTED ? next : UNQUOTED;
                inWord = true;
            } else {
                word.append(next);
                inWord = true;
            }
        }
        words.add(word.toString());
        return words;
    }
}
