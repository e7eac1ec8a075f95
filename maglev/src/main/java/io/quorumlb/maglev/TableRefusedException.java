package io.quorumlb.maglev;

/** Thrown for an invalid table definition. Carries the reason in a structured form. */
public final class TableRefusedException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    @SuppressWarnings("serial") // exceptions of this kind are never serialized
    private final TableRefusal refusal;

    TableRefusedException(TableRefusal refusal) {
        super(refusal.message());
        this.refusal = refusal;
    }

    /** Returns the reason. */
    public TableRefusal refusal() {
        return refusal;
    }
}
