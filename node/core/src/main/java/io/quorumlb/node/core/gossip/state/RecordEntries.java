package io.quorumlb.node.core.gossip.state;

import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.IdSummary;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.Suspicion;
import io.quorumlb.node.core.report.state.PoolReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The entries of one record, by key. Immutable, with structural sharing: one change among 10,000 members copies little,
 * and a search for newer entries skips whole pages.
 */
public final class RecordEntries {
    static final RecordEntries NONE =
            new RecordEntries(IdMap.empty(), 0, 0, IdMap.empty(), new TreeSet<>(), IdMap.empty());

    private static final int PAGE_BITS = 6;

    /**
     * Entries of one kind with adjacent IDs.
     *
     * @param entries by ID
     * @param newest an upper bound on their versions
     */
    private record Page(IdMap<RecordEntry> entries, long newest) {
        static final Page NONE = new Page(IdMap.empty(), 0);

        Page with(RecordEntry entry) {
            return new Page(entries.with(entry.key().id(), entry), Math.max(newest, entry.version()));
        }
    }

    private static final IdSummary<Page, Long> NEWEST = new IdSummary<>(Page::newest, Math::max);

    /** Indexed by kind, then by the upper bits of the ID. */
    private final IdMap<IdMap<Page>> kinds;

    private final int size;
    private final int tombstones;
    private final IdMap<Boolean> down;
    private final SortedSet<Integer> suspects;
    private final IdMap<PoolReport> pools;

    private RecordEntries(
            IdMap<IdMap<Page>> kinds,
            int size,
            int tombstones,
            IdMap<Boolean> down,
            SortedSet<Integer> suspects,
            IdMap<PoolReport> pools) {
        this.kinds = kinds;
        this.size = size;
        this.tombstones = tombstones;
        this.down = down;
        this.suspects = suspects;
        this.pools = pools;
    }

    private IdMap<Page> pages(int kind) {
        return kinds.getOrDefault(kind, IdMap.empty());
    }

    public Optional<RecordEntry> get(EntryKey key) {
        return Optional.ofNullable(pages(key.kind()).get(key.id() >>> PAGE_BITS))
                .flatMap(page -> Optional.ofNullable(page.entries().get(key.id())));
    }

    /** Returns true if a member has an observation with this probe interval. */
    public boolean hasObservation(int memberId, Duration interval) {
        RecordEntry entry = pages(EntryKey.MEMBER)
                .getOrDefault(memberId >>> PAGE_BITS, Page.NONE)
                .entries()
                .get(memberId);
        return entry != null
                && entry.content() instanceof EntryContent.OfMember found
                && found.interval().equals(interval);
    }

    /** Returns the number of keys, including tombstones. */
    public int size() {
        return size;
    }

    /** Returns the owner's pool reports by ID. */
    public IdMap<PoolReport> pools() {
        return pools;
    }

    /** Returns the number of tombstones. */
    public int tombstones() {
        return tombstones;
    }

    /** Returns the members that the owner sees down. */
    public Set<Integer> down() {
        return down.keySet();
    }

    /** Returns the members that the owner suspects. */
    SortedSet<Integer> suspects() {
        return Collections.unmodifiableSortedSet(suspects);
    }

    /** Returns a copy in which the given entries replace those with the same key. */
    public RecordEntries with(Collection<RecordEntry> others) {
        if (others.isEmpty()) {
            return this;
        }
        IdMap<IdMap<Page>> next = kinds;
        int nowSize = size;
        int nowTombstones = tombstones;
        IdMap<Boolean> nowDown = down;
        IdMap<PoolReport> nowPools = pools;
        SortedSet<Integer> nowSuspects = new TreeSet<>(suspects);
        for (RecordEntry entry : others) {
            EntryKey key = entry.key();
            IdMap<Page> pages = next.getOrDefault(key.kind(), IdMap.empty());
            Page page = pages.getOrDefault(key.id() >>> PAGE_BITS, Page.NONE);
            RecordEntry old = page.entries().get(key.id());
            next = next.with(key.kind(), pages.with(key.id() >>> PAGE_BITS, page.with(entry)));
            nowSize += old == null ? 1 : 0;
            nowTombstones += (entry.isTombstone() ? 1 : 0) - (old != null && old.isTombstone() ? 1 : 0);

            if (key.kind() == EntryKey.POOL) {
                nowPools = entry.content() instanceof EntryContent.OfPool(PoolReport report)
                        ? nowPools.with(key.id(), report)
                        : nowPools.without(key.id());
            } else if (key.kind() == EntryKey.MEMBER) {
                nowDown = isDown(entry) ? nowDown.with(key.id(), true) : nowDown.without(key.id());
                nowSuspects.remove(key.id());
                if (isSuspect(entry)) {
                    nowSuspects.add(key.id());
                }
            }
        }
        return new RecordEntries(next, nowSize, nowTombstones, nowDown, nowSuspects, nowPools);
    }

    private static boolean isDown(RecordEntry entry) {
        return entry.content() instanceof EntryContent.OfMember found
                && found.seen().health() == Health.DOWN;
    }

    private static boolean isSuspect(RecordEntry entry) {
        return entry.content() instanceof EntryContent.OfMember found
                && found.seen().suspicion() == Suspicion.SUSPECT;
    }

    /** Returns a copy without tombstones. */
    public RecordEntries withoutTombstones() {
        List<RecordEntry> kept = new ArrayList<>(after(0));
        kept.removeIf(RecordEntry::isTombstone);
        return NONE.with(kept);
    }

    /** Returns the entries that changed after the version, in version order. */
    public List<RecordEntry> after(long version) {
        List<RecordEntry> found = new ArrayList<>();
        for (IdMap<Page> pages : kinds.values()) {
            for (int number : NEWEST.select(pages, newest -> newest > version, Integer.MAX_VALUE)) {
                pages.getOrDefault(number, Page.NONE).entries().forEach((_, entry) -> {
                    if (entry.version() > version) {
                        found.add(entry);
                    }
                });
            }
        }
        found.sort(Comparator.comparingLong(RecordEntry::version));
        return Collections.unmodifiableList(found);
    }

    /** Returns the entries of a kind by ID, without tombstones. */
    public List<RecordEntry> ofKind(int kind) {
        List<RecordEntry> found = new ArrayList<>();
        pages(kind)
                .forEach((_, page) -> page.entries().forEach((_, entry) -> {
                    if (!entry.isTombstone()) {
                        found.add(entry);
                    }
                }));
        return Collections.unmodifiableList(found);
    }
}
