package io.quorumlb.consensus.revision;

import io.quorumlb.consensus.model.Model;

/**
 * The operator-defined state at one revision.
 *
 * @param revision the revision number
 * @param model the configuration objects
 * @param timers the pending member timers
 */
public record Configuration(long revision, Model model, Timers timers) {}
