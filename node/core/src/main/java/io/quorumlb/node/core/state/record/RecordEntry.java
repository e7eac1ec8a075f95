package io.quorumlb.node.core.state.record;

/**
 * One entry of a node's record.
 *
 * @param key what it is about
 * @param version the owner's at which it last changed, 1 or more; no two entries of a record have the same
 * @param content what it says, as far as this version understands it
 * @param original what was received, if the content does not say all of it; else empty
 */
public record RecordEntry(EntryKey key, long version, EntryContent content, UnknownBytes original) {
    /** Checks the version. */
    public RecordEntry {
        if (version < 1) {
            throw new IllegalArgumentException("entry %s version %d: 1 or more expected".formatted(key, version));
        }
    }

    public static RecordEntry own(EntryKey key, long version, EntryContent content) {
        return new RecordEntry(key, version, content, UnknownBytes.NONE);
    }

    public boolean gone() {
        return content instanceof EntryContent.Gone;
    }
}
