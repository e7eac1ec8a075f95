package io.quorumlb.node.api.event;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.quorumlb.consensus.machine.state.ClusterChange;
import io.quorumlb.node.state.ChangeJournal;
import io.quorumlb.proto.v1.WatchResponse;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SharedResponsesTest {
    private static ChangeJournal.Entry entry(int index) {
        return new ChangeJournal.Entry(
                index, 1, List.of(new ClusterChange.FeatureLevelChanged(index)), 0, Optional.empty());
    }

    @Test
    void watchersShareTheResponseOfEachEntry() {
        var responses = new SharedResponses();
        WatchResponse first = responses.of(entry(1));
        assertEquals(WatchCodec.toWire(entry(2)), responses.of(entry(2)));
        assertSame(first, responses.of(entry(1)));
    }
}
