package io.quorumlb.storm.run.record;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.storm.history.ControllerLoad;
import java.util.List;
import org.junit.jupiter.api.Test;

class OverloadBudgetTest {
    private static final long SECOND = 1_000_000;

    private final OverloadBudget budget = new OverloadBudget();

    private void sample(int from, int to, long micros) {
        for (long second = from; second < to; second++) {
            for (String node : List.of("n1", "n2")) {
                budget.add(new ControllerLoad(second * SECOND, (second + 1) * SECOND, node, micros));
            }
        }
    }

    @Test
    void changesPauseOnlyWhileALongOverloadLasts() {
        sample(0, 100, 100_000);
        sample(100, 125, 900_000);
        assertFalse(budget.isExceeded(125 * SECOND));

        sample(125, 135, 900_000);
        assertTrue(budget.isExceeded(135 * SECOND));

        sample(135, 139, 100_000);
        assertFalse(budget.isExceeded(139 * SECOND));
    }
}
