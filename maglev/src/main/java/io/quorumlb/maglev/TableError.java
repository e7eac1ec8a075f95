package io.quorumlb.maglev;

import java.util.OptionalInt;

/** The reason why a definition or one of its parts is invalid: the field, its value, its limit and a remedy. */
public sealed interface TableError {
    /** Returns a readable one-line message. */
    String message();

    /** Wraps this error in an exception. */
    default InvalidTableException exception() {
        return new InvalidTableException(this);
    }

    /**
     * The number of slots is not a power of two in 256..65536.
     *
     * @param slots the number given
     */
    record SlotsNotAllowed(int slots) implements TableError {
        @Override
        public String message() {
            return "slots %d: expected a power of two in %d..%d"
                    .formatted(slots, SlotTable.SLOTS_MIN, SlotTable.SLOTS_MAX);
        }
    }

    /**
     * The pool id is outside 1..65535.
     *
     * @param poolId the id given
     */
    record PoolIdOutOfRange(int poolId) implements TableError {
        @Override
        public String message() {
            return "pool id %d is outside 1..%d".formatted(poolId, SlotTable.POOL_ID_MAX);
        }
    }

    /**
     * The member ID is outside 1..16777215.
     *
     * @param member the member
     * @param id the ID given
     */
    record MemberIdOutOfRange(MemberKey member, int id) implements TableError {
        @Override
        public String message() {
            return "id %d of member %s is outside 1..%d".formatted(id, member, TableMember.ID_MAX);
        }
    }

    /**
     * The configured weight is outside 0..1000.
     *
     * @param member the member
     * @param weight the weight given
     */
    record WeightOutOfRange(MemberKey member, int weight) implements TableError {
        @Override
        public String message() {
            return "weight %d of member %s is outside 0..%d".formatted(weight, member, TableMember.WEIGHT_MAX);
        }
    }

    /**
     * The effective weight is negative or above the configured weight.
     *
     * @param member the member
     * @param effectiveWeight the effective weight given
     * @param weight its configured weight, the limit
     */
    record EffectiveOutOfRange(MemberKey member, int effectiveWeight, int weight) implements TableError {
        @Override
        public String message() {
            return "effective weight %d of member %s is outside 0..%d (its weight)"
                    .formatted(effectiveWeight, member, weight);
        }
    }

    /**
     * Two members have the same key.
     *
     * @param member the key
     */
    record DuplicateKey(MemberKey member) implements TableError {
        @Override
        public String message() {
            return "member %s is given twice".formatted(member);
        }
    }

    /**
     * Two members have the same ID.
     *
     * @param id the ID
     */
    record DuplicateId(int id) implements TableError {
        @Override
        public String message() {
            return "member id %d is given twice".formatted(id);
        }
    }

    /**
     * There are more members than the largest table has slots.
     *
     * @param members the number of members
     */
    record TooManyMembers(int members) implements TableError {
        @Override
        public String message() {
            return "%d members: the limit is %d, one slot each in the largest table"
                    .formatted(members, SlotTable.SLOTS_MAX);
        }
    }

    /**
     * Version 2: a configured weight is worth less than one slot.
     *
     * @param member the lightest such member
     * @param weight its configured weight
     * @param weights sum of all configured weights
     * @param slots number of slots M
     * @param leastSlots the smallest M that gives every member a slot; empty if 65536 is not enough
     */
    record ShareUnderOneSlot(MemberKey member, int weight, long weights, int slots, OptionalInt leastSlots)
            implements TableError {
        @Override
        public String message() {
            return "member %s with weight %d of %d would get less than one of %d slots: %s"
                    .formatted(member, weight, weights, slots, advice(leastSlots));
        }
    }

    /**
     * Version 1: the proportional quotas, at least one slot each, add up to more than the table has.
     *
     * @param member the lightest member, which gets more than its share
     * @param weight its weight
     * @param quotas the sum of the quotas
     * @param slots number of slots M, the limit
     * @param leastSlots the smallest M in which the quotas fit; empty if 65536 is not enough
     */
    record QuotasOverSlots(MemberKey member, int weight, long quotas, int slots, OptionalInt leastSlots)
            implements TableError {
        @Override
        public String message() {
            return "member %s with weight %d needs at least one slot, so the quotas add up to %d of %d slots: %s"
                    .formatted(member, weight, quotas, slots, advice(leastSlots));
        }
    }

    private static String advice(OptionalInt leastSlots) {
        return leastSlots.isPresent()
                ? "use at least %d slots".formatted(leastSlots.getAsInt())
                : "even %d slots are not enough, so raise its weight or remove members".formatted(SlotTable.SLOTS_MAX);
    }
}
