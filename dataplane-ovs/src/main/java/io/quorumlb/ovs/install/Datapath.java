package io.quorumlb.ovs.install;

import io.quorumlb.net.LeaseUpdate;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.hash.Fingerprint;
import java.util.Optional;
import java.util.SortedSet;

/**
 * The switch that a node forwards with. Calls block and have a deadline; make them from virtual threads. Calls are
 * serialised. After a failure the next call opens a new connection, and any cached view of the switch is invalid.
 */
public interface Datapath extends AutoCloseable {
    /**
     * Reads all flows and ports from the switch. Flows that are known to be unchanged need not be dumped again.
     *
     * @throws DatapathException if the switch cannot be read in full
     */
    SwitchSnapshot readBack() throws DatapathException;

    /**
     * Takes one short step of {@link #readBack()}. Returns empty if the caller must call again; it may install and read
     * back changes in between.
     *
     * @throws DatapathException if the switch cannot be read
     */
    default Optional<SwitchSnapshot> readBackPart() throws DatapathException {
        return Optional.of(readBack());
    }

    /**
     * Reads the flows of the given pools, with all ports, groups and meters. Foreign flows are left out. The cost is
     * proportional to the last change; whatever it did not write may date from the last {@link #readBack()}.
     *
     * @param pools pool IDs
     * @throws DatapathException if the switch cannot be read, or the connection has changed since the last {@link
     *     #readBack()}, which invalidates the cached flows of the other pools
     */
    SwitchSnapshot readBack(SortedSet<Integer> pools) throws DatapathException;

    /**
     * Applies a delta atomically and returns once it is in effect: the bundle is committed, the barrier reply has
     * arrived and the cached datapath flows are revalidated. An empty delta does nothing.
     *
     * @throws DatapathException if the switch rejected the change, or it is unknown whether the change was committed or
     *     is in effect
     */
    void install(FlowDelta delta) throws DatapathException;

    /**
     * Writes to the lease gate behind the switch, at most once. It waits neither for the switch nor for other calls.
     *
     * @throws DatapathException if the kernel rejected the update
     */
    void writeLease(LeaseUpdate update) throws DatapathException;

    /**
     * Measures the switch's hashes on the corpus. The switch must hold the fingerprint group and flows. Runs
     * concurrently with other calls.
     *
     * @param source Ethernet source of the frames
     * @param destination Ethernet destination of the frames
     * @throws DatapathException if the switch could not be queried; a datapath without a usable hash is not a failure
     */
    Fingerprint fingerprint(MacAddress source, MacAddress destination) throws DatapathException;

    /**
     * Sends a frame out of a port unchanged, bypassing all tables. Delivery is not confirmed: if the port does not
     * exist, the frame is dropped.
     *
     * @param port OpenFlow port number
     * @param frame Ethernet frame without its check sequence
     * @throws DatapathException if the switch rejected the request or did not respond
     */
    void packetOut(int port, byte[] frame) throws DatapathException;

    /** Returns the switch's connection table. Its calls run concurrently with the others. */
    ConnectionTable connections();

    /** Returns whether the switch is connected and has responded recently. */
    boolean connected();

    /**
     * Returns the number of flow-mods sent for changes since startup. A restart that changes nothing leaves it at zero.
     */
    long flowModsSent();

    /** Closes the connection; later calls fail. The flows stay in the switch. */
    @Override
    void close();
}
