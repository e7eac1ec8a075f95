package io.quorumlb.simulation;

import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.PrefixList;
import io.quorumlb.proto.v1.UpdatePrefixListRequest;
import java.util.List;
import java.util.Map;

/** Generates prefix lists and their use by listeners. The prefixes overlap, and divide the clients of {@link FilterChecks}. */
final class FilterRequests {
    private static final List<String> PREFIXES =
            List.of("0.0.0.0/0", "198.51.100.0/24", "198.51.100.128/25", "198.51.100.7", "203.0.113.0/24", "::/0");

    private final World world;
    private final SeededRandom dice;

    FilterRequests(World world, SeededRandom dice) {
        this.world = world;
        this.dice = dice;
    }

    String name() {
        return "f" + dice.below(2);
    }

    PrefixList list() {
        return PrefixList.newBuilder()
                .setName(name())
                .addAllPrefixes(prefixes(35))
                .putAllLabels(dice.percent(20) ? RequestObjects.OWNED : Map.of())
                .build();
    }

    UpdatePrefixListRequest.Builder update() {
        return UpdatePrefixListRequest.newBuilder()
                .setName(name())
                .addAllAdd(prefixes(20))
                .addAllRemove(prefixes(10));
    }

    void addTo(Listener.Builder listener) {
        listener.setAllowList(existingOrNone()).setDenyList(existingOrNone()).setFragments(dice.percent(25));
    }

    private String existingOrNone() {
        String name = name();
        return dice.percent(50) && world.latest().model().prefixList(name).isPresent() ? name : "";
    }

    private List<String> prefixes(int percent) {
        return PREFIXES.stream().filter(_ -> dice.percent(percent)).toList();
    }
}
