package io.quorumlb.consensus.wire;

import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.InvalidFieldException;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.SetWhenEmpty;

/** Converts a listener's policy for an empty pool. Errors are reported as in {@link ModelCodec}. */
public final class EmptyPolicyCodec {
    private EmptyPolicyCodec() {}

    /** The drop policy is left unspecified, because versions that do not know the field drop anyway. */
    static void toWire(EmptyPolicy policy, Listener.Builder message) {
        message.setWhenEmpty(toWireValue(policy)).setFallbackPool(fallback(policy));
    }

    static SetWhenEmpty toWire(String listener, EmptyPolicy policy) {
        return SetWhenEmpty.newBuilder()
                .setListener(listener)
                .setWhenEmpty(toWireValue(policy))
                .setFallbackPool(fallback(policy))
                .build();
    }

    private static String fallback(EmptyPolicy policy) {
        return policy instanceof EmptyPolicy.FallbackPool(String pool) ? pool : "";
    }

    private static io.quorumlb.proto.v1.EmptyPolicy toWireValue(EmptyPolicy policy) {
        return switch (policy) {
            case EmptyPolicy.Drop _ -> io.quorumlb.proto.v1.EmptyPolicy.EMPTY_POLICY_UNSPECIFIED;
            case EmptyPolicy.Reject _ -> io.quorumlb.proto.v1.EmptyPolicy.EMPTY_POLICY_REJECT;
            case EmptyPolicy.FailOpen _ -> io.quorumlb.proto.v1.EmptyPolicy.EMPTY_POLICY_FAIL_OPEN;
            case EmptyPolicy.FallbackPool _ -> io.quorumlb.proto.v1.EmptyPolicy.EMPTY_POLICY_FALLBACK_POOL;
            case EmptyPolicy.Withdraw _ -> io.quorumlb.proto.v1.EmptyPolicy.EMPTY_POLICY_WITHDRAW;
        };
    }

    /**
     * Returns the policy of a message. Unspecified means drop.
     *
     * @param fallbackPool a pool name with EMPTY_POLICY_FALLBACK_POOL, otherwise empty
     */
    public static EmptyPolicy fromWire(io.quorumlb.proto.v1.EmptyPolicy policy, String fallbackPool) {
        boolean isFallback = policy == io.quorumlb.proto.v1.EmptyPolicy.EMPTY_POLICY_FALLBACK_POOL;
        if (isFallback == fallbackPool.isEmpty()) {
            throw new InvalidFieldException(
                    "listener.fallback_pool",
                    isFallback
                            ? "listener.fallback_pool is empty: EMPTY_POLICY_FALLBACK_POOL needs a pool name"
                            : "listener.fallback_pool '%s' must be empty with %s".formatted(fallbackPool, policy));
        }
        return switch (policy) {
            case EMPTY_POLICY_UNSPECIFIED, EMPTY_POLICY_DROP -> new EmptyPolicy.Drop();
            case EMPTY_POLICY_REJECT -> new EmptyPolicy.Reject();
            case EMPTY_POLICY_FAIL_OPEN -> new EmptyPolicy.FailOpen();
            case EMPTY_POLICY_FALLBACK_POOL -> new EmptyPolicy.FallbackPool(fallbackPool);
            case EMPTY_POLICY_WITHDRAW -> new EmptyPolicy.Withdraw();
            case UNRECOGNIZED ->
                throw WireField.unknownEnum("listener.when_empty", policy, "a policy for an empty pool");
        };
    }
}
