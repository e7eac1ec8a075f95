package io.quorumlb.consensus.model;

/**
 * The metadata that every configuration object has.
 *
 * @param labels the operator's labels
 * @param revision the configuration revision that last changed the object; 0 until the state machine has stored it
 */
public record ObjectMeta(Labels labels, long revision) {
    /** The metadata of an unlabelled object that is not stored yet. */
    public static final ObjectMeta NONE = new ObjectMeta(Labels.NONE, 0);

    /** Returns a copy with the given labels. */
    public ObjectMeta withLabels(Labels newLabels) {
        return new ObjectMeta(newLabels, revision);
    }

    /** Returns a copy with the given revision. */
    public ObjectMeta withRevision(long newRevision) {
        return new ObjectMeta(labels, newRevision);
    }
}
