package io.quorumlb.node.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorumlb.consensus.model.NodeId;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class PeerLinkLogTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.quorumlb.node.peer.PeerLinkLogTest.link");
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private boolean installing;
    private long nanos;
    private final PeerLinkLog log = new PeerLinkLog(
            logger, new NodeId("n2"), InetSocketAddress.createUnresolved("n2", 7402), () -> installing, () -> nanos);

    @BeforeEach
    void capture() {
        lines.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(lines);
    }

    @AfterEach
    void release() {
        logger.detachAppender(lines);
    }

    private void refusedFor(Duration time) {
        for (long end = nanos + time.toNanos();
                nanos < end;
                nanos += Duration.ofSeconds(1).toNanos()) {
            log.record(new LinkState.Lost("Connection refused"));
        }
    }

    private List<Level> levels() {
        return lines.list.stream().map(ILoggingEvent::getLevel).toList();
    }

    @Test
    void peerThatJoinsLateIsNoWarningUntilItIsLost() {
        installing = true;
        refusedFor(Duration.ofMinutes(14));
        installing = false;
        refusedFor(Duration.ofSeconds(2));
        log.record(new LinkState.Connected());
        assertEquals(List.of(Level.INFO, Level.INFO), levels());

        refusedFor(Duration.ofSeconds(1));
        assertEquals(List.of(Level.INFO, Level.INFO, Level.WARN), levels());
    }

    @Test
    void peerThatNeverJoinsWarnsOnce() {
        installing = true;
        refusedFor(Duration.ofMinutes(20));
        assertEquals(List.of(Level.INFO, Level.WARN), levels());
    }

    @Test
    void absentPeerOfARunningClusterWarnsSoon() {
        refusedFor(Duration.ofSeconds(35));
        assertEquals(List.of(Level.INFO, Level.WARN), levels());
    }
}
