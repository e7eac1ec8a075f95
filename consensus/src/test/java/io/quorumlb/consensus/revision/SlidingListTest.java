package io.quorumlb.consensus.revision;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class SlidingListTest {
    @Test
    void behavesLikeAnArrayListAndLeavesEarlierVersionsUnchanged() {
        var random = new SplittableRandom(1);
        List<Integer> expected = new ArrayList<>();
        SlidingList<Integer> list = SlidingList.copyOf(expected);
        for (int i = 0; i < 20_000; i++) {
            SlidingList<Integer> earlier = list;
            List<Integer> expectedEarlier = List.copyOf(expected);
            expected.add(i);
            int dropped = switch (random.nextInt(400)) {
                case 0 -> expected.size();
                case 1, 2 -> random.nextInt(expected.size());
                default -> random.nextInt(5) / 4;
            };
            expected.subList(0, dropped).clear();
            list = list.with(i).withoutFirst(dropped);

            assertEquals(expected, list);
            assertEquals(expectedEarlier, earlier);
            list = i % 500 == 0 ? SlidingList.copyOf(expected) : list;
        }
    }
}
