package io.quorumlb.consensus.machine;

import io.quorumlb.consensus.model.RequestId;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The writes of the last minutes and their outcomes, so that one that is asked again is answered and not done again. Only what
 * was done is kept: what was refused changed nothing and may be asked again.
 *
 * <p>Time is that of the log: the highest stamp of a leader so far. It never goes back, and no node's own clock is in it.
 *
 * @param clockMillis time of the log, milliseconds since 1970
 * @param minutes what was done, by the minute of the log's time and by id; at most {@value #COUNT_MAX} together
 * @param audit the last writes that were done, and who asked for them; these are kept however old they are
 */
public record Requests(long clockMillis, SortedMap<Long, SortedMap<RequestId, Answer>> minutes, AuditTrail audit) {
    /** Most writes that are remembered; one more is refused until the oldest minute is over. */
    public static final int COUNT_MAX = 65_536;

    /** Size limit of all stored responses together. A write beyond it succeeds, and only its outcome is kept. */
    static final int RESPONSE_BYTES_MAX = 4 << 20;

    /** The minute under way and so many before it: ten minutes at the least. */
    private static final long MINUTES_KEPT = 10;

    private static final long MINUTE_MILLIS = 60_000;

    /** The first feature level at which stamps far ahead are refused, and writes forgotten where time stands still. */
    private static final int BOUNDED_SINCE = 1;

    /** The year 2020: a clock that says less was never set, and says nothing of the next one. */
    private static final long SET_MILLIS = 1_577_836_800_000L;

    /** No site is left alone for so long; a clock that is wrong by more would end every hold and every drain. */
    private static final long AHEAD_MAX_MILLIS = 10L * 365 * 24 * 3_600 * 1_000;

    /**
     * What became of a write.
     *
     * @param content digest of what it asked for
     * @param done the outcome
     * @param response the first response; empty if the write brought none or there was no room for it
     */
    public record Answer(String content, Outcome.Done done, Optional<StoredResponse> response) {
        /** Creates a result without a stored response. */
        public Answer(String content, Outcome.Done done) {
            this(content, done, Optional.empty());
        }
    }

    /** Copies the map of minutes; what belongs to one minute is shared. */
    public Requests {
        minutes = Collections.unmodifiableSortedMap(new TreeMap<>(minutes));
    }

    /** Returns the memory of a cluster that was never written to. */
    public static Requests none() {
        return new Requests(0, new TreeMap<>(), AuditTrail.none());
    }

    /** Returns the minute that a time of the log lies in. */
    public static long minute(long millis) {
        return Math.floorDiv(millis, MINUTE_MILLIS);
    }

    /** Returns what became of a write of the last minutes; empty if nothing was done under the id. */
    public Optional<Answer> answer(RequestId request) {
        for (SortedMap<RequestId, Answer> minute : minutes.values()) {
            Answer answer = minute.get(request);
            if (answer != null) {
                return Optional.of(answer);
            }
        }
        return Optional.empty();
    }

    boolean full() {
        return count() >= COUNT_MAX;
    }

    private int count() {
        return minutes.values().stream().mapToInt(SortedMap::size).sum();
    }

    /** Returns why the time of an entry cannot be: it would be the log's from then on, and that never goes back. */
    Optional<Outcome.Refused> farAhead(long millis, int featureLevel) {
        return featureLevel < BOUNDED_SINCE || clockMillis < SET_MILLIS || millis - clockMillis <= AHEAD_MAX_MILLIS
                ? Optional.empty()
                : Optional.of(Refusal.limit(
                        "stamp_millis",
                        "the clock of the leading node says %d ms since 1970, more than ten years after the last entry (%d): set it right"
                                .formatted(millis, clockMillis)));
    }

    /**
     * Returns the memory with room for one more write. Where time stands still, because a leader's clock was ahead of those of
     * all others, no minute is ever over: there the older half is forgotten.
     *
     * @param millis when the leader proposed that write, by its clock
     */
    Requests roomy(long millis, int featureLevel) {
        boolean stands = minute(millis) < minute(clockMillis) - MINUTES_KEPT;
        if (featureLevel < BOUNDED_SINCE || !stands || !full()) {
            return this;
        }
        long[] revisions = minutes.values().stream()
                .flatMap(minute -> minute.values().stream())
                .mapToLong(answer -> answer.done().revision())
                .sorted()
                .toArray();
        long oldest = revisions[revisions.length / 2];
        SortedMap<Long, SortedMap<RequestId, Answer>> kept = new TreeMap<>();
        minutes.forEach((minute, answers) -> {
            SortedMap<RequestId, Answer> younger = new TreeMap<>(answers);
            younger.values().removeIf(answer -> answer.done().revision() <= oldest);
            kept.put(minute, Collections.unmodifiableSortedMap(younger));
        });
        return new Requests(clockMillis, kept, audit);
    }

    /** Returns the memory at a later time; at an earlier one it stays as it is. */
    Requests at(long millis) {
        if (millis <= clockMillis) {
            return this;
        }
        return new Requests(millis, minutes.tailMap(minute(millis) - MINUTES_KEPT), audit);
    }

    private boolean hasRoomFor(StoredResponse response) {
        long bytes = response.size();
        for (SortedMap<RequestId, Answer> minute : minutes.values()) {
            for (Answer answer : minute.values()) {
                bytes += answer.response().isPresent() ? answer.response().get().size() : 0;
            }
        }
        return bytes <= RESPONSE_BYTES_MAX;
    }

    Requests with(Origin origin, Outcome.Done done) {
        AuditTrail trail = origin.author()
                .map(author -> audit.with(clockMillis, author, origin.request(), done.revision()))
                .orElse(audit);
        SortedMap<Long, SortedMap<RequestId, Answer>> next = new TreeMap<>(minutes);
        SortedMap<RequestId, Answer> present =
                new TreeMap<>(minutes.getOrDefault(minute(clockMillis), new TreeMap<>()));
        present.put(
                origin.request(),
                new Answer(origin.content(), done, origin.response().filter(this::hasRoomFor)));
        next.put(minute(clockMillis), Collections.unmodifiableSortedMap(present));
        return new Requests(clockMillis, next, trail);
    }
}
