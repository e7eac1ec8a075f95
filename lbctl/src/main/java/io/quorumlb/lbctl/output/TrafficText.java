package io.quorumlb.lbctl.output;

import io.quorumlb.proto.v1.NodeTraffic;
import io.quorumlb.proto.v1.TrafficSource;
import io.quorumlb.proto.v1.TrafficStats;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats traffic figures. A figure that is not measured is a dash. */
public final class TrafficText {
    private static final List<String> PREFIXES = List.of("", "k", "M", "G", "T");

    private TrafficText() {}

    /** Returns the number of open connections, in full. */
    public static Cell connections(TrafficStats stats) {
        return Cell.of(stats.hasOpenConnections() ? Integer.toUnsignedString(stats.getOpenConnections()) : "");
    }

    /** Returns the new connections per second. */
    public static Cell newConnections(TrafficStats stats) {
        return Cell.of(stats.hasNewConnectionsPerSecond() ? rate(stats.getNewConnectionsPerSecond()) : "");
    }

    /** Returns the bit rate from clients. */
    public static Cell received(TrafficStats stats) {
        return Cell.of(stats.hasReceivedBitsPerSecond() ? bits(stats.getReceivedBitsPerSecond()) : "");
    }

    /** Returns the bit rate to clients. */
    public static Cell returned(TrafficStats stats) {
        return Cell.of(stats.hasReturnedBitsPerSecond() ? bits(stats.getReturnedBitsPerSecond()) : "");
    }

    /** Returns the bit rate through the nodes, in both directions. */
    public static Cell both(TrafficStats stats) {
        return Cell.of(
                stats.hasReceivedBitsPerSecond()
                        ? bits(stats.getReceivedBitsPerSecond() + stats.getReturnedBitsPerSecond())
                        : "");
    }

    /** Returns the packets per second through the nodes, in both directions. */
    public static Cell packets(TrafficStats stats) {
        return Cell.of(
                stats.hasReceivedPacketsPerSecond()
                        ? rate(stats.getReceivedPacketsPerSecond() + stats.getReturnedPacketsPerSecond())
                        : "");
    }

    /** Returns the measured figures as a phrase. */
    public static String summary(TrafficStats stats) {
        List<String> parts = new ArrayList<>();
        if (stats.hasOpenConnections()) {
            parts.add(connections(stats).text() + (stats.getOpenConnections() == 1 ? " connection" : " connections"));
        }
        if (stats.hasNewConnectionsPerSecond()) {
            parts.add(newConnections(stats).text() + " new/s");
        }
        parts.add("in " + received(stats).text());
        if (stats.hasReturnedBitsPerSecond()) {
            parts.add("out " + returned(stats).text());
        }
        return String.join(", ", parts);
    }

    /** Formats a rate in at most five characters, for example {@code 0.5}, {@code 840} or {@code 12.3k}. */
    public static String rate(double perSecond) {
        return scaled(perSecond, "");
    }

    private static String bits(double perSecond) {
        return scaled(perSecond, " ") + "bit/s";
    }

    private static String scaled(double number, String separator) {
        int power = 0;
        double value = number;
        for (; value >= 999.5 && power < PREFIXES.size() - 1; power++) {
            value /= 1000;
        }
        boolean fraction = power == 0 ? value > 0 && value < 9.95 : value < 99.95;
        return String.format(Locale.ROOT, fraction ? "%.1f" : "%.0f", value) + separator + PREFIXES.get(power);
    }

    /** Adds the notes that qualify the figures on a page: that they are simulated, and which nodes they lack. */
    public static void showNotes(TrafficSource source, Page page) {
        if (source.getSimulated()) {
            showSimulated(page);
        }
        // Each page of a list names the missing nodes again.
        source.getMissingNodesList().stream().distinct().forEach(node -> page.line(missing(node)));
    }

    /** Labels the figures on a page as simulated. */
    public static void showSimulated(Page page) {
        page.line("traffic is simulated");
    }

    /** Returns the warning about a node whose traffic is missing. */
    public static Cell missing(NodeTraffic node) {
        return new Cell("traffic excludes %s: %s".formatted(node.getNode(), node.getError()), Cell.Tone.WARNING);
    }
}
