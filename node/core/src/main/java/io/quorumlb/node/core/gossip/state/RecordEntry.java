package io.quorumlb.node.core.gossip.state;

/**
 * One entry of a node's record.
 *
 * @param key the entry's key
 * @param version the record version of its last change, 1 or more and unique within the record
 * @param content the content, as far as this software version understands it
 * @param original the received bytes if the content does not represent them fully; otherwise empty
 */
public record RecordEntry(EntryKey key, long version, EntryContent content, UnknownBytes original) {
    /** Checks the version. */
    public RecordEntry {
        if (version < 1) {
            throw new IllegalArgumentException("entry %s has version %d; must be at least 1".formatted(key, version));
        }
    }

    public static RecordEntry own(EntryKey key, long version, EntryContent content) {
        return new RecordEntry(key, version, content, UnknownBytes.NONE);
    }

    public boolean isTombstone() {
        return content instanceof EntryContent.Tombstone;
    }
}
