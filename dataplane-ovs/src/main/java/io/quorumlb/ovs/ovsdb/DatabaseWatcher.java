package io.quorumlb.ovs.ovsdb;

import io.quorumlb.ovs.flow.SwitchDatabase;
import java.util.function.Consumer;

/**
 * Callbacks for an OVSDB monitor. Neither may block.
 *
 * @param onUpdate receives the current configuration after each change and each connect
 * @param onFailure receives the reason for each failed attempt to read the database
 */
public record DatabaseWatcher(Consumer<SwitchDatabase> onUpdate, Consumer<String> onFailure) {}
