package io.quorumlb.testing;

import com.sun.management.ThreadMXBean;
import java.io.Serial;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * One parser of a {@link FuzzTarget}, with its seeds and its oracle. For any input, the parser must return a value that
 * passes the check or throw a declared exception, within the limits on CPU time and allocation.
 *
 * @param <T> the parser's result
 */
public final class FuzzCase<T> {
    private static final Duration CPU_TIME_MAX = Duration.ofSeconds(2);

    /** The first calls also pay for class loading and method handles, so a limit must be exceeded in every attempt. */
    private static final int ATTEMPTS = 4;

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private final String name;
    private final Callable<List<byte[]>> seeds;
    private final Parser<byte[], T> parser;
    private final Map<Class<? extends Exception>, Check<Exception>> rejections = new LinkedHashMap<>();
    private Check<T> check = _ -> {};
    private UnaryOperator<byte[]> repair = input -> input;
    private ToLongFunction<byte[]> allocationMax = input -> (128 << 10) + 64L * input.length;

    /** The code under test. It must not modify its input or open a socket. */
    @FunctionalInterface
    public interface Parser<I, T> {
        T parse(I input) throws Exception;
    }

    /** Assertions about a result. They do not count towards the limits. */
    @FunctionalInterface
    public interface Check<T> {
        void verify(T value) throws Exception;
    }

    private static final class EmptyResult extends Exception {
        @Serial
        private static final long serialVersionUID = 1L;

        EmptyResult() {
            super("empty result", null, false, false);
        }
    }

    private FuzzCase(String name, Callable<List<byte[]>> seeds, Parser<byte[], T> parser) {
        this.name = name;
        this.seeds = seeds;
        this.parser = parser;
        rejections.put(EmptyResult.class, _ -> {});
    }

    /**
     * Creates the case of a parser of bytes.
     *
     * @param name unique within the target, and valid as a directory name
     * @param seeds inputs that the parser accepts
     */
    public static <T> FuzzCase<T> of(String name, Callable<List<byte[]>> seeds, Parser<byte[], T> parser) {
        return new FuzzCase<>(name, seeds, parser);
    }

    /** Creates the case of a parser of text, which gets the input decoded as UTF-8. */
    public static <T> FuzzCase<T> ofText(String name, Callable<List<String>> seeds, Parser<String, T> parser) {
        return of(
                name,
                () -> utf8(seeds.call().toArray(String[]::new)),
                input -> parser.parse(new String(input, StandardCharsets.UTF_8)));
    }

    /** Encodes seeds. */
    public static List<byte[]> utf8(String... texts) {
        return Stream.of(texts)
                .map(text -> text.getBytes(StandardCharsets.UTF_8))
                .toList();
    }

    /** Unwraps the result of a parser that rejects an input by returning nothing. */
    public static <T> T present(Optional<T> result) throws Exception {
        return result.orElseThrow(EmptyResult::new);
    }

    /** Declares an exception with which the parser rejects an input. It must have a message. */
    public FuzzCase<T> rejecting(Class<? extends Exception> type) {
        return rejecting(type, _ -> {});
    }

    /** Declares an exception, with further assertions about it. */
    public <E extends Exception> FuzzCase<T> rejecting(Class<E> type, Check<E> assertions) {
        rejections.put(type, rejection -> assertions.verify(type.cast(rejection)));
        return this;
    }

    /** Sets the assertions about the result of an accepted input, such as a round trip. */
    public FuzzCase<T> checking(Check<T> assertions) {
        check = assertions;
        return this;
    }

    /** Sets a step that runs on a copy of each input first, to correct its checksums or to encode it. */
    public FuzzCase<T> repairing(UnaryOperator<byte[]> step) {
        repair = step;
        return this;
    }

    /** Replaces the allocation limit, which is 128 KiB plus 64 bytes per input byte by default. */
    public FuzzCase<T> allocating(ToLongFunction<byte[]> bytesMax) {
        allocationMax = bytesMax;
        return this;
    }

    public String name() {
        return name;
    }

    public List<byte[]> seeds() throws Exception {
        return seeds.call();
    }

    /** As {@link #fuzz}, without the limit on CPU time, which would make a test depend on the host. */
    public boolean run(byte[] raw) throws Exception {
        return run(raw, 1, Long.MAX_VALUE);
    }

    /**
     * Parses an input and applies the oracle. Anything that this method throws is a finding.
     *
     * @param tolerance multiplies the limits; above 1 for instrumented code, which is slower and allocates more
     * @return false if the parser rejected the input
     */
    public boolean fuzz(byte[] raw, int tolerance) throws Exception {
        return run(raw, tolerance, tolerance * CPU_TIME_MAX.toNanos());
    }

    private boolean run(byte[] raw, int tolerance, long nanosMax) throws Exception {
        byte[] input = repair.apply(raw.clone());
        long bytesMax = tolerance * allocationMax.applyAsLong(input);
        for (int attempt = 1; ; attempt++) {
            long bytesBefore = THREADS.getCurrentThreadAllocatedBytes();
            long nanosBefore = THREADS.getCurrentThreadCpuTime();
            Callable<Boolean> verdict = parse(input);
            long nanos = THREADS.getCurrentThreadCpuTime() - nanosBefore;
            long bytes = THREADS.getCurrentThreadAllocatedBytes() - bytesBefore;
            boolean accepted = verdict.call();
            if (bytes <= bytesMax && nanos <= nanosMax) {
                return accepted;
            }
            if (attempt == ATTEMPTS) {
                throw new AssertionError(
                        "%s: %d bytes of input took %d bytes of memory (limit %d) and %d ms of CPU time (limit %d)"
                                .formatted(
                                        name, input.length, bytes, bytesMax, nanos / 1_000_000, nanosMax / 1_000_000));
            }
        }
    }

    /** Runs the parser, and returns the checks of its outcome for the caller to run outside the measurement. */
    private Callable<Boolean> parse(byte[] input) {
        try {
            T value = parser.parse(input);
            return () -> {
                check.verify(value);
                return true;
            };
        } catch (Exception e) {
            return () -> {
                verifyRejection(e);
                return false;
            };
        }
    }

    private void verifyRejection(Exception thrown) throws Exception {
        for (var rejection : rejections.entrySet()) {
            if (rejection.getKey().isInstance(thrown) && thrown.getMessage() != null) {
                rejection.getValue().verify(thrown);
                return;
            }
        }
        throw thrown;
    }
}
