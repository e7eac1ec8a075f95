package io.quorumlb.node.main;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/**
 * Lets each class write so many lines a minute into the log, whatever others make it say; how many it left out is its next line.
 * logback.xml names it.
 */
public final class LogQuota extends TurboFilter {
    /** Most lines of one class in a minute. */
    static final int LINES_MAX = 1_000;

    private static final long MINUTE_NANOS = 60_000_000_000L;

    private final LongSupplier nanoTime;
    private final Map<String, Minute> minutes = new ConcurrentHashMap<>();

    /** What one class has written in its present minute. */
    private static final class Minute {
        private long since;
        private int lines;

        Minute(long since) {
            this.since = since;
        }
    }

    /** Made by Logback. */
    public LogQuota() {
        this(System::nanoTime);
    }

    LogQuota(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            Object @Nullable [] arguments,
            @Nullable Throwable cause) {
        // Without a text somebody only asks whether the level is on.
        if (format == null || !level.isGreaterOrEqual(logger.getEffectiveLevel())) {
            return FilterReply.NEUTRAL;
        }
        long now = nanoTime.getAsLong();
        Minute minute = minutes.computeIfAbsent(logger.getName(), _ -> new Minute(now));
        int left = 0;
        boolean room;
        synchronized (minute) {
            if (now - minute.since >= MINUTE_NANOS) {
                left = Math.max(0, minute.lines - LINES_MAX);
                minute.since = now;
                minute.lines = 0;
            }
            minute.lines++;
            room = minute.lines <= LINES_MAX;
        }
        if (left > 0) {
            logger.warn("{} lines were left out here: at most {} a minute are written", left, LINES_MAX);
        }
        return room ? FilterReply.NEUTRAL : FilterReply.DENY;
    }
}
