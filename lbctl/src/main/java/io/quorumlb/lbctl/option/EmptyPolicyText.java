package io.quorumlb.lbctl.option;

import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.EmptyPolicy;
import io.quorumlb.proto.v1.Listener;

/**
 * The command-line form of a listener's empty-pool policy.
 *
 * @param policy the action to take
 * @param pool the name of the fallback pool; empty for any other policy
 */
public record EmptyPolicyText(EmptyPolicy policy, String pool) {
    /** Describes the accepted values, for option help. */
    public static final String HELP = "drop: drop and count packets. reject: send a TCP reset or ICMP port unreachable."
            + " fail-open: forward to all enabled members, although none is up. pool=NAME: forward to another pool."
            + " withdraw: drop packets, and withdraw the VIP once this applies to all its listeners.";

    private static final String FALLBACK = "pool=";

    /**
     * Parses a policy.
     *
     * @param option the option name, for the error message
     * @throws CommandFailure if the value is unknown
     */
    public static EmptyPolicyText parse(String text, String option) {
        if (text.startsWith(FALLBACK) && text.length() > FALLBACK.length()) {
            return new EmptyPolicyText(EmptyPolicy.EMPTY_POLICY_FALLBACK_POOL, text.substring(FALLBACK.length()));
        }
        EmptyPolicy policy = switch (text) {
            case "drop" -> EmptyPolicy.EMPTY_POLICY_DROP;
            case "reject" -> EmptyPolicy.EMPTY_POLICY_REJECT;
            case "fail-open" -> EmptyPolicy.EMPTY_POLICY_FAIL_OPEN;
            case "withdraw" -> EmptyPolicy.EMPTY_POLICY_WITHDRAW;
            default ->
                throw new CommandFailure(
                        ExitCode.USAGE,
                        "%s: '%s' is not one of drop, reject, fail-open, pool=NAME, withdraw".formatted(option, text));
        };
        return new EmptyPolicyText(policy, "");
    }

    /** Formats the policy of a listener. */
    public static String format(Listener listener) {
        return switch (listener.getWhenEmpty()) {
            case EMPTY_POLICY_UNSPECIFIED, EMPTY_POLICY_DROP -> "drop";
            case EMPTY_POLICY_REJECT -> "reject";
            case EMPTY_POLICY_FAIL_OPEN -> "fail-open";
            case EMPTY_POLICY_FALLBACK_POOL -> FALLBACK + listener.getFallbackPool();
            case EMPTY_POLICY_WITHDRAW -> "withdraw";
            case UNRECOGNIZED -> Integer.toString(listener.getWhenEmptyValue());
        };
    }
}
