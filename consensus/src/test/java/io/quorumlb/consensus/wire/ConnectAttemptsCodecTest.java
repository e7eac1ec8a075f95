package io.quorumlb.consensus.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.feature.Feature;
import io.quorumlb.maglev.HashAlgoVersion;
import java.time.Duration;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes of the previous release can read a pool for as long as its connect attempts have their default. */
class ConnectAttemptsCodecTest {
    private static final Pool POOL = TestObjects.pool(
            1,
            "web",
            HashAlgoVersion.V2,
            256,
            TestObjects.monitor(new MonitorCheck.Tcp(), Duration.ofSeconds(1), Duration.ofMillis(500), 2, 3));

    @Test
    void defaultIsUnsetOnTheWire() {
        var message = PoolCodec.toWire(POOL.withConnectAttempts(3));

        assertEquals(0, message.getConnectAttempts());
        assertEquals(3, PoolCodec.fromWire(message).connectAttempts());
        assertTrue(FeatureLevels.required(message) <= FeatureLevel.PREVIOUS_RELEASE);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4, 8})
    void otherValuesWaitForTheFeatureLevel(int attempts) {
        var message = PoolCodec.toWire(POOL.withConnectAttempts(attempts));
        var update = new Command.UpdatePool("web", PoolFields.CONNECT_ATTEMPTS.to(attempts));
        int level = Feature.CONNECT_ATTEMPTS.level();

        assertEquals(attempts, PoolCodec.fromWire(message).connectAttempts());
        assertEquals(level, FeatureLevels.required(message));
        assertEquals(OptionalInt.of(level), FeatureLevels.unmetLevel(update, level - 1));
    }
}
