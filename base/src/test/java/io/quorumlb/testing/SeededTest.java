package io.quorumlb.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.AnnotationBasedArgumentsProvider;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.ParameterDeclarations;

/**
 * A property test that takes a {@code long} seed. {@code make test-long} runs all its seeds, and CI the first
 * fifth of them.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Tag("seeded")
@ParameterizedTest(name = "seed {0}")
@ArgumentsSource(SeededTest.Seeds.class)
public @interface SeededTest {
    /** The number of seeds, which start at 0. */
    int value();

    /** Provides the seeds of the current run. */
    final class Seeds extends AnnotationBasedArgumentsProvider<SeededTest> {
        private static final int QUICK_DIVISOR = 5;

        @Override
        protected Stream<Arguments> provideArguments(
                ParameterDeclarations parameters, ExtensionContext context, SeededTest test) {
            int count = Boolean.getBoolean("tests.allSeeds") ? test.value() : Math.ceilDiv(test.value(), QUICK_DIVISOR);
            return LongStream.range(0, count).mapToObj(Arguments::of);
        }
    }
}
