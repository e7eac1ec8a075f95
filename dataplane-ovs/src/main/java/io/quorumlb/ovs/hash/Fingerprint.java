package io.quorumlb.ovs.hash;

import io.quorumlb.maglev.Digest;
import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.SlotFunction;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * Digests of a switch's hash results for the {@link Corpus}. Switches with equal fingerprints map every connection to
 * the same slot.
 *
 * @param table digest of the flow table hashes, for every choice of hash fields
 * @param datapath digest of the datapath hash; empty if it could not be measured
 * @param datapathError readable reason why {@code datapath} is empty; otherwise empty
 */
public record Fingerprint(Digest table, Optional<Digest> datapath, String datapathError) {
    /** Creates a fingerprint with both digests. */
    public Fingerprint(Digest table, Digest datapath) {
        this(table, Optional.of(datapath), "");
    }

    /** Returns the fingerprint of a switch whose hashes are those of {@link SlotFormula}. */
    public static Fingerprint predicted() {
        return predicted(Corpus.FINGERPRINT_TUPLES);
    }

    /** Returns the predicted fingerprint for the first {@code count} tuples of the corpus. */
    public static Fingerprint predicted(int count) {
        List<Tuple> corpus = Corpus.tuples(count);
        List<Integer> table = new ArrayList<>();
        List<Integer> datapath = new ArrayList<>();
        for (int index = 0; index < corpus.size(); index++) {
            Tuple tuple = corpus.get(index);
            for (HashFields fields : HashFields.values()) {
                table.add(SlotFormula.slot(
                        SlotFunction.MULTIPATH, fields, tuple, Corpus.tableBasis(index), Corpus.SLOTS));
            }
            if (tuple.protocol() == Tuple.TCP) {
                datapath.add(SlotFormula.slot(
                        SlotFunction.DP_HASH, HashFields.FIVE_TUPLE, tuple, Corpus.DATAPATH_BASIS, Corpus.SLOTS));
            }
        }
        return new Fingerprint(digest(table), digest(datapath));
    }

    /** Returns true if this switch supports the slot function. */
    public boolean supports(SlotFunction function) {
        return switch (function) {
            case MULTIPATH -> true;
            case DP_HASH -> datapath.isPresent();
        };
    }

    /** Returns true if both switches support the slot function and map every connection to the same slot with it. */
    public boolean agrees(Fingerprint other, SlotFunction function) {
        return supports(function)
                && table.equals(other.table)
                && (function == SlotFunction.MULTIPATH || datapath.equals(other.datapath));
    }

    /**
     * Returns a single digest, for display, that nodes must agree on under a slot function; empty if this switch does
     * not support the function.
     */
    public Optional<Digest> of(SlotFunction function) {
        return switch (function) {
            case MULTIPATH -> Optional.of(table);
            case DP_HASH -> datapath.map(other -> combine(table, other));
        };
    }

    private static Digest combine(Digest table, Digest datapath) {
        MessageDigest sum = sha256();
        sum.update(HexFormat.of().parseHex(table.hex()));
        sum.update(HexFormat.of().parseHex(datapath.hex()));
        return new Digest(HexFormat.of().formatHex(sum.digest()));
    }

    /** Returns the digest of a list of slots in corpus order. */
    public static Digest digest(List<Integer> slots) {
        MessageDigest sum = sha256();
        for (int slot : slots) {
            sum.update((byte) (slot >>> 8));
            sum.update((byte) slot);
        }
        return new Digest(HexFormat.of().formatHex(sum.digest()));
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}
