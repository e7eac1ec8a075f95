package io.quorumlb.lbctl.segment;

import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.Gateway;
import io.quorumlb.proto.v1.Segment;
import java.util.Optional;

/** Parses the address options that {@code segment create} and {@code segment set} share. */
final class SegmentAddresses {
    /** The option value that removes a setting. */
    static final String NONE = "none";

    private SegmentAddresses() {}

    /**
     * Parses an address that belongs to a node.
     *
     * @throws CommandFailure if the text is not NODE=ADDRESS
     */
    static Gateway parse(String option, String text) {
        int equals = text.indexOf('=');
        if (equals <= 0 || equals == text.length() - 1) {
            throw new CommandFailure(
                    ExitCode.USAGE, "%s: '%s' is not NODE=ADDRESS, for example n1=10.20.0.251".formatted(option, text));
        }
        return Gateway.newBuilder()
                .setNode(text.substring(0, equals))
                .setAddress(text.substring(equals + 1))
                .build();
    }

    /** Applies {@code --router} and {@code --router6}. Like a prefix, an IPv6 router may be given in the first. */
    static void applyRouters(Optional<String> router, Optional<String> router6, Segment.Builder segment) {
        router.ifPresent(text -> {
            if (text.contains(":") && router6.isEmpty()) {
                segment.setRouter6(text);
            } else {
                segment.setRouter(text.equals(NONE) ? "" : text);
            }
        });
        router6.ifPresent(text -> segment.setRouter6(text.equals(NONE) ? "" : text));
    }
}
