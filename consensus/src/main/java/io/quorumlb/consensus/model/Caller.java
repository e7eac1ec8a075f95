package io.quorumlb.consensus.model;

import io.quorumlb.net.PlainText;

/**
 * The identity and role of an API client.
 *
 * @param name 1..64 letters, digits, spaces and {@code . _ @ : + = / - # , ( ) '}
 * @param role determines the calls that the client may make
 * @param address the source of the call, for display; at most 64 printable ASCII characters
 * @param selector the objects that a tenant may write, as {@code KEY=VALUE} terms; all objects for the other roles
 */
public record Caller(String name, Role role, String address, LabelSelector selector) {
    /** Maximum name length in characters. */
    public static final int NAME_MAX = 64;

    private static final int ADDRESS_MAX = 64;
    private static final String MARKS = " ._@:+=/-#,()'";

    /** Validates the name, the address and the selector. */
    public Caller {
        if (role != Role.TENANT && !selector.terms().isEmpty()) {
            throw new IllegalArgumentException(
                    "role %s cannot have a selector: use role tenant".formatted(role.displayName()));
        }
        // Other terms could match unlabelled objects, or those of another tenant.
        if (role == Role.TENANT
                && (selector.terms().isEmpty()
                        || !selector.terms().stream().allMatch(LabelSelector.Term.Equal.class::isInstance))) {
            throw new IllegalArgumentException("role tenant needs a selector of KEY=VALUE terms, for example team=web");
        }
        if (name.isBlank()
                || name.length() > NAME_MAX
                || !name.codePoints().allMatch(c -> Character.isLetterOrDigit(c) || MARKS.indexOf(c) >= 0)) {
            throw new IllegalArgumentException(
                    "name '%s' of %d characters: 1..%d letters, digits, spaces and . _ @ : + = / - # , ( ) ' expected"
                            .formatted(PlainText.of(name, NAME_MAX), name.length(), NAME_MAX));
        }
        if (address.length() > ADDRESS_MAX || address.chars().anyMatch(c -> c < ' ' || c > '~')) {
            throw new IllegalArgumentException("address '%s': at most %d printable ASCII characters expected"
                    .formatted(PlainText.of(address, ADDRESS_MAX), ADDRESS_MAX));
        }
    }

    /** Creates a caller that is not a tenant. */
    public Caller(String name, Role role, String address) {
        this(name, role, address, LabelSelector.ALL);
    }

    /**
     * Returns the key under which quotas count the caller. With open access all callers are administrators of the same
     * name, so administrators are distinguished by address.
     */
    public String quotaKey() {
        int port = address.lastIndexOf(':');
        return role == Role.ADMIN ? name + " " + (port < 0 ? address : address.substring(0, port)) : name;
    }

    /** Returns true if the selector limits the caller's writes. */
    public boolean isConfined() {
        return role == Role.TENANT;
    }
}
