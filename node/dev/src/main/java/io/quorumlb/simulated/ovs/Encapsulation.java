package io.quorumlb.simulated.ovs;

import io.quorumlb.ovs.connection.CopyFrame;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import java.util.List;

/**
 * Adds and removes one network service header (NSH) with its outer Ethernet header. The inner IP fields stay in place,
 * where no flow can match them while the EtherType is that of NSH.
 */
final class Encapsulation {
    /** One word for each hidden field, and one for the mark of a missing Ethernet header. */
    static final int WORDS = 5;

    private static final List<Field> HIDDEN = List.of(Field.ETH_SRC, Field.ETH_DST, Field.ETH_TYPE, Field.TCP_FLAGS);
    private static final List<Field> NSH =
            List.of(Field.NSH_SPI, Field.NSH_SI, Field.NSH_C1, Field.NSH_C2, Field.NSH_C3, Field.NSH_C4);
    private static final int WITHOUT_ETHERNET = FieldIndex.ENCAPSULATED + WORDS - 1;
    private static final int TYPE = FieldIndex.of(Field.ETH_TYPE);

    private Encapsulation() {}

    static void add(Action.Header header, long[] fields) {
        if (header == Action.Header.ETHERNET) {
            require(fields[WITHOUT_ETHERNET] == 1);
            fields[WITHOUT_ETHERNET] = 0;
            return;
        }
        require(fields[TYPE] != CopyFrame.ETHERTYPE);
        for (int i = 0; i < HIDDEN.size(); i++) {
            fields[FieldIndex.ENCAPSULATED + i] = fields[FieldIndex.of(HIDDEN.get(i))];
            fields[FieldIndex.of(HIDDEN.get(i))] = 0;
        }
        fields[TYPE] = CopyFrame.ETHERTYPE;
        fields[WITHOUT_ETHERNET] = 1;
    }

    /** Removes the outermost header. */
    static void remove(long[] fields) {
        require(fields[TYPE] == CopyFrame.ETHERTYPE);
        if (fields[WITHOUT_ETHERNET] == 0) {
            fields[WITHOUT_ETHERNET] = 1;
            return;
        }
        fields[WITHOUT_ETHERNET] = 0;
        NSH.forEach(field -> fields[FieldIndex.of(field)] = 0);
        for (int i = 0; i < HIDDEN.size(); i++) {
            fields[FieldIndex.of(HIDDEN.get(i))] = fields[FieldIndex.ENCAPSULATED + i];
            fields[FieldIndex.ENCAPSULATED + i] = 0;
        }
    }

    private static void require(boolean supported) {
        if (!supported) {
            throw new IllegalStateException("the simulated switch supports only Ethernet in NSH in Ethernet");
        }
    }
}
