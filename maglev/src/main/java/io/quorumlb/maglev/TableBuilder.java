package io.quorumlb.maglev;

import java.util.List;
import java.util.Optional;

/**
 * Builds successive tables of one pool, reusing key hashes and buffers. The reuse does not affect the result. Not
 * thread-safe.
 */
public final class TableBuilder {
    private HashedKeys keys = HashedKeys.none();
    private Optional<SlotAssigner> assigner = Optional.empty();

    /** Creates a builder with empty caches. */
    public TableBuilder() {
        // Only the field initializers run.
    }

    /** Builds the table for a definition. Fastest if only effective weights differ from the previous call. */
    public SlotTable build(PoolDefinition definition) {
        HashedKeys hashed = keys.of(definition, definition.members());
        if (hashed != keys) {
            keys = hashed;
            assigner = Optional.empty();
        }
        return new SlotTable(
                definition,
                switch (definition.version()) {
                    case V1 -> Version1.owners(definition, keys);
                    case V2 -> version2(definition);
                });
    }

    private int[] version2(PoolDefinition definition) {
        List<TableMember> members = definition.members();
        if (members.stream().allMatch(member -> member.effectiveWeight() == 0)) {
            return new int[definition.slots()];
        }
        // Members with configured weight 0 take no part in the algorithm.
        List<TableMember> configured =
                members.stream().filter(member -> member.weight() > 0).toList();
        if (configured.size() < members.size()) {
            var permutations = new Permutations(definition.slots(), keys.of(definition, configured));
            return new Version2(configured, new SlotAssigner(permutations)).build();
        }
        SlotAssigner kept = assigner.filter(last -> last.slots() == definition.slots())
                .orElseGet(() -> new SlotAssigner(new Permutations(definition.slots(), keys)));
        assigner = Optional.of(kept);
        return new Version2(members, kept).build();
    }
}
