package io.quorumlb.lbctl.output;

import io.quorumlb.proto.v1.OnFailure;

/** Names, parses and explains the values of {@code --on-failure}. */
public final class OnFailureText {
    /** The values of the option. */
    public static final String VALUES = "reset|drain";

    /** The help of the option. */
    public static final String HELP = "Effect of a failed health check on the member's established TCP connections."
            + " With reset, they are reset, as a database failover needs: at once with source NAT, and in the other modes"
            + " at the client's next packet, so that a client that only waits needs TCP keepalives. With drain, they"
            + " stay until the member's host is unreachable. UDP flows move to another member with both values."
            + " Default: drain; reset for a single primary.";

    private OnFailureText() {}

    /** Returns for example {@code drain}. An unset value is {@code reset}. */
    public static String name(int number) {
        return number == OnFailure.ON_FAILURE_UNSPECIFIED_VALUE ? "reset" : EnumNames.lower(OnFailure.class, number);
    }

    /**
     * Parses the option's value.
     *
     * @throws io.quorumlb.lbctl.run.CommandFailure if the value is unknown
     */
    public static OnFailure parse(String text) {
        return EnumNames.parse(OnFailure.values(), text, "--on-failure");
    }
}
