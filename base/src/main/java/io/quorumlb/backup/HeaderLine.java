package io.quorumlb.backup;

import java.util.List;

/** A {@code name: value} line in a backup header. */
record HeaderLine(String name, String value) {
    private static final String SEPARATOR = ": ";

    /** Returns the value of the first line of that name. */
    static String value(List<HeaderLine> lines, String name) throws BackupException {
        return lines.stream()
                .filter(line -> line.name().equals(name))
                .findFirst()
                .map(HeaderLine::value)
                .orElseThrow(() -> BackupFile.damaged("the header has no '%s' line".formatted(name)));
    }

    static HeaderLine parse(String line) throws BackupException {
        int end = line.indexOf(SEPARATOR);
        if (end < 1) {
            throw BackupFile.damaged("the header has a line without a name");
        }
        return new HeaderLine(line.substring(0, end), line.substring(end + SEPARATOR.length()));
    }

    @Override
    public String toString() {
        // Keep the value on one line, even if a pool name contains a line break.
        return name + SEPARATOR + value.replaceAll("\\R", " ");
    }
}
