package io.quorumlb.node.core.network;

import io.quorumlb.net.IpFamily;
import io.quorumlb.node.core.network.state.RecentFrames;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.packet.AddressFrame;
import io.quorumlb.ovs.packet.NeighbourRequest;
import java.time.Duration;
import java.util.List;

/**
 * Limits the ARP frames that a node sends, and separately its ND frames. ARP inspection disables a switch port above 15
 * frames per second. All links share the budget, because they may be VLANs of one port.
 *
 * <p>A frame that can wait asks for room first. One that cannot is only counted, and delays the others. The limits
 * leave room for those, and for the responses of the kernel and the switch.
 */
public enum ArpBudget {
    /** Work that can use up any budget: the polling of hosts, and late repeats. */
    SPARE(6),
    /** Work with a low rate of its own. */
    ROUTINE(7),
    /** Frames that traffic may be waiting for. */
    URGENT(RecentFrames.KEPT);

    /** Longer than a second, because frames are not equally delayed on their way to the port. */
    private static final Duration WINDOW = Duration.ofMillis(1050);

    private final int framesMax;

    ArpBudget(int framesMax) {
        this.framesMax = framesMax;
    }

    /** Returns the number of frames that may be sent now. */
    public int room(StepContext step, IpFamily family) {
        int room = framesMax;
        for (MonotonicTime sent : step.neighbours().sent().of(family)) {
            room -= step.now.reached(sent.plus(WINDOW)) ? 0 : 1;
        }
        return Math.max(0, room);
    }

    /** Returns the earliest time with room for a frame, which is now if there is room. */
    public MonotonicTime nextRoom(StepContext step, IpFamily family) {
        return room(step, family) > 0
                ? step.now
                : step.neighbours().sent().of(family).get(framesMax - 1).plus(WINDOW);
    }

    /** Counts a frame that the caller sends in this step. */
    public static void spend(StepContext step, IpFamily family) {
        step.setNeighbours(step.neighbours().withSent(step.neighbours().sent().after(family, step.now)));
    }

    /** Counts the frames that leave the host. The caller sends them in this step. */
    public static void spend(StepContext step, List<AddressFrame> frames) {
        frames.stream()
                .filter(frame -> !frame.destination().equals(frame.source()))
                .forEach(frame -> spend(step, frame.family()));
    }

    /** Counts and sends requests, whether there is room or not. */
    public static void send(StepContext step, List<NeighbourRequest> requests) {
        if (!requests.isEmpty()) {
            requests.forEach(request -> spend(step, request.target().family()));
            step.emit(new NodeEffect.ResolveNeighbours(requests));
        }
    }
}
