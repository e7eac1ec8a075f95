package io.quorumlb.ovs.openflow;

import io.quorumlb.ovs.flow.SwitchSilence;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Callbacks for asynchronous switch events. None may block.
 *
 * @param onFlowsChanged another client changed flows; called for every monitor update, so the callback should coalesce
 *     them
 * @param onDisconnect an established connection has closed, with the reason
 * @param onSilence the switch has missed two echo requests, or has responded again on the same connection
 * @param echoInterval returns the time without a message after which an echo request is sent. A silence is reported
 *     after twice that time
 */
public record SwitchWatcher(
        Runnable onFlowsChanged,
        Consumer<String> onDisconnect,
        Consumer<SwitchSilence> onSilence,
        Supplier<Duration> echoInterval) {
    /** Creates a watcher that ignores silences. */
    public SwitchWatcher(Runnable onFlowsChanged, Consumer<String> onDisconnect) {
        this(onFlowsChanged, onDisconnect, _ -> {}, () -> Duration.ofSeconds(1));
    }

    /** Returns a watcher that ignores all events. */
    public static SwitchWatcher none() {
        return new SwitchWatcher(() -> {}, _ -> {});
    }
}
