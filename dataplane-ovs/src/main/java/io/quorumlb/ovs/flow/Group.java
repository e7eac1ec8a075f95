package io.quorumlb.ovs.flow;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

/**
 * An OpenFlow select group with a single bucket. Two groups are equal if the switch would treat packets alike.
 *
 * @param id group ID, unsigned 32 bits; it also identifies the owner, because groups have no cookie
 * @param selection the selection method, evaluated before the actions
 * @param actions the bucket's actions, in order
 */
public record Group(int id, Selection selection, List<Action> actions) {
    public Group {
        actions = Collections.unmodifiableList(new ArrayList<>(actions));
    }

    /** The selection method of a group. */
    public sealed interface Selection {
        /**
         * The datapath hash of the packet, readable as {@link Field#DP_HASH}.
         *
         * @param algorithm hash algorithm, 1 is {@code OVS_HASH_ALG_SYM_L4}
         * @param basis salt, 0..65535
         */
        record DatapathHash(int algorithm, int basis) implements Selection {
            private static final int BASIS_MAX = 0xffff;

            /** Checks the range of the basis. */
            public DatapathHash {
                if (basis < 0 || basis > BASIS_MAX) {
                    throw new IllegalArgumentException("dp_hash: basis must be 0..65535, got " + basis);
                }
            }

            /** Returns the value of {@code selection_method_param}. */
            public long parameter() {
                return ((long) algorithm << 32) | basis;
            }

            @Override
            public String toString() {
                return "type=select,selection_method=dp_hash,selection_method_param=" + parameter();
            }
        }

        /**
         * A group found in a switch that this program never writes.
         *
         * @param bytes the whole description, in hexadecimal
         */
        record Unrecognised(String bytes) implements Selection {
            @Override
            public String toString() {
                return "group(" + bytes + ")";
            }
        }
    }

    /** Returns the group in {@code ovs-ofctl} syntax. */
    @Override
    public String toString() {
        return "group_id=" + Integer.toUnsignedString(id) + "," + selection + ",bucket=bucket_id=0,weight=1,actions="
                + actions.stream().map(Action::toString).collect(Collectors.joining(","));
    }
}
