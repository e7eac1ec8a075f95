package io.quorumlb.http;

import java.util.ArrayList;
import java.util.List;

/**
 * The status and headers of a response.
 *
 * @param status 100..599
 * @param lines the header lines in order, without line ends
 */
public record ResponseHead(int status, List<String> lines) {
    /** Copies the lines. */
    public ResponseHead {
        lines = List.copyOf(lines);
    }

    /** Returns all values of a header, without surrounding white space. The name's case is ignored. */
    public List<String> values(String name) {
        List<String> values = new ArrayList<>();
        for (String line : lines) {
            if (line.indexOf(':') == name.length() && line.regionMatches(true, 0, name, 0, name.length())) {
                values.add(line.substring(name.length() + 1).strip());
            }
        }
        return values;
    }

    /** Returns the last value of a header, or the empty string if it is absent. */
    public String value(String name) {
        List<String> values = values(name);
        return values.isEmpty() ? "" : values.getLast();
    }
}
