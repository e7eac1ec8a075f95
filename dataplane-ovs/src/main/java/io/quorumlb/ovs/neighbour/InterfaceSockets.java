package io.quorumlb.ovs.neighbour;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.Pollable;
import io.quorumlb.linux.network.NetworkInterfaces;
import io.quorumlb.linux.socket.PacketSocket;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.packet.ArpFrame;
import io.quorumlb.ovs.packet.NeighbourFrame;
import io.quorumlb.ovs.packet.NeighbourRequest;
import io.quorumlb.ovs.packet.NeighbourUpdate;
import io.quorumlb.ovs.packet.NeighbourUpdate.Origin;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The ARP and ND packet sockets of one interface. One thread opens, reads and closes them; any thread may send. */
final class InterfaceSockets {
    private static final int FRAMES_PER_ROUND_MAX = 64;
    private static final int NO_INDEX = -1;

    private final String name;
    private int index = NO_INDEX;
    private Optional<PacketSocket> arp = Optional.empty();
    private Optional<PacketSocket> advertisements = Optional.empty();

    InterfaceSockets(String name) {
        this.name = name;
    }

    String name() {
        return name;
    }

    /** Returns the interface index, or -1 while the sockets are closed. */
    int index() {
        return index;
    }

    List<Pollable> channels() {
        return Stream.of(arp, advertisements)
                .flatMap(Optional::stream)
                .map(Pollable.class::cast)
                .toList();
    }

    /** Opens the sockets, or reopens them if the interface was recreated. Returns an error message on failure. */
    synchronized Optional<String> open() {
        try {
            int now = NetworkInterfaces.index(name);
            if (now != index) {
                close();
            }
            if (arp.isEmpty()) {
                arp = Optional.of(PacketSocket.open(now, PacketSocket.Kind.ARP));
                advertisements = Optional.of(PacketSocket.open(now, PacketSocket.Kind.NEIGHBOUR_ADVERTISEMENT));
                index = now;
            }
            return Optional.empty();
        } catch (LinuxException e) {
            if (!e.noInterface() && advertisements.isPresent()) {
                // The process has no free file descriptor for the lookup. The open sockets keep working.
                return Optional.empty();
            }
            close();
            return Optional.of("cannot resolve neighbours on %s: %s".formatted(name, e.getMessage()));
        }
    }

    /** Sends a request and returns true on success. */
    synchronized boolean send(NeighbourRequest request) {
        Optional<PacketSocket> socket = request.target() instanceof Ipv4Address ? arp : advertisements;
        try {
            if (socket.isPresent()) {
                socket.get().send(request.frame());
                return true;
            }
        } catch (LinuxException _) {
            // The queue is full or the interface is down. The request is retried soon, and open() reports a lasting
            // error.
        }
        return false;
    }

    /** Reads a bounded number of pending frames. Closes the sockets on an error. */
    void read(Consumer<NeighbourUpdate> updates) {
        try {
            if (arp.isPresent()) {
                read(
                        arp.get(),
                        frame -> ArpFrame.parse(frame).ifPresent(it -> report(it.sender(), it.senderMac(), updates)));
            }
            if (advertisements.isPresent()) {
                read(
                        advertisements.get(),
                        frame -> NeighbourFrame.parse(frame).ifPresent(it -> onAdvertisement(it, updates)));
            }
        } catch (LinuxException _) {
            // The interface is down or gone. The next call of open() reopens the sockets.
            close();
        }
    }

    private static void read(PacketSocket socket, Consumer<byte[]> frames) throws LinuxException {
        for (int i = 0; i < FRAMES_PER_ROUND_MAX; i++) {
            Optional<byte[]> frame = socket.read();
            if (frame.isEmpty()) {
                return;
            }
            frames.accept(frame.get());
        }
    }

    private void onAdvertisement(NeighbourFrame frame, Consumer<NeighbourUpdate> updates) {
        if (frame instanceof NeighbourFrame.Advertisement it) {
            it.targetMac().ifPresent(mac -> report(it.target(), mac, updates));
        }
    }

    private void report(IpAddress address, MacAddress mac, Consumer<NeighbourUpdate> updates) {
        if (mac.isUnicast()) {
            updates.accept(new NeighbourUpdate(name, address, mac, Origin.NETWORK));
        }
    }

    synchronized void close() {
        Stream.of(arp, advertisements).flatMap(Optional::stream).forEach(InterfaceSockets::closeQuietly);
        arp = Optional.empty();
        advertisements = Optional.empty();
        index = NO_INDEX;
    }

    private static void closeQuietly(PacketSocket socket) {
        try {
            socket.close();
        } catch (LinuxException _) {
            // A failed close cannot be handled.
        }
    }
}
