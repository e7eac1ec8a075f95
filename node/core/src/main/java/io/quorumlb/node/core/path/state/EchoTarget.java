package io.quorumlb.node.core.path.state;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.report.state.PathReport;
import io.quorumlb.ovs.packet.EchoBurst;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The results of the echo requests to one host on a link.
 *
 * @param silentRounds the number of rounds since the host last replied without a restriction
 * @param responds true if the last round got a reply, from the host or from its switch
 * @param sent the number of small requests; older ones count less
 * @param lost the number of those without a reply
 * @param largest the largest IP packet that has passed in the last round
 * @param misses the number of consecutive rounds in which small requests have passed and full-size ones have not
 */
@RecordBuilder
public record EchoTarget(
        Host host, long silentRounds, boolean responds, double sent, double lost, int largest, int misses)
        implements EchoTargetBuilder.With {
    /** Every IPv4 link passes this size, and the search for the largest starts here. */
    private static final int SIZE_MIN = 68;

    private static final int MISSES_MIN = 4;

    /** The search for the largest packet has ended by then. */
    private static final int MISSES_MAX = 24;

    /** Halves the weight of a round in 60 further ones, which take 30 s. */
    private static final double DECAY = 0.9885;

    /** The kind of a target. */
    public enum Role {
        PEER,
        /** A router or a member that both sides of a comparison can reach. */
        THIRD_PARTY,
        /** A member whose own port is checked. */
        MEMBER
    }

    /**
     * A target.
     *
     * @param name for messages, such as {@code node n2}
     * @param id a member's ID; otherwise 0
     * @param gateway the address at which a peer's switch responds, whatever its host's firewall does
     * @param mtu the largest packet that both ends accept; 0 if that is unknown
     */
    public record Host(
            Role role, String name, int id, IpAddress address, Optional<IpAddress> gateway, MacAddress mac, int mtu) {}

    public static EchoTarget of(Host host) {
        return new EchoTarget(host, 0, false, 0, 0, 0, 0);
    }

    /** Returns the address for the next round. A silent host is tried again after doubling pauses. */
    public IpAddress destination() {
        boolean triesHost = silentRounds < 3 || Long.bitCount(silentRounds) == 1 || silentRounds % 64 == 0;
        return triesHost ? host.address : host.gateway.orElse(host.address);
    }

    /** Returns the sizes for the next round: the full one twice, and after a miss a search upwards from the largest. */
    public List<Integer> sizes() {
        if (host.mtu == 0) {
            return List.of();
        }
        List<Integer> sizes = new ArrayList<>(List.of(host.mtu, host.mtu));
        int known = Math.max(SIZE_MIN, largest);
        for (int step = 0; misses > 0 && known + step < host.mtu; step = Math.max(1, step * 2)) {
            sizes.add(known + step);
        }
        return Collections.unmodifiableList(sizes);
    }

    /** Counts a round in which nothing has congested the link. */
    public EchoTarget after(EchoBurst.Result result) {
        EchoBurst burst = result.burst();
        boolean fromHost = burst.target().equals(host.address) && isUnrestricted(result);
        var next = with().silentRounds(fromHost ? 0 : silentRounds + 1).responds(result.small() > 0);
        if (fromHost) {
            // A queue that overflows once drops many requests of a burst, and must not outweigh all other rounds.
            int missing = Math.min(burst.small() - result.small(), (burst.small() + 3) / 4);
            next.sent(sent * DECAY + burst.small()).lost(lost * DECAY + missing);
        }
        if (!burst.sizes().isEmpty() && result.largest() >= burst.sizes().getFirst()) {
            next.largest(result.largest()).misses(0);
        } else if (!burst.sizes().isEmpty() && result.small() * 4 >= burst.small() * 3) {
            next.largest(result.largest()).misses(Math.min(misses + 1, MISSES_MAX));
        } else if (!isUnrestricted(result) && misses < MISSES_MIN) {
            next.misses(0); // A rate limit drops the last requests of a burst, which are the large ones.
        }
        return next.build();
    }

    /** Returns false for a burst that a firewall has dropped, or cut down to a rate limit such as five per second. */
    public static boolean isUnrestricted(EchoBurst.Result result) {
        return result.small() * 4 > result.burst().small();
    }

    /** Returns true if full-size packets do not pass, although small ones do. */
    public boolean isLimited() {
        return responds && misses >= MISSES_MIN;
    }

    /** Returns true from the first miss until the largest packet is known. */
    public boolean isSearching() {
        return responds && misses > 0 && misses < MISSES_MAX;
    }

    /** Returns true if the host's own replies show the loss. Those of a switch take its slow path, where load looks like loss. */
    public boolean showsLoss() {
        return silentRounds == 0 && sent > 0;
    }

    public double lossRate() {
        return sent == 0 ? 0 : lost / sent;
    }

    public EchoTarget withoutCounts() {
        return with().sent(0).lost(0).build();
    }

    public PathReport.Echoes report() {
        return showsLoss()
                ? new PathReport.Echoes((int) Math.round(sent), (int) Math.round(lost), largest)
                : new PathReport.Echoes(0, 0, largest);
    }
}
