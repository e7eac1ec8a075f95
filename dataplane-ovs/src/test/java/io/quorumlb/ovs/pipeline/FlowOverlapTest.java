package io.quorumlb.ovs.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.ingress.IngressFlows;
import io.quorumlb.ovs.testbed.DualStackFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** No packet matches two flows of equal priority that have different actions. */
class FlowOverlapTest {
    static final int SEEDS = Integer.getInteger("quorumlb.intents", 300);

    @Test
    void goldenIntentsHaveNoOverlap() {
        assertEquals(List.of(), FlowOverlaps.in(Pipeline.flows(LabIntent.allUp(1))));
        assertEquals(List.of(), FlowOverlaps.in(Pipeline.flows(DualStackFixture.intent())));
    }

    @Test
    void documentedIntentsHaveNoOverlap() {
        PipelineDocumentTest.INTENTS.forEach(
                intent -> assertEquals(List.of(), FlowOverlaps.in(Pipeline.flows(intent))));
    }

    @Test
    void generatedIntentsHaveNoOverlap() {
        for (int seed = 0; seed < SEEDS; seed++) {
            assertEquals(List.of(), FlowOverlaps.in(Pipeline.flows(RandomIntents.of(seed))), "seed " + seed);
        }
    }

    @Test
    void flowAddedAtTheVipPriorityIsReported() {
        List<Flow> flows = new ArrayList<>(Pipeline.flows(LabIntent.allUp(1)));
        Flow vip = flows.stream()
                .filter(flow -> IngressFlows.accepts(flow, LabIntent.VIP))
                .findFirst()
                .orElseThrow();
        var dropsUplink = new Flow(
                new FlowKey(vip.key().table(), vip.key().priority(), Match.of().with(Field.IN_PORT, LabIntent.UPLINK)),
                0,
                List.of());
        flows.add(dropsUplink);

        assertEquals(List.of(vip + "\n  overlaps " + dropsUplink), FlowOverlaps.in(flows));
    }

    @Test
    void highWordOfAnAddressSeparatesFlows() {
        Flow network = flow(0, 1, Match.of().with(new Match.Term(Field.IPV6_DST, 1, 0, -1, 0)), 1);
        Flow inside = flow(0, 1, Match.of().with(Match.Term.wide(Field.IPV6_DST, 1, 5)), 2);
        Flow outside = flow(0, 1, Match.of().with(Match.Term.wide(Field.IPV6_DST, 2, 5)), 2);

        assertEquals(1, FlowOverlaps.in(List.of(network, inside)).size());
        assertEquals(0, FlowOverlaps.in(List.of(network, outside)).size());
    }

    @Test
    void searchAgreesWithTryingEveryPacket() {
        var random = new Random(1);
        for (int round = 0; round < 200; round++) {
            List<Flow> flows = new ArrayList<>();
            for (int i = 0; i < 12; i++) {
                Match match = Match.of();
                for (Field field : List.of(Field.REG0, Field.REG1)) {
                    int mask = random.nextBoolean() ? 7 : random.nextInt(8);
                    match = mask == 0 ? match : match.with(field, random.nextInt(8), mask);
                }
                flows.add(flow(random.nextInt(2), random.nextInt(2), match, random.nextInt(2)));
            }
            int ambiguous = 0;
            for (int i = 0; i < flows.size(); i++) {
                for (Flow other : flows.subList(0, i)) {
                    ambiguous += disagreeOnAPacket(flows.get(i), other) ? 1 : 0;
                }
            }
            assertEquals(ambiguous, FlowOverlaps.in(flows).size(), flows::toString);
        }
    }

    private static boolean disagreeOnAPacket(Flow one, Flow other) {
        boolean common = false;
        for (int packet = 0; packet < 64; packet++) {
            common |= matches(one, packet) && matches(other, packet);
        }
        return common
                && one.key().table() == other.key().table()
                && one.key().priority() == other.key().priority()
                && !one.instructions().equals(other.instructions());
    }

    /** The packet has three bits for each of the two registers. */
    private static boolean matches(Flow flow, int packet) {
        return flow.key().match().terms().stream()
                .allMatch(term -> ((term.field() == Field.REG0 ? packet : packet >> 3) & term.mask()) == term.value());
    }

    private static Flow flow(int table, int priority, Match match, int output) {
        return new Flow(
                new FlowKey(table, priority, match),
                0,
                List.of(Instruction.ApplyActions.of(new Action.Output(output))));
    }
}
