package io.quorumlb.node.probe;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.network.InterfaceCounters;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.ovs.neighbour.EchoSender;
import io.quorumlb.ovs.packet.EchoBurst;
import io.quorumlb.ovs.packet.LinkReading;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Performs the echo rounds of a node's links, at most one at a time for each link and purpose. Thread-safe. */
public final class LinkEchoes implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LinkEchoes.class);

    private record Channel(Attachment link, EchoBurst.Purpose purpose) {}

    private final Map<Channel, EchoSender> idle = new HashMap<>();
    private final Set<Channel> busy = new HashSet<>();
    private boolean closed;

    /**
     * Runs one round. Blocks in native calls, so it must not run on a virtual thread.
     *
     * @return empty after a local error, or if the previous such round has not ended
     */
    public Optional<NodeEvent.EchoesFinished> send(NodeEffect.SendEchoes round) {
        Attachment link = round.link();
        var channel = new Channel(link, round.purpose());
        EchoSender sender = acquire(channel).orElse(null);
        if (sender == null) {
            return Optional.empty();
        }
        try {
            InterfaceCounters local = InterfaceCounters.read(link.interfaceName());
            InterfaceCounters nic = link.shared() ? local : InterfaceCounters.read(link.port());
            return Optional.of(new NodeEvent.EchoesFinished(
                    round.purpose(),
                    link,
                    new LinkReading(local.mtu(), nic.packets(), nic.bytes()),
                    sender.send(local.index(), local.mtu(), round.mac(), round.bursts(), EchoBurst.TIMEOUT)));
        } catch (LinuxException e) {
            LOG.debug("echo requests on {} not sent: {}", link.interfaceName(), e.getMessage());
            return Optional.empty();
        } finally {
            release(channel, sender);
        }
    }

    private synchronized Optional<EchoSender> acquire(Channel channel) {
        if (!busy.add(channel)) {
            return Optional.empty();
        }
        EchoSender sender = idle.remove(channel);
        return Optional.of(sender == null ? new EchoSender() : sender);
    }

    private synchronized void release(Channel channel, EchoSender sender) {
        busy.remove(channel);
        idle.put(channel, sender);
        if (closed) {
            close();
        }
    }

    /** Closes the sockets, those of a running round at its end. */
    @Override
    public synchronized void close() {
        closed = true;
        idle.values().forEach(EchoSender::close);
        idle.clear();
    }
}
