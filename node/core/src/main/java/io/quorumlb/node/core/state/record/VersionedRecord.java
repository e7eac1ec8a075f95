package io.quorumlb.node.core.state.record;

import io.quorumlb.consensus.model.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A node's record, its own or as far as it is held of another.
 *
 * @param incarnation life of the owner, 0 if nothing is held
 * @param version grows by one with each entry that changes
 * @param whole version at which the entries are what the owner said; greater than the version between two parts
 * @param entries what it says
 */
public record VersionedRecord(long incarnation, long version, long whole, RecordEntries entries) {
    static final VersionedRecord NOTHING = new VersionedRecord(0, 0, 0, RecordEntries.NONE);

    public RecordVersion stamp(NodeId owner) {
        return new RecordVersion(owner, incarnation, version);
    }

    /** Returns what brings somebody from the stamp to this; empty if he holds as much or more. */
    public Optional<RecordDelta> since(RecordVersion from) {
        if (!from.before(stamp(from.owner()))) {
            return Optional.empty();
        }
        long base = from.incarnation() == incarnation ? from.version() : 0;
        return Optional.of(new RecordDelta(
                from.owner(), incarnation, base, version, Math.max(whole, version), entries.after(base)));
    }

    /** Returns true if the delta leads on from here; one of an earlier life or of what is known leads nowhere. */
    public boolean takes(RecordDelta delta) {
        return isNews(delta) && (delta.base() == 0 || (delta.incarnation() == incarnation && delta.base() <= version));
    }

    /** Returns true unless this is between two parts of a delta. */
    public boolean isWhole() {
        return version >= whole;
    }

    public boolean isNews(RecordDelta delta) {
        return delta.incarnation() > incarnation || (delta.incarnation() == incarnation && delta.version() > version);
    }

    /** Returns this with a delta that it {@link #takes}. */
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
                later ? delta.whole() : Math.max(whole, delta.whole()),
                before.with(changed));
    }

    /** Returns the report that the entries make up, without ages; empty until the node's own is held. */
    Optional<NodeReport> report() {
        return entries.get(EntryKey.node())
                .map(RecordEntry::content)
                .filter(EntryContent.OfNode.class::isInstance)
                .map(EntryContent.OfNode.class::cast)
                .map(node -> node.report().withPools(pools()));
    }

    private List<PoolReport> pools() {
        return entries.ofKind(EntryKey.POOL).stream()
                .map(RecordEntry::content)
                .filter(EntryContent.OfPool.class::isInstance)
                .map(pool -> ((EntryContent.OfPool) pool).report())
                .toList();
    }

    /** Returns what the owner has found of a member. */
    Optional<EntryContent.OfMember> member(int memberId) {
        return entries.get(EntryKey.member(memberId))
                .map(RecordEntry::content)
                .filter(EntryContent.OfMember.class::isInstance)
                .map(EntryContent.OfMember.class::cast);
    }

    /** Returns what the owner has found of all members, by id. */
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
