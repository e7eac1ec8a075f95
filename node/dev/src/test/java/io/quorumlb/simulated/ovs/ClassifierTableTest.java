package io.quorumlb.simulated.ovs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.Match;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ClassifierTableTest {
    private final Random random = new Random(1);

    private Match with(Match match, Field field) {
        long mask = 0x70 | random.nextInt(4) << 2;
        return random.nextInt(20) == 0 ? match : match.with(field, random.nextInt(128) & mask, mask);
    }

    @Test
    void indexFindsTheFirstOfOverlappingFlows() {
        List<Flow> flows = IntStream.range(0, 200)
                .mapToObj(index -> new Flow(
                        new FlowKey(1, 200 - index, with(with(Match.of(), Field.REG0), Field.REG1)), index, List.of()))
                .toList();
        var table = new ClassifierTable();
        flows.forEach(table::add);

        for (int lookup = 0; lookup < 1000; lookup++) {
            long[] packet = new long[FieldIndex.WORDS];
            packet[FieldIndex.of(Field.REG0)] = random.nextInt(128);
            packet[FieldIndex.of(Field.REG1)] = random.nextInt(128);
            assertEquals(
                    flows.stream()
                            .filter(flow -> new Classifier.CompiledFlow(flow).matches(packet))
                            .findFirst(),
                    table.find(packet));
        }
    }
}
