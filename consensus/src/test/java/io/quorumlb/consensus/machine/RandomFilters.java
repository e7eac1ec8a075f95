package io.quorumlb.consensus.machine;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.Labels;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.ObjectMeta;
import io.quorumlb.consensus.model.PrefixList;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.PrefixSet;
import io.quorumlb.net.Protocol;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** Draws prefix lists and their use by listeners, from a separate source so that a seed's other commands stay the same. */
final class RandomFilters {
    private static final List<String> PREFIXES =
            List.of("0.0.0.0/0", "192.0.2.0/24", "192.0.2.7", "2001:db8::/32", "2001:db8::1");

    private final SplittableRandom random;

    RandomFilters(SplittableRandom random) {
        this.random = random;
    }

    /** Replaces some commands that name a missing listener, and adds prefix lists and preferred nodes to some listeners. */
    Command vary(ClusterState state, Command command) {
        return switch (command) {
            case Command.SetWhenEmpty(String name, var _)
            when state.featureLevel() >= 2 && state.model().listener(name).isEmpty() -> edit();
            case Command.CreateListener(String pool, var listener)
            when state.featureLevel() >= 2 ->
                new Command.CreateListener(
                        pool,
                        listener.withAllowList(existing(state))
                                .withPreferredNodes(preferredNodes(state, listener.vip()))
                                .withDenyList(existing(state))
                                .withFragments(listener.clientConnectionRate() == 0
                                        && listener.traffic().transport().equals(Optional.of(Protocol.UDP))));
            default -> command;
        };
    }

    private static List<NodeId> preferredNodes(ClusterState state, IpAddress vip) {
        return state.model()
                .segmentOf(vip)
                .filter(_ -> !FeatureLevel.isTooOld(state.featureLevel()))
                .map(segment -> List.copyOf(segment.preferredOwners().reversed()))
                .orElse(List.of());
    }

    private Command edit() {
        return switch (random.nextInt(6)) {
            case 0 -> new Command.DeletePrefixList(name());
            case 1 ->
                new Command.SetLabels(
                        ObjectKind.PREFIX_LIST, name(), new Labels(new TreeMap<>(Map.of("key0", name()))));
            case 2, 3 -> new Command.UpdatePrefixList(name(), prefixes(2), prefixes(6));
            default -> new Command.CreatePrefixList(new PrefixList(0, name(), prefixes(2), ObjectMeta.NONE));
        };
    }

    private String name() {
        return "f" + random.nextInt(2);
    }

    private Optional<String> existing(ClusterState state) {
        return state.model().prefixList(name()).map(PrefixList::name);
    }

    private PrefixSet prefixes(int oneIn) {
        return PrefixSet.parse(
                PREFIXES.stream().filter(_ -> random.nextInt(oneIn) == 0).toList());
    }
}
