package io.quorumlb.ovs.pipeline.counter;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.ovs.flow.ConntrackZones;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TrackedConnectionsTest {
    @Test
    void usageCoversTheReplyEntriesOfSharedPorts() {
        TrackedConnections counted = TrackedConnections.parse(new ConntrackZones.Range(40_000, 59_999), """
                default limit=0
                zone=40002,limit=200,count=150
                zone=59936,limit=100,count=10
                zone=59937,limit=100,count=20
                """);
        assertEquals(Optional.of(new TrackedConnections.Usage(200, 0.75)), counted.usage());
    }
}
