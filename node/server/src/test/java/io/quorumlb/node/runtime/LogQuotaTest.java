package io.quorumlb.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests the rate limit of a logger that repeats itself. */
class LogQuotaTest {
    private final LoggerContext context = new LoggerContext();
    private final ListAppender<ILoggingEvent> written = new ListAppender<>();
    private final AtomicLong nanos = new AtomicLong();

    private Logger logger(String name) {
        Logger logger = context.getLogger(name);
        logger.addAppender(written);
        logger.setAdditive(false);
        logger.setLevel(Level.INFO);
        return logger;
    }

    @Test
    void excessLinesAreSuppressedPerLogger() {
        context.addTurboFilter(new LogQuota(nanos::get));
        written.start();
        Logger loud = logger("loud");
        for (int i = 0; i < 10 * LogQuota.LINES_MAX; i++) {
            loud.info("peer lost {}", i);
            loud.debug("not written anyway");
        }
        assertEquals(LogQuota.LINES_MAX, written.list.size());
        logger("quiet").info("heard");
        assertEquals("heard", written.list.getLast().getFormattedMessage());
        nanos.set(60_000_000_000L);
        loud.info("again");
        assertEquals(
                "suppressed 9000 log lines: the limit is 1000 a minute",
                written.list.get(LogQuota.LINES_MAX + 1).getFormattedMessage());
        assertEquals("again", written.list.getLast().getFormattedMessage());
    }

    @Test
    void productionConfigurationInstallsFilter() throws Exception {
        var configurator = new JoranConfigurator();
        configurator.setContext(context);
        configurator.doConfigure(
                Path.of("src", "main", "resources", "logback.xml").toFile());
        assertEquals(LogQuota.class, context.getTurboFilterList().getFirst().getClass());
    }
}
