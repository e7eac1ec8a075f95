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
import java.util.stream.Stream;

/**
 * Digests of a switch's hash results for the {@link Corpus}. Switches with equal fingerprints map every connection to
 * the same slot.
 *
 * @param table digest of the flow table hashes, for every choice of hash fields
 * @param datapath digest of the datapath hash; empty if it could not be measured
 * @param datapathError readable reason why {@code datapath} is empty; otherwise empty
 * @param mark digest of the packet marks; empty if the node cannot use them
 * @param markError readable reason why {@code mark} is empty on the kernel datapath; otherwise empty
 */
public record Fingerprint(
        Digest table, Optional<Digest> datapath, String datapathError, Optional<Digest> mark, String markError) {
    /** Creates the fingerprint of a userspace datapath, which never sees a packet mark. */
    public Fingerprint(Digest table, Optional<Digest> datapath, String datapathError) {
        this(table, datapath, datapathError, Optional.empty(), "");
    }

    /** Creates such a fingerprint with both digests. */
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

    /** Returns this fingerprint with the packet marks of the corpus. */
    public Fingerprint withMarks(List<Integer> marks) {
        List<Integer> halves = marks.stream()
                .flatMap(value -> Stream.of(value >>> Short.SIZE, value & 0xffff))
                .toList();
        return new Fingerprint(table, datapath, datapathError, Optional.of(digest(halves)), "");
    }

    /** Returns this fingerprint with the packet marks of {@link SlotFormula}. */
    public Fingerprint withPredictedMarks() {
        return withMarks(Corpus.tuples(Corpus.FINGERPRINT_TUPLES).stream()
                .map(SlotFormula::mark)
                .toList());
    }

    /** Returns this fingerprint for a kernel datapath that gets no packet marks. */
    public Fingerprint withMarkError(String reason) {
        return new Fingerprint(table, datapath, datapathError, Optional.empty(), reason);
    }

    /** Returns true if no measurement failed. */
    public boolean isComplete() {
        return datapath.isPresent() && markError.isEmpty();
    }

    /** Returns true if this switch supports the slot function. */
    public boolean supports(SlotFunction function) {
        return measured(function).isPresent();
    }

    /** Returns the reason why this switch does not support the slot function; empty if it does. */
    public String error(SlotFunction function) {
        return switch (function) {
            case MULTIPATH -> "";
            case DP_HASH -> datapathError;
            case PACKET_MARK ->
                mark.isEmpty() && markError.isEmpty()
                        ? "it needs the kernel datapath; set dataplane.datapathType to 'system' on that node, or choose another function with 'lbctl cluster slot-function'"
                        : markError;
        };
    }

    /** Returns true if both switches support the slot function and map every connection to the same slot with it. */
    public boolean agrees(Fingerprint other, SlotFunction function) {
        return supports(function)
                && table.equals(other.table)
                && measured(function).equals(other.measured(function));
    }

    private Optional<Digest> measured(SlotFunction function) {
        return switch (function) {
            case MULTIPATH -> Optional.of(table);
            case DP_HASH -> datapath;
            case PACKET_MARK -> mark;
        };
    }

    /**
     * Returns a single digest, for display, that nodes must agree on under a slot function; empty if this switch does
     * not support the function.
     */
    public Optional<Digest> of(SlotFunction function) {
        return switch (function) {
            case MULTIPATH -> Optional.of(table);
            case DP_HASH, PACKET_MARK -> measured(function).map(other -> combine(table, other));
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
