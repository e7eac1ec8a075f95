package io.quorumlb.consensus.revision;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import java.util.function.ToLongFunction;
import java.util.stream.Gatherers;

/**
 * An immutable list for bounded histories, which grow at the end and shrink at the start. Versions share their full
 * pages, so a change copies one page and the page index.
 */
public final class SlidingList<T> extends AbstractList<T> implements RandomAccess {
    private static final int PAGE = 64;

    /** The oldest elements, which are no longer paged. */
    private final List<T> head;

    /** Only the last page can be incomplete. */
    private final List<List<T>> pages;

    private SlidingList(List<T> head, List<List<T>> pages) {
        this.head = head;
        this.pages = pages;
    }

    /** Returns a list with the same elements; the list itself if it is of this class. */
    public static <T> SlidingList<T> copyOf(List<T> elements) {
        return elements instanceof SlidingList<T> same
                ? same
                : new SlidingList<>(
                        List.of(),
                        elements.stream().gather(Gatherers.windowFixed(PAGE)).toList());
    }

    /** Returns a list with one more element at the end. */
    public SlidingList<T> with(T element) {
        List<List<T>> next = new ArrayList<>(pages);
        List<T> last = new ArrayList<>(next.isEmpty() || next.getLast().size() == PAGE ? List.of() : next.removeLast());
        last.add(element);
        next.add(last);
        return new SlidingList<>(head, next);
    }

    /** Returns a list without the first elements, to which it keeps no reference. */
    public SlidingList<T> withoutFirst(int count) {
        Objects.checkFromToIndex(0, count, size());
        List<T> first = head;
        int rest = count;
        int page = 0;
        while (rest > first.size()) {
            rest -= first.size();
            first = pages.get(page++);
        }
        return new SlidingList<>(
                List.copyOf(first.subList(rest, first.size())),
                page == 0 ? pages : List.copyOf(pages.subList(page, pages.size())));
    }

    /** Returns a list in which a range is replaced. The cost grows with the end of the range. */
    public SlidingList<T> replacing(int from, int to, List<T> elements) {
        Objects.checkFromToIndex(from, to, size());
        if (from == 0 && elements.isEmpty()) {
            return withoutFirst(to);
        }
        List<T> first = new ArrayList<>(head);
        int page = 0;
        while (first.size() < to) {
            first.addAll(pages.get(page++));
        }
        first.subList(from, to).clear();
        first.addAll(from, elements);
        return new SlidingList<>(List.copyOf(first), List.copyOf(pages.subList(page, pages.size())));
    }

    /** Returns the index of the first element whose key is at least the given one. The keys must ascend. */
    public static <T> int search(List<T> elements, ToLongFunction<T> keys, long key) {
        int low = 0;
        int high = elements.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (keys.applyAsLong(elements.get(middle)) < key) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    @Override
    public T get(int index) {
        int paged = index - head.size();
        return paged < 0 ? head.get(index) : pages.get(paged / PAGE).get(paged % PAGE);
    }

    @Override
    public int size() {
        return head.size()
                + (pages.isEmpty()
                        ? 0
                        : (pages.size() - 1) * PAGE + pages.getLast().size());
    }
}
