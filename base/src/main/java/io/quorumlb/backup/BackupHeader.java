package io.quorumlb.backup;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * What a backup says of itself before its content: lines that any program shows.
 *
 * @param cluster id of the cluster, one line
 * @param node that was asked, one line
 * @param time when it was asked
 * @param entry last entry of the log that the state contains
 * @param revision of the configuration
 * @param featureLevel what a version must know to read the state
 * @param leftOut secrets that are not in it, one line each: what has to be set again after a restore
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

    /** Copies the list. */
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
            throw BackupFile.damaged("its header has a number or a time that is none");
        }
    }
}
