package io.quorumlb.verify.fuzz;

import io.quorumlb.testing.FuzzCase;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The methods that Jazzer calls. The first byte of an input selects the target's case, which gets the rest. */
public final class JazzerEntry {
    /** Jazzer's hooks cost time and allocate. The corpus is checked against the exact limits afterwards. */
    private static final int TOLERANCE = 8;

    private static final List<FuzzCase<?>> CASES = new ArrayList<>();
    private static long accepted;

    private JazzerEntry() {}

    /** Loads the target whose class name is the argument. */
    public static void fuzzerInitialize(String[] arguments) throws ReflectiveOperationException {
        CASES.addAll(Fuzz.create(Class.forName(arguments[0])).cases());
    }

    public static void fuzzerTestOneInput(byte[] input) throws Exception {
        if (select(CASES, input).fuzz(payload(input), TOLERANCE)) {
            accepted++;
        }
    }

    public static void fuzzerTearDown() {
        System.err.println("accepted inputs: " + accepted);
    }

    static byte[] input(int caseIndex, byte[] payload) {
        byte[] input = new byte[payload.length + 1];
        input[0] = (byte) caseIndex;
        System.arraycopy(payload, 0, input, 1, payload.length);
        return input;
    }

    static FuzzCase<?> select(List<FuzzCase<?>> cases, byte[] input) {
        return cases.get(input.length == 0 ? 0 : Byte.toUnsignedInt(input[0]) % cases.size());
    }

    static byte[] payload(byte[] input) {
        return Arrays.copyOfRange(input, Math.min(1, input.length), input.length);
    }
}
