package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;

/** Assertions for calls that must fail. */
final class CallAssertions {
    private CallAssertions() {}

    /** Returns how the call was refused: it must be with this code. */
    static StatusRuntimeException refused(Code code, Runnable call) {
        StatusRuntimeException refused = assertThrows(StatusRuntimeException.class, call::run);
        assertEquals(code, refused.getStatus().getCode(), refused::getMessage);
        return refused;
    }

    /** Asserts that the call is refused with this code, and that the caller is told these words. */
    static void refused(Code code, String words, Runnable call) {
        String message = String.valueOf(refused(code, call).getStatus().getDescription());
        assertTrue(message.contains(words), message);
    }
}
