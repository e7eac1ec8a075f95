package io.quorumlb.node.announce;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Announces VIPs through BIRD 2, over its control socket.
 *
 * <p>BIRD's configuration has {@code protocol static vips}, and {@code vips6} for IPv6. Each includes a route file that
 * this class writes. The class is stateless: every call compares the desired routes with BIRD's.
 */
public final class BirdAnnouncer implements Announcer {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final Path socket;
    private final List<BirdRoutes> protocols;
    private final RouteLease lease;

    /**
     * Creates an announcer without connecting.
     *
     * @param socket BIRD's control socket
     * @param includes the route file per address family, included in its static protocol
     * @param lease the lease file, rewritten with a higher number at each renewal
     */
    public BirdAnnouncer(Path socket, SortedMap<IpFamily, Path> includes, Path lease) {
        this(socket, includes, lease, Optional.empty());
    }

    /**
     * Creates an announcer whose watchdog may also watch the switch.
     *
     * @param switchPidFile the PID file of ovs-vswitchd, if the uplink is shared
     */
    public BirdAnnouncer(Path socket, SortedMap<IpFamily, Path> includes, Path lease, Optional<Path> switchPidFile) {
        this.socket = socket;
        List<BirdRoutes> found = new ArrayList<>();
        includes.forEach((family, include) -> found.add(new BirdRoutes(family, new AtomicTextFile(include))));
        this.protocols = List.copyOf(found);
        this.lease = new RouteLease(new AtomicTextFile(lease), socket, switchPidFile.map(AtomicTextFile::new));
    }

    @Override
    public AnnounceResult announce(SortedSet<IpAddress> vips, SortedSet<IpAddress> backups) {
        if (vips.isEmpty()) {
            return withdraw();
        }
        SortedSet<IpAddress> unsupported = new TreeSet<>(vips);
        protocols.forEach(protocol -> unsupported.removeAll(protocol.ofFamily(vips)));
        if (!unsupported.isEmpty()) {
            return new AnnounceResult(
                    false,
                    "cannot announce VIP %s: no route file is configured for its address family"
                            .formatted(unsupported.first()));
        }
        try (BirdSession bird = BirdSession.open(socket, TIMEOUT)) {
            try {
                reconcile(bird, vips, backups);
            } catch (BirdException e) {
                // A peer's failover changes only path lengths, and must not cost this node its lease.
                if (!exports(bird, vips)) {
                    throw e;
                }
                return new AnnounceResult(renewLease().announced(), e.getMessage());
            }
        } catch (BirdException e) {
            return new AnnounceResult(false, e.getMessage());
        } catch (IOException e) {
            return new AnnounceResult(false, unwritable(e));
        }
        return renewLease();
    }

    private boolean exports(BirdSession bird, SortedSet<IpAddress> vips) throws BirdException {
        for (BirdRoutes protocol : protocols) {
            SortedSet<IpAddress> wanted = protocol.ofFamily(vips);
            if (protocol.up(bird)
                    ? !BirdRoutes.routes(bird, protocol.protocol()).equals(wanted)
                    : !wanted.isEmpty()) {
                return false;
            }
        }
        return true;
    }

    private static String unwritable(IOException e) {
        return "cannot write the route file (%s): check the directory and its permissions".formatted(e.getMessage());
    }

    private AnnounceResult renewLease() {
        try {
            lease.renew();
            return new AnnounceResult(true, "");
        } catch (IOException e) {
            return new AnnounceResult(
                    true,
                    "cannot write %s (%s): check the directory and its permissions; the watchdog will withdraw the VIPs"
                            .formatted(lease.file().path(), e.getMessage()));
        }
    }

    @Override
    public AnnounceResult renew() {
        try (BirdSession bird = BirdSession.open(socket, TIMEOUT)) {
            boolean up = false;
            for (BirdRoutes protocol : protocols) {
                up |= protocol.up(bird);
            }
            return up ? renewLease() : new AnnounceResult(false, "");
        } catch (BirdException e) {
            return new AnnounceResult(false, e.getMessage());
        }
    }

    @Override
    public AnnounceResult restore() {
        try (BirdSession bird = BirdSession.open(socket, TIMEOUT)) {
            for (BirdRoutes protocol : protocols) {
                if (protocol.leaseExpired(bird)) {
                    protocol.enable(bird);
                }
            }
        } catch (BirdException e) {
            return new AnnounceResult(false, e.getMessage());
        }
        return renew();
    }

    @Override
    public AnnounceResult withdraw() {
        // Empty the files first, even if BIRD is down: a reload or start enables the protocols with the files' content.
        String problem = "";
        for (BirdRoutes protocol : protocols) {
            try {
                protocol.writeRoutes(BirdRoutes.Desired.NONE);
            } catch (IOException e) {
                problem = unwritable(e);
            }
        }
        try (BirdSession bird = BirdSession.open(socket, TIMEOUT)) {
            for (BirdRoutes protocol : protocols) {
                protocol.disable(bird);
            }
            return new AnnounceResult(false, problem);
        } catch (BirdException e) {
            return new AnnounceResult(
                    false, e.getMessage() + "; could not withdraw the routes that it may still announce");
        }
    }

    void reconcile(BirdSession bird, SortedSet<IpAddress> vips, SortedSet<IpAddress> backups)
            throws BirdException, IOException {
        boolean differs = false;
        for (BirdRoutes protocol : protocols) {
            BirdRoutes.Desired routes = protocol.desired(vips, backups);
            if (!routes.isEmpty()) {
                differs |= !protocol.holds(bird, routes);
            } else if (protocol.state(bird).isPresent()) {
                protocol.disable(bird);
            }
        }
        if (differs) {
            configure(bird, vips, backups);
        }
        for (BirdRoutes protocol : protocols) {
            BirdRoutes.Desired routes = protocol.desired(vips, backups);
            // Write the file even if nothing is announced: a later `configure` may enable a protocol that is down.
            protocol.writeRoutes(routes);
            if (!routes.isEmpty()) {
                protocol.enable(bird);
            }
        }
    }

    private void configure(BirdSession bird, SortedSet<IpAddress> vips, SortedSet<IpAddress> backups)
            throws BirdException, IOException {
        try {
            for (BirdRoutes protocol : protocols) {
                protocol.prepare(bird, protocol.desired(vips, backups));
            }
            bird.require("configure");
        } finally {
            for (BirdRoutes protocol : protocols) {
                protocol.writeRoutes(protocol.desired(vips, backups));
            }
        }
        for (BirdRoutes protocol : protocols) {
            BirdRoutes.Desired routes = protocol.desired(vips, backups);
            if (!routes.isEmpty() && !protocol.holds(bird, routes)) {
                throw new BirdException("BIRD has not loaded the VIPs: its configuration must include %s in '%s'"
                        .formatted(protocol.include().path(), protocol.declaration()));
            }
        }
    }
}
