package io.quorumlb.simulation;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.wire.GossipParts;
import io.quorumlb.proto.v1.Caller;
import java.time.Duration;
import java.util.Collections;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/** Counts the gossip messages, their protobuf bytes and the probes that the nodes send in a period. */
final class LoadMeasurement {
    private static final Duration PERIOD = Duration.ofSeconds(4);

    /**
     * The load of a cluster, per second.
     *
     * @param busiestBytes the bytes of the node that sends most
     * @param probes the health probes of all nodes to all members
     * @param peerProbes the probes of silent nodes' datapaths
     */
    record Load(long messages, long bytes, long busiestBytes, long probes, long peerProbes) {
        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "%d messages/s, %.1f kB/s, busiest node %.1f kB/s, %d member probes/s, %d peer probes/s",
                    messages,
                    bytes / 1e3,
                    busiestBytes / 1e3,
                    probes,
                    peerProbes);
        }
    }

    private final World world;
    private final SortedMap<NodeId, Long> bytes = new TreeMap<>();
    private boolean counting;
    private long messages;
    private long probes;
    private long peerProbes;

    LoadMeasurement(World world) {
        this.world = world;
    }

    /** Runs the world for four seconds and returns its load. */
    Load measure() {
        bytes.clear();
        messages = 0;
        probes = 0;
        peerProbes = 0;
        counting = true;
        world.run(PERIOD);
        counting = false;
        long seconds = PERIOD.toSeconds();
        return new Load(
                messages / seconds,
                bytes.values().stream().mapToLong(Long::longValue).sum() / seconds,
                Collections.max(bytes.values()) / seconds,
                probes / seconds,
                peerProbes / seconds);
    }

    void count(SimNode node, NodeEffect effect) {
        if (!counting) {
            return;
        }
        if (effect instanceof NodeEffect.Gossip(var _, var message)) {
            var caller = Caller.newBuilder().setNode(node.id.value()).build();
            for (GossipParts.Part part : GossipParts.of(message)) {
                messages++;
                bytes.merge(node.id, (long) part.toWire(caller, Duration.ZERO).getSerializedSize(), Long::sum);
            }
        } else if (effect instanceof NodeEffect.Probe) {
            probes++;
        } else if (effect instanceof NodeEffect.ProbePeerPath) {
            peerProbes++;
        }
    }
}
