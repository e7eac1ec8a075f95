package io.quorumlb.simulation;

import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The event log of a run, with time, node and event on each line. It is disabled by default, and a failing seed is run
 * again with it enabled.
 */
final class Transcript {
    private static final int LENGTH_MAX = 220;

    private final Consumer<String> lines;
    private final boolean on;
    private final boolean detailed;

    private Transcript(Consumer<String> lines, boolean on, boolean detailed) {
        this.detailed = detailed;
        this.lines = lines;
        this.on = on;
    }

    static Transcript none() {
        return new Transcript(_ -> {}, false, false);
    }

    static Transcript to(Consumer<String> lines) {
        return new Transcript(lines, true, true);
    }

    /** Returns a transcript without the nodes' input events, probes, gossip and polls. */
    static Transcript brief(Consumer<String> lines) {
        return new Transcript(lines, true, false);
    }

    void add(long nanos, String node, Supplier<String> what) {
        if (on) {
            lines.accept(String.format(Locale.ROOT, "%11.6f %-3s %s", nanos / 1e9, node, what.get()));
        }
    }

    void events(long nanos, SimNode node, List<NodeEvent> events) {
        if (detailed) {
            for (NodeEvent event : events) {
                if (!(event instanceof NodeEvent.Tick)) {
                    add(nanos, node.id.value(), () -> "<- " + shortened(TranscriptFormat.of(event)));
                }
            }
        }
    }

    void effect(long nanos, SimNode node, NodeEffect effect) {
        if (detailed
                || effect instanceof NodeEffect.LogEvent
                || effect instanceof NodeEffect.Propose
                || effect instanceof NodeEffect.ChangeSwitch) {
            add(nanos, node.id.value(), () -> "-> " + shortened(TranscriptFormat.of(effect)));
        }
    }

    private static String shortened(String text) {
        return text.length() > LENGTH_MAX ? text.substring(0, LENGTH_MAX) + "..." : text;
    }
}
