package io.quorumlb.maglev;

/**
 * A configured member, as input to a slot table.
 *
 * @param id 1..16777215, the value stored in slots
 * @param key address and port
 * @param weight configured weight, 0..1000, which determines its share of the base table
 * @param effectiveWeight 0 (down, drained, disabled, retired) up to {@code weight}, which determines its share of the
 *     final table
 */
public record TableMember(int id, MemberKey key, int weight, int effectiveWeight) {
    /** Largest member ID that fits the flow cookie. */
    public static final int ID_MAX = 0xff_ffff;

    /** Largest weight. */
    public static final int WEIGHT_MAX = 1000;

    /**
     * Checks the ranges.
     *
     * @throws InvalidTableException naming member, value and limit
     */
    public TableMember {
        if (id < 1 || id > ID_MAX) {
            throw new TableError.MemberIdOutOfRange(key, id).exception();
        }
        if (weight < 0 || weight > WEIGHT_MAX) {
            throw new TableError.WeightOutOfRange(key, weight).exception();
        }
        if (effectiveWeight < 0 || effectiveWeight > weight) {
            throw new TableError.EffectiveOutOfRange(key, effectiveWeight, weight).exception();
        }
    }

    /** Returns a member whose effective weight equals its configured weight. */
    public static TableMember full(int id, MemberKey key, int weight) {
        return new TableMember(id, key, weight, weight);
    }

    /** Returns this member with another effective weight. */
    public TableMember withEffective(int newEffectiveWeight) {
        return new TableMember(id, key, weight, newEffectiveWeight);
    }
}
