package io.quorumlb.kube.reconcile;

/** A Service cannot be served as requested. The reason and the message appear in its condition. */
final class Rejection extends Exception {
    private static final long serialVersionUID = 1L;

    private final String reason;

    Rejection(String reason, String format, Object... values) {
        super(format.formatted(values), null, false, false);
        this.reason = reason;
    }

    String reason() {
        return reason;
    }

    String message() {
        return String.valueOf(getMessage());
    }
}
