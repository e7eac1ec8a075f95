package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The work of validating a manifest is not quadratic in its size. Work is counted in method calls, not in time. */
@Tag("slow")
class ApplyCostTest {
    private static final ClassLoader COUNTING = new CallCounter();

    @ParameterizedTest
    @EnumSource
    void eightTimesTheObjectsCostLessThanTwelveTimesTheWork(LargeManifest shape) throws ReflectiveOperationException {
        IntFunction<?> work = instrumented(shape);
        long small = CallCounter.measure((Runnable) work.apply(125));
        long large = CallCounter.measure((Runnable) work.apply(1000));
        assertTrue(large > 4 * small && large < 12 * small, "%d calls for 125, %d for 1,000".formatted(small, large));
    }

    private static IntFunction<?> instrumented(LargeManifest shape) throws ReflectiveOperationException {
        Class<?> type = COUNTING.loadClass(LargeManifest.class.getName());
        Method lifeCycle = type.getDeclaredMethod("lifeCycle");
        lifeCycle.setAccessible(true);
        Field constant = type.getField(shape.name());
        constant.setAccessible(true);
        return (IntFunction<?>) lifeCycle.invoke(constant.get(null));
    }
}
