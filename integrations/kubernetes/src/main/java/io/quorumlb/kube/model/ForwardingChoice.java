package io.quorumlb.kube.model;

/** The forwarding mode that an option or annotation selects. */
public enum ForwardingChoice {
    /** Direct return if all Nodes are on a segment's link, otherwise source NAT. */
    AUTO,
    DIRECT,
    SOURCE_NAT;

    /**
     * Parses the option's value.
     *
     * @throws IllegalArgumentException listing the valid values
     */
    public static ForwardingChoice parse(String text) {
        return switch (text) {
            case "auto" -> AUTO;
            case "direct" -> DIRECT;
            case "source-nat", "source_nat" -> SOURCE_NAT;
            default ->
                throw new IllegalArgumentException(
                        "'%s' is not a forwarding mode: use auto, direct or source-nat".formatted(text));
        };
    }
}
