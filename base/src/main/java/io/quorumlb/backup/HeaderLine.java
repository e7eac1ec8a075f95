package io.quorumlb.backup;

import java.util.List;

/** A line before the content of a backup. */
record HeaderLine(String name, String value) {
    private static final String BETWEEN = ": ";

    /** Returns the value of the first line of that name. */
    static String value(List<HeaderLine> lines, String name) throws BackupException {
        return lines.stream()
                .filter(line -> line.name().equals(name))
                .findFirst()
                .map(HeaderLine::value)
                .orElseThrow(() -> BackupFile.damaged("its header does not say '%s'".formatted(name)));
    }

    static HeaderLine parse(String line) throws BackupException {
        int end = line.indexOf(BETWEEN);
        if (end < 1) {
            throw BackupFile.damaged("its header has a line without a name");
        }
        return new HeaderLine(line.substring(0, end), line.substring(end + BETWEEN.length()));
    }

    @Override
    public String toString() {
        // One line, whatever somebody has called a pool.
        return name + BETWEEN + value.replaceAll("\\R", " ");
    }
}
