package io.quorumlb.node.core.takeover.state;

import java.util.OptionalLong;

/**
 * An address that this node may take over, or holds.
 *
 * @param silentRounds the number of consecutive valid rounds in which no host has responded for it
 * @param controls the number of control requests that have passed meanwhile; it starts below zero after a sign of a cut
 * @param heldRounds the number of such rounds since the takeover; empty while the node does not hold it
 * @param probedInRound the number of the last round that has probed it
 */
public record WatchedAddress(
        SegmentAddress target, long silentRounds, long controls, OptionalLong heldRounds, long probedInRound) {

    public static WatchedAddress first(SegmentAddress target) {
        return new WatchedAddress(target, 0, 0, OptionalLong.empty(), 0);
    }

    public boolean held() {
        return heldRounds.isPresent();
    }

    /** Returns this state with the address's current owner. */
    public WatchedAddress of(SegmentAddress current) {
        return new WatchedAddress(current, silentRounds, controls, heldRounds, probedInRound);
    }

    public WatchedAddress probedIn(long round) {
        return new WatchedAddress(target, silentRounds, controls, heldRounds, round);
    }

    public WatchedAddress afterSilence() {
        return new WatchedAddress(
                target,
                silentRounds + 1,
                controls,
                held() ? OptionalLong.of(heldRounds.getAsLong() + 1) : heldRounds,
                probedInRound);
    }

    public WatchedAddress withControls(long count) {
        return new WatchedAddress(target, silentRounds, count, heldRounds, probedInRound);
    }

    /** Discards the evidence for a takeover, but keeps a held address. */
    public WatchedAddress withoutEvidence() {
        return new WatchedAddress(target, 0, Math.min(controls, 0), heldRounds, probedInRound);
    }

    public WatchedAddress taken() {
        return new WatchedAddress(target, silentRounds, controls, OptionalLong.of(0), probedInRound);
    }

    public WatchedAddress released() {
        return new WatchedAddress(target, 0, Math.min(controls, 0), OptionalLong.empty(), probedInRound);
    }
}
