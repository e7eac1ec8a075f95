package io.quorumlb.ovs.openflow;

import java.util.function.Consumer;

/**
 * Callbacks for asynchronous switch events. Neither may block.
 *
 * @param onFlowsChanged another client changed flows; called for every monitor update, so the callback should coalesce
 *     them
 * @param onDisconnect an established connection has closed, with the reason
 */
public record SwitchWatcher(Runnable onFlowsChanged, Consumer<String> onDisconnect) {
    /** Returns a watcher that ignores all events. */
    public static SwitchWatcher none() {
        return new SwitchWatcher(() -> {}, _ -> {});
    }
}
