package io.quorumlb.consensus.raft;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Chooses the next step that brings Ratis' configuration closer to the committed nodes. Has no state and does no I/O.
 *
 * <p>Each step changes one peer: Ratis rejects a request that adds half of the voters, and one absent peer must not
 * hold up the others. A step is never chosen if the responsive peers would not be a majority afterwards, because Ratis
 * does not check that and the change could not be undone.
 *
 * @param self the leader
 * @param actual Ratis' stable configuration
 * @param desired the committed nodes
 * @param responsive the peers that have responded to the leader within an election timeout, the leader included
 */
record MembershipPlanner(String self, PeerRoles actual, PeerRoles desired, Set<String> responsive) {
    /** One step. */
    sealed interface Step {}

    /** Adds a peer as a listener; it is promoted by a later step. */
    record Add(String peer, PeerRoles next) implements Step {}

    /** Promotes or demotes a peer. */
    record ChangeRole(String peer, PeerRoles next) implements Step {}

    /** Removes a peer. */
    record Remove(String peer, PeerRoles next) implements Step {}

    /** Transfers leadership, because Ratis lets a leader that has lost its vote keep leading. */
    record Resign(List<String> successors) implements Step {}

    /**
     * Returns the next step; empty if there is nothing to do, or nothing that is safe now.
     *
     * @param joinOrder the absent peers that may be tried now, most preferred first
     */
    Optional<Step> next(List<String> joinOrder) {
        return Stream.of(promotions(), resignation(), demotions(), removals(), additions(joinOrder))
                .flatMap(Function.identity())
                .findFirst();
    }

    /** Returns the other peers that can take over leadership and keep it. */
    List<String> successors() {
        return actual.voters().stream()
                .filter(peer -> !peer.equals(self) && desired.voters().contains(peer) && responsive.contains(peer))
                .toList();
    }

    private Stream<Step> promotions() {
        return actual.listeners().stream()
                .filter(peer -> desired.voters().contains(peer) && responsive.contains(peer))
                .map(peer -> new ChangeRole(peer, actual.withVoter(peer)));
    }

    private Stream<Step> resignation() {
        return desired.voters().contains(self) || successors().isEmpty()
                ? Stream.empty()
                : Stream.of(new Resign(successors()));
    }

    private Stream<Step> demotions() {
        return actual.voters().stream()
                .filter(peer -> desired.listeners().contains(peer) && canRemove(peer))
                .map(peer -> new ChangeRole(peer, actual.withListener(peer)));
    }

    private Stream<Step> removals() {
        return actual.all().stream()
                .filter(peer -> !desired.contains(peer) && canRemove(peer))
                .map(peer -> new Remove(peer, actual.without(peer)));
    }

    private Stream<Step> additions(List<String> joinOrder) {
        return joinOrder.stream()
                .filter(peer -> desired.contains(peer) && !actual.contains(peer))
                .map(peer -> new Add(peer, actual.withListener(peer)));
    }

    private boolean canRemove(String peer) {
        Set<String> remaining = actual.without(peer).voters();
        return !peer.equals(self)
                && remaining.stream().filter(responsive::contains).count() * 2 > remaining.size();
    }
}
