package io.quorumlb.node.setup;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.nftables.ClientRateTable;
import io.quorumlb.linux.nftables.LeaseTable;
import io.quorumlb.linux.redirect.PlainVeth;
import io.quorumlb.net.ClientRateTag;
import io.quorumlb.net.LeaseUpdate;
import java.util.List;

/** The veth pairs through which the switch passes packets to an nftables table. Each exists only while it is in use. */
public enum FilterPair {
    /** Both ends are ports of the bridge. */
    CLIENT_RATE("client rate limits", ClientRateTag.SEND_PORT, ClientRateTag.RETURN_PORT),
    /** Only the first end is a port of the bridge. */
    LEASE("the lease gate", LeaseUpdate.SWITCH_PORT, LeaseUpdate.GATE);

    final String purpose;
    private final String first;
    private final String second;

    FilterPair(String purpose, String first, String second) {
        this.purpose = purpose;
        this.first = first;
        this.second = second;
    }

    PlainVeth veth() {
        return new PlainVeth(first, second);
    }

    /** Returns the ends that are ports of the bridge. */
    List<String> ports() {
        return this == LEASE ? List.of(first) : List.of(first, second);
    }

    /** Loads the table if it differs, and describes the difference. The renewals of the lease repair their own table. */
    String repairTable() throws LinuxException {
        String drift = this == LEASE ? "" : ClientRateTable.drift();
        if (drift.isEmpty()) {
            return "";
        }
        ClientRateTable.load();
        return "nftables table %s: %s".formatted(ClientRateTable.NAME, drift);
    }

    boolean hasTable() throws LinuxException {
        return this == LEASE ? LeaseTable.isLoaded() : ClientRateTable.isLoaded();
    }

    void removeTable() throws LinuxException {
        switch (this) {
            case CLIENT_RATE -> ClientRateTable.remove();
            case LEASE -> LeaseTable.remove();
        }
    }
}
