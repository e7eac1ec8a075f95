package io.quorumlb.node.core.gossip.state;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.report.state.NodeReport;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A node's record: the local one, or the known part of a peer's.
 *
 * @param incarnation the owner's incarnation; 0 if nothing is held
 * @param version increases by one with each changed entry
 * @param finalVersion the version at which the entries match a state that the owner published; greater than {@code
 *     version} between two parts of a delta
 * @param entries the entries
 */
public record VersionedRecord(long incarnation, long version, long finalVersion, RecordEntries entries) {
    static final VersionedRecord EMPTY = new VersionedRecord(0, 0, 0, RecordEntries.NONE);

    public RecordVersion recordVersion(NodeId owner) {
        return new RecordVersion(owner, incarnation, version);
    }

    /** Returns the delta from the given version to this one; empty if that version is the same or newer. */
    public Optional<RecordDelta> since(RecordVersion from) {
        if (!from.before(recordVersion(from.owner()))) {
            return Optional.empty();
        }
        long base = from.incarnation() == incarnation ? from.version() : 0;
        return Optional.of(new RecordDelta(
                from.owner(), incarnation, base, version, Math.max(finalVersion, version), entries.after(base)));
    }

    /** Returns true if the delta is newer than this record and leaves no gap. */
    public boolean canApply(RecordDelta delta) {
        return isNewer(delta) && (delta.base() == 0 || (delta.incarnation() == incarnation && delta.base() <= version));
    }

    /** Returns true unless a part of a delta is still missing. */
    public boolean isComplete() {
        return version >= finalVersion;
    }

    public boolean isNewer(RecordDelta delta) {
        return delta.incarnation() > incarnation || (delta.incarnation() == incarnation && delta.version() > version);
    }

    /** Applies a delta for which {@link #canApply} is true. */
    VersionedRecord with(RecordDelta delta) {
        boolean later = delta.incarnation() > incarnation;
        RecordEntries before = later ? RecordEntries.NONE : entries;
        long known = later ? 0 : version;
        List<RecordEntry> changed = delta.entries().stream()
                .filter(entry -> entry.version() > known)
                .toList();
        return new VersionedRecord(
                delta.incarnation(),
                delta.version(),
                later ? delta.finalVersion() : Math.max(finalVersion, delta.finalVersion()),
                before.with(changed));
    }

    /** Returns the report assembled from the entries, without ages; empty until the node entry has arrived. */
    public Optional<NodeReport> report() {
        return entries.get(EntryKey.node())
                .map(RecordEntry::content)
                .filter(EntryContent.OfNode.class::isInstance)
                .map(EntryContent.OfNode.class::cast)
                .map(node -> node.report().withPoolsById(entries.pools()));
    }

    /** Returns the owner's observation of a member. */
    Optional<EntryContent.OfMember> member(int memberId) {
        return entries.get(EntryKey.member(memberId))
                .map(RecordEntry::content)
                .filter(EntryContent.OfMember.class::isInstance)
                .map(EntryContent.OfMember.class::cast);
    }

    /** Returns all observations of the owner, by member ID. */
    SortedMap<Integer, EntryContent.OfMember> members() {
        SortedMap<Integer, EntryContent.OfMember> found = new TreeMap<>();
        for (RecordEntry entry : entries.ofKind(EntryKey.MEMBER)) {
            if (entry.content() instanceof EntryContent.OfMember member) {
                found.put(entry.key().id(), member);
            }
        }
        return Collections.unmodifiableSortedMap(found);
    }
}
