package io.quorumlb.node.core.network.state;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The MAC addresses in a node's neighbour table. Two are equal if no MAC address changed between them. */
public final class NeighbourMacs {
    private final KnownNeighbours table;

    public NeighbourMacs(KnownNeighbours table) {
        this.table = table;
    }

    /** Returns the MAC address to use for an address; empty while it is unresolved. */
    public Optional<MacAddress> mac(String interfaceName, IpAddress address) {
        return table.mac(interfaceName, address);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NeighbourMacs macs && macs.table.version() == table.version();
    }

    @Override
    public int hashCode() {
        return Long.hashCode(table.version());
    }

    @Override
    public String toString() {
        return "version " + table.version();
    }
}
