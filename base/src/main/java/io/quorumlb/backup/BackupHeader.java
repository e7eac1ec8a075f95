package io.quorumlb.backup;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The plain-text header of a backup.
 *
 * @param cluster cluster ID, one line
 * @param node the node that served the backup, one line
 * @param time the time of the request
 * @param entry the last Raft log entry that the state contains
 * @param revision configuration revision
 * @param featureLevel the feature level that a version must support to read the state
 * @param leftOut the omitted secrets, one line each; they must be set again after a restore
 */
public record BackupHeader(
        String cluster, String node, Instant time, long entry, long revision, int featureLevel, List<String> leftOut) {
    private static final String CLUSTER = "cluster";
    private static final String NODE = "node";
    private static final String TIME = "time";
    private static final String ENTRY = "entry";
    private static final String REVISION = "revision";
    private static final String FEATURE_LEVEL = "feature-level";
    private static final String LEFT_OUT = "left-out";

    public BackupHeader {
        leftOut = List.copyOf(leftOut);
    }

    List<HeaderLine> lines() {
        List<HeaderLine> lines = new ArrayList<>(List.of(
                new HeaderLine(CLUSTER, cluster),
                new HeaderLine(NODE, node),
                new HeaderLine(TIME, time.toString()),
                new HeaderLine(ENTRY, Long.toString(entry)),
                new HeaderLine(REVISION, Long.toString(revision)),
                new HeaderLine(FEATURE_LEVEL, Integer.toString(featureLevel))));
        leftOut.forEach(secret -> lines.add(new HeaderLine(LEFT_OUT, secret)));
        return lines;
    }

    static BackupHeader of(List<HeaderLine> lines) throws BackupException {
        try {
            return new BackupHeader(
                    HeaderLine.value(lines, CLUSTER),
                    HeaderLine.value(lines, NODE),
                    Instant.parse(HeaderLine.value(lines, TIME)),
                    Long.parseLong(HeaderLine.value(lines, ENTRY)),
                    Long.parseLong(HeaderLine.value(lines, REVISION)),
                    Integer.parseInt(HeaderLine.value(lines, FEATURE_LEVEL)),
                    lines.stream()
                            .filter(line -> line.name().equals(LEFT_OUT))
                            .map(HeaderLine::value)
                            .toList());
        } catch (NumberFormatException | DateTimeException _) {
            throw BackupFile.damaged("the header has an invalid number or time");
        }
    }
}
