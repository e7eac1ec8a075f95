package io.quorumlb.storm.check;

import static io.quorumlb.storm.check.Edits.assertValid;
import static io.quorumlb.storm.check.Edits.assertViolates;
import static io.quorumlb.storm.check.Span.SECOND;

import com.google.protobuf.Message;
import io.quorumlb.proto.v1.CompactPoolRequest;
import io.quorumlb.proto.v1.GenerationCause;
import io.quorumlb.proto.v1.LinearizableReadResponse;
import io.quorumlb.proto.v1.ListChangesResponse;
import io.quorumlb.proto.v1.WatchResponse;
import io.quorumlb.storm.history.Event;
import io.quorumlb.storm.history.History;
import io.quorumlb.storm.history.WatchOpened;
import io.quorumlb.storm.history.WatchReceived;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** The scenario commits the indexes 102, 104, 106, 108 and 110. */
class WatchRuleTest {
    private final Scenario scenario = new Scenario()
            .setWeight(10, "be1", 7)
            .generation(20, GenerationCause.GENERATION_CAUSE_HEALTH)
            .generation(30, GenerationCause.GENERATION_CAUSE_HEALTH)
            .generation(40, GenerationCause.GENERATION_CAUSE_HEALTH);

    private static boolean isStreamed(Event event, long index) {
        return event instanceof WatchReceived received && received.response().getIndex() == index;
    }

    private WatchResponse streamed(long index) {
        return ((WatchReceived) scenario.history().events().stream()
                        .filter(event -> isStreamed(event, index))
                        .findFirst()
                        .orElseThrow())
                .response();
    }

    /** Drops one change from all watches. */
    private History missedByAll(long index) {
        return Edits.responses(
                Edits.remove(scenario.history(), event -> isStreamed(event, index)),
                0,
                120,
                ListChangesResponse.Builder.class,
                page -> {
                    if (page.getIndex() == index) {
                        page.clearChanges();
                    }
                });
    }

    @Test
    void watchMayResumeEarlierOrOnALaggingNode() {
        scenario.add(new WatchOpened(50 * SECOND, "streamer", "n3", OptionalLong.of(108)))
                .add(new WatchReceived(
                        51 * SECOND,
                        "streamer",
                        WatchResponse.newBuilder().setIndex(108).setRevision(6).build()))
                .add(new WatchReceived(52 * SECOND, "streamer", streamed(110)));
        assertValid(scenario.history());
    }

    @Test
    void gapInOneWatch() {
        assertViolates(
                Rule.WATCHES, "skipped index 106", Edits.remove(scenario.history(), event -> isStreamed(event, 106)));
    }

    @Test
    void gapInAllWatches() {
        assertViolates(Rule.WATCHES, "generation 4 of pool web follows generation 2", missedByAll(108));
        assertViolates(Rule.WATCHES, "no watch delivered the change of revision 7", missedByAll(104));
    }

    @Test
    void compactionCreatesARevisionWithoutAnEvent() {
        Message compact = CompactPoolRequest.newBuilder()
                .setPool("web")
                .setOptions(Scenario.options(50))
                .build();
        History history = scenario.acknowledge(50, "n1", compact, 8)
                .add(new WatchReceived(
                        51 * SECOND,
                        "streamer",
                        WatchResponse.newBuilder().setIndex(111).setRevision(8).build()))
                .history();
        assertValid(Edits.responses(
                history,
                119,
                120,
                LinearizableReadResponse.Builder.class,
                read -> read.getExportBuilder().setRevision(8)));
    }

    @Test
    void duplicate() {
        assertViolates(
                Rule.WATCHES,
                "index 110 after index 110",
                scenario.add(new WatchReceived(41 * SECOND, "streamer", streamed(110)))
                        .history());
    }

    @Test
    void reordering() {
        History swapped = Edits.map(
                scenario.history(),
                event -> isStreamed(event, 106)
                        ? new WatchReceived(31 * SECOND, "streamer", ((WatchReceived) event).response())
                        : event);
        assertViolates(Rule.WATCHES, "index 106 after index 108", swapped);
    }

    @Test
    void differentContent() {
        History edited = Edits.responses(
                scenario.history(),
                19,
                20,
                ListChangesResponse.Builder.class,
                page -> page.getChangesBuilder(0)
                        .getChangeBuilder()
                        .getEventsBuilder(0)
                        .getGenerationBuilder()
                        .setEligible(1));
        assertViolates(Rule.WATCHES, "different changes for index 106", edited);
    }
}
