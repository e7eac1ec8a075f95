package io.quorumlb.node.runtime;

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
 * Limits the log lines per logger and minute, so that remote input cannot flood the log. The first line of the next
 * minute reports how many were suppressed. Referenced by logback.xml.
 */
public final class LogQuota extends TurboFilter {
    /** The most lines per logger and minute. */
    static final int LINES_MAX = 1_000;

    private static final long MINUTE_NANOS = 60_000_000_000L;

    private final LongSupplier nanoTime;
    private final Map<String, Window> windows = new ConcurrentHashMap<>();

    /** One logger's line count in the current minute. */
    private static final class Window {
        private long since;
        private int lines;

        Window(long since) {
            this.since = since;
        }
    }

    /** Called by Logback. */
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
        // A call without a format only tests whether the level is enabled.
        if (format == null || !level.isGreaterOrEqual(logger.getEffectiveLevel())) {
            return FilterReply.NEUTRAL;
        }
        long now = nanoTime.getAsLong();
        Window window = windows.computeIfAbsent(logger.getName(), _ -> new Window(now));
        int suppressed = 0;
        boolean allowed;
        synchronized (window) {
            if (now - window.since >= MINUTE_NANOS) {
                suppressed = Math.max(0, window.lines - LINES_MAX);
                window.since = now;
                window.lines = 0;
            }
            window.lines++;
            allowed = window.lines <= LINES_MAX;
        }
        if (suppressed > 0) {
            logger.warn("suppressed {} log lines: the limit is {} a minute", suppressed, LINES_MAX);
        }
        return allowed ? FilterReply.NEUTRAL : FilterReply.DENY;
    }
}
