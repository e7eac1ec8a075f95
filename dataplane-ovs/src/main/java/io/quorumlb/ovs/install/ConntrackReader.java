package io.quorumlb.ovs.install;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.ConntrackListing;
import io.quorumlb.ovs.connection.StoredEntry;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.unixctl.UnixControl;
import io.quorumlb.ovs.unixctl.UnixControlException;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Lists conntrack zones, one at a time. The userspace datapath lists them through a control connection of their own.
 * The kernel's entries are read directly: through Open vSwitch, a large table would block its OpenFlow connections for
 * seconds.
 */
final class ConntrackReader implements AutoCloseable {
    /** The entries of a listing take about 100 bytes of heap each. */
    private static final int KERNEL_ENTRIES_MAX = 1 << 20;

    /** A control connection, and the type that the bridge had when it was opened. */
    private record Session(UnixControl control, DatapathType datapath) {}

    private final OvsBridge bridge;
    private final OvsDatapath.KernelZones kernel;
    private final ReentrantLock lock = new ReentrantLock(true);
    private volatile @Nullable Session session;

    ConntrackReader(OvsBridge bridge, OvsDatapath.KernelZones kernel) {
        this.kernel = kernel;
        this.bridge = bridge;
    }

    /** Returns the bridge's datapath type. */
    DatapathType datapath() throws DatapathException {
        lock.lock();
        try {
            return session().datapath();
        } catch (UnixControlException failed) {
            throw failure("read the datapath type", failed);
        } finally {
            lock.unlock();
        }
    }

    /** Returns the entries of the connection table in a zone. */
    List<StoredEntry> read(int zone) throws DatapathException {
        lock.lock();
        try {
            Session open = session();
            return open.datapath() == DatapathType.SYSTEM
                    ? fromKernel(zone)
                    : open.control()
                            .call("dpctl/dump-conntrack", "-s", "netdev@ovs-netdev", "zone=" + zone)
                            .lines()
                            .flatMap(line -> ConntrackListing.parse(line).stream())
                            .toList();
        } catch (UnixControlException | LinuxException | IllegalArgumentException failed) {
            close();
            throw failure("list conntrack zone " + zone, failed);
        } finally {
            lock.unlock();
        }
    }

    private List<StoredEntry> fromKernel(int zone) throws LinuxException {
        return kernel.read(zone, KERNEL_ENTRIES_MAX).stream()
                .map(found -> new StoredEntry(
                        new ConnectionEntry(
                                found.protocol(),
                                found.source(),
                                found.sourcePort(),
                                found.destination(),
                                found.destinationPort(),
                                found.mark(),
                                found.labelHigh(),
                                found.labelLow()),
                        found.secondsLeft()))
                .filter(stored -> stored.entry().listener() != 0)
                .toList();
    }

    private Session session() throws UnixControlException {
        Session open = session;
        if (open != null && open.control().isOpen()) {
            return open;
        }
        UnixControl control = UnixControl.open(bridge.controlSocket(), bridge.timeout());
        try {
            String type =
                    BridgeTypes.parse(control.call("dpif/show"), bridge.name()).datapath();
            if (type.isEmpty()) {
                throw new UnixControlException("the bridge does not exist");
            }
            open = new Session(
                    control, type.equals(DatapathType.SYSTEM.ovsName()) ? DatapathType.SYSTEM : DatapathType.NETDEV);
            session = open;
            return open;
        } catch (UnixControlException failed) {
            control.close();
            throw failed;
        }
    }

    private DatapathException failure(String verb, Exception cause) {
        return new DatapathException(
                DatapathException.Outcome.UNREACHABLE,
                "cannot %s of bridge %s: %s".formatted(verb, bridge.name(), cause.getMessage()),
                cause);
    }

    /** Closes the control connection. The next call opens a new one. */
    @Override
    public void close() {
        Session open = session;
        if (open != null) {
            open.control().close();
        }
        session = null;
    }
}
