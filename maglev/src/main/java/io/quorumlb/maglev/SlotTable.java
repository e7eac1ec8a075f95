package io.quorumlb.maglev;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;

/** A Maglev lookup table: the owning member of each of M slots. Immutable; a lookup is an array read. */
public final class SlotTable {
    /** The owner value of an unowned slot. */
    public static final int NO_OWNER = 0;

    /** Smallest number of slots. */
    public static final int SLOTS_MIN = 256;

    /** Largest number of slots. */
    public static final int SLOTS_MAX = 65_536;

    /** Largest pool ID that fits the switch's hash basis and the flow cookie. */
    public static final int POOL_ID_MAX = 65_535;

    private final PoolDefinition definition;
    private final int[] owners;

    SlotTable(PoolDefinition definition, int[] owners) {
        this.definition = definition;
        this.owners = owners;
    }

    /** Builds the table for a definition. {@link TableBuilder} is faster for successive tables of one pool. */
    public static SlotTable build(PoolDefinition definition) {
        return new TableBuilder().build(definition);
    }

    /**
     * Creates the table that a switch holds.
     *
     * @param definition the expected definition; supplies M and the keys for the digest
     * @param ownersBySlot member ID by slot 0..M-1; a missing slot is unowned
     * @throws IllegalArgumentException if a slot is outside the table
     */
    public static SlotTable readBack(PoolDefinition definition, SortedMap<Integer, Integer> ownersBySlot) {
        int slots = definition.slots();
        int[] owners = new int[slots];
        ownersBySlot.forEach((slot, owner) -> {
            if (slot < 0 || slot >= slots) {
                throw new IllegalArgumentException("slot %d is outside 0..%d".formatted(slot, slots - 1));
            }
            owners[slot] = owner;
        });
        return new SlotTable(definition, owners);
    }

    /** Creates the table that a switch holds, from the member ID or {@link #NO_OWNER} of each slot. */
    public static SlotTable readBack(PoolDefinition definition, IntUnaryOperator owner) {
        int[] owners = new int[definition.slots()];
        Arrays.setAll(owners, owner);
        return new SlotTable(definition, owners);
    }

    /**
     * Creates a table that no definition produces, such as the previous owners of a handover.
     *
     * @param slots M, a power of two in 256..65536
     * @param owner returns the member ID for a slot, or {@link #NO_OWNER}
     */
    public static SlotTable of(int poolId, int slots, IntUnaryOperator owner) {
        var definition = new PoolDefinition(HashAlgoVersion.V1, poolId, slots, List.of());
        int[] owners = new int[slots];
        Arrays.setAll(owners, owner);
        return new SlotTable(definition, owners);
    }

    /**
     * Checks that M is a power of two in 256..65536.
     *
     * @throws InvalidTableException if it is not
     */
    public static void requireSlots(int slots) {
        if (!allowsSlots(slots)) {
            throw new TableError.SlotsNotAllowed(slots).exception();
        }
    }

    /** Returns true if M is a power of two in 256..65536. */
    public static boolean allowsSlots(int slots) {
        return slots >= SLOTS_MIN && slots <= SLOTS_MAX && Integer.bitCount(slots) == 1;
    }

    /** Returns the definition. For a table read back from a switch, this is the expected definition. */
    public PoolDefinition definition() {
        return definition;
    }

    /** Returns M. */
    public int slots() {
        return owners.length;
    }

    /** Returns the member id that owns the slot, or {@link #NO_OWNER}. */
    public int owner(int slot) {
        return owners[slot];
    }

    /**
     * Returns a larger table that gives every packet the same owner. A packet's slot is its hash modulo the slot count,
     * so each slot of the larger table maps to one slot of this table.
     *
     * @param larger number of slots, a power of two, not less than M
     */
    public SlotTable spread(int larger) {
        if (larger < owners.length) {
            throw new IllegalArgumentException(
                    "a table of %d slots cannot be spread over %d".formatted(owners.length, larger));
        }
        if (larger == owners.length) {
            return this;
        }
        int[] spread = new int[larger];
        for (int slot = 0; slot < larger; slot++) {
            spread[slot] = owners[slot % owners.length];
        }
        return new SlotTable(
                new PoolDefinition(definition.version(), definition.poolId(), larger, definition.members()), spread);
    }

    /** Returns true if no slot has an owner: nothing is forwarded. */
    public boolean isEmpty() {
        return Arrays.stream(owners).allMatch(owner -> owner == NO_OWNER);
    }

    /** Returns the number of slots per member id, unowned slots left out. */
    public SortedMap<Integer, Integer> slotsByMember() {
        OwnerIndex index = new OwnerIndex(definition.members().size());
        int[] counts = new int[owners.length];
        for (int owner : owners) {
            if (owner != NO_OWNER) {
                counts[index.number(owner)]++;
            }
        }
        SortedMap<Integer, Integer> slots = new TreeMap<>();
        for (int number = 0; number < index.size(); number++) {
            slots.put(index.id(number), counts[number]);
        }
        return Collections.unmodifiableSortedMap(slots);
    }

    /** Returns the digest of the table: version 1 over the ids of the owners, version 2 over their keys. */
    public Digest digest() {
        return switch (definition.version()) {
            case V1 -> DigestBytes.ofIds(owners);
            case V2 -> DigestBytes.ofKeys(definition, owners);
        };
    }

    /** Returns true if every slot has the same owner. */
    @Override
    public boolean equals(Object other) {
        return other instanceof SlotTable table && Arrays.equals(owners, table.owners);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(owners);
    }

    /** Returns M, the counts and the digest. */
    @Override
    public String toString() {
        return "SlotTable[slots=%d, slotsByMember=%s, digest=%s]".formatted(slots(), slotsByMember(), digest());
    }
}
