package io.quorumlb.node.core.network;

import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.network.state.NetworkView;
import io.quorumlb.node.core.network.state.SharedLinkView;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** Compares the tc filters of the shared links with the committed configuration, and describes the differences. */
public final class SharedLinkCheck {
    private SharedLinkCheck() {}

    /**
     * The state of one shared link.
     *
     * @param redirected the number of required addresses whose filters are verified
     * @param missing the number of the other required addresses
     * @param conflicts the required addresses that the host has, which are among the missing ones
     * @param problem the reason why filters are missing or cannot be changed, conflicts aside; empty if there is none
     */
    public record Status(
            String interfaceName, int redirected, int missing, SortedSet<IpAddress> conflicts, String problem) {}

    /** The parts of a {@link Status} that need no counting. */
    public record Problems(String interfaceName, SortedSet<IpAddress> conflicts, String problem) {}

    /** Returns the state of each shared link that has been read. */
    public static List<Status> of(NodeState state) {
        return of(state.settings(), state.cluster().model(), state.network().view());
    }

    /** Returns the problems of each shared link that has been read. The cost does not depend on the number of VIPs. */
    public static List<Problems> problems(NodeSettings settings, Model model, Optional<NetworkView> view) {
        List<Problems> all = new ArrayList<>();
        for (Attachment attachment : settings.attachments()) {
            AddressRedirects.link(view, attachment)
                    .ifPresent(link -> all.add(new Problems(
                            attachment.interfaceName(),
                            conflicts(settings, model, attachment, link),
                            describe(attachment, link))));
        }
        return all;
    }

    private static SortedSet<IpAddress> conflicts(
            NodeSettings settings, Model model, Attachment attachment, SharedLinkView link) {
        SortedSet<IpAddress> conflicts = new TreeSet<>(link.hostAddresses());
        conflicts.removeIf(address -> !AddressRedirects.isRequired(settings, model, attachment, address));
        return conflicts;
    }

    private static List<Status> of(NodeSettings settings, Model model, Optional<NetworkView> view) {
        List<Status> all = new ArrayList<>();
        for (Attachment attachment : settings.attachments()) {
            AddressRedirects.link(view, attachment).ifPresent(link -> {
                SortedSet<IpAddress> required = AddressRedirects.required(settings, model, attachment);
                int redirected = (int)
                        required.stream().filter(link.redirected()::contains).count();
                all.add(new Status(
                        attachment.interfaceName(),
                        redirected,
                        required.size() - redirected,
                        conflicts(settings, model, attachment, link),
                        describe(attachment, link)));
            });
        }
        return all;
    }

    private static String describe(Attachment attachment, SharedLinkView link) {
        String name = attachment.interfaceName();
        if (link.problem().isEmpty()) {
            return link.error().isEmpty()
                    ? link.localProblem()
                    : "cannot change the tc filters of shared interface %s: %s".formatted(name, link.error());
        }
        return "shared interface %s is not connected to the switch: %s%s"
                .formatted(name, link.problem(), link.error().isEmpty() ? "" : " (%s)".formatted(link.error()));
    }

    /** Returns the message for an address that both the host and the configuration have. */
    public static String describeConflict(IpAddress address) {
        return "%s is a VIP, gateway or source address, but this host has it on an interface, so the switch does not receive its traffic"
                .formatted(address);
    }

    /**
     * Returns the reason why the node can forward nothing: a link in use is not connected to the switch, or the host has
     * an address to which members send this node's replies.
     */
    public static Optional<String> outage(NodeSettings settings, Model model, Optional<NetworkView> view) {
        Optional<String> outage = disconnected(view, settings.uplink());
        for (Segment segment : model.segments().values()) {
            Attachment attachment = settings.segments().get(segment.name());
            if (attachment != null && attachment.shared()) {
                outage = outage.or(() -> disconnected(view, attachment))
                        .or(() -> AddressRedirects.link(view, attachment)
                                .flatMap(link -> segment.sourcesOf(settings.self()).stream()
                                        .filter(link.hostAddresses()::contains)
                                        .findFirst())
                                .map(SharedLinkCheck::describeConflict));
            }
        }
        return outage;
    }

    /** Returns the reason why a shared link is not connected to the switch; empty if it is, or is not shared. */
    public static Optional<String> disconnected(Optional<NetworkView> view, Attachment attachment) {
        return AddressRedirects.link(view, attachment)
                .filter(link -> !link.problem().isEmpty())
                .map(link -> describe(attachment, link));
    }

    /** Logs the problems that a new view of the kernel shows or no longer shows. */
    static void logChanges(StepContext step, Optional<NetworkView> before, NetworkView after) {
        if (after.sharedLinks().equals(before.map(NetworkView::sharedLinks).orElse(null))) {
            return;
        }
        Model model = step.log().cluster().model();
        List<Problems> old = problems(step.settings(), model, before);
        for (Problems status : problems(step.settings(), model, Optional.of(after))) {
            Optional<Problems> previous = old.stream()
                    .filter(other -> other.interfaceName().equals(status.interfaceName()))
                    .findFirst();
            if (!status.problem().equals(previous.map(Problems::problem).orElse(""))) {
                if (status.problem().isEmpty()) {
                    step.logEvent(
                            Severity.INFO,
                            "shared-link-restored",
                            "the tc filters of shared interface %s are in place again",
                            status.interfaceName());
                } else {
                    step.logEvent(Severity.WARNING, "shared-link-broken", "%s", status.problem());
                }
            }
            for (IpAddress address : status.conflicts()) {
                if (previous.filter(other -> other.conflicts().contains(address))
                        .isEmpty()) {
                    step.logEvent(Severity.WARNING, "address-on-host", "%s", describeConflict(address));
                }
            }
            step.markDirty();
        }
    }
}
