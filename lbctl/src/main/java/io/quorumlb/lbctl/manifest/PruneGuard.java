package io.quorumlb.lbctl.manifest;

import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.PagedList;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.net.IpAddress;
import io.quorumlb.proto.v1.ListListenersRequest;
import io.quorumlb.proto.v1.ListListenersResponse;
import io.quorumlb.proto.v1.ListServicesRequest;
import io.quorumlb.proto.v1.ListServicesResponse;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.ServiceState;
import io.quorumlb.proto.v1.ServiceStatus;
import io.quorumlb.proto.v1.Site;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Stops {@code apply --prune} from deleting most serving listeners, as a truncated manifest or one team's partial
 * manifest would.
 */
final class PruneGuard {
    private static final int NAMES_MAX = 5;

    private PruneGuard() {}

    /**
     * Rejects a manifest that would delete more than half of the serving listeners.
     *
     * @param selector the objects that the manifest may delete; empty for all
     * @throws CommandFailure with the listeners and the next step
     */
    static void check(Session session, Site site, String selector) {
        List<Listener> served = session.read(services()).getServicesList().stream()
                .filter(PruneGuard::hasClients)
                .map(ServiceStatus::getListener)
                .toList();
        SortedSet<String> owned = new TreeSet<>();
        if (!selector.isEmpty()) {
            session.read(listeners(selector)).getListenersList().forEach(listener -> owned.add(listener.getName()));
        }
        List<Listener> inScope = served.stream()
                .filter(listener -> selector.isEmpty() || owned.contains(listener.getName()))
                .toList();
        List<String> lost = inScope.stream()
                .filter(listener -> site.getListenersList().stream().noneMatch(kept -> replaces(kept, listener)))
                .map(Listener::getName)
                .toList();
        if (lost.size() * 2 > inScope.size()) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "rejected: --prune would delete %d of %d serving listeners: %s%s. %s. To delete them, add --allow-outage"
                            .formatted(
                                    lost.size(),
                                    inScope.size(),
                                    lost.stream().limit(NAMES_MAX).collect(Collectors.joining(", ")),
                                    lost.size() > NAMES_MAX ? ", ..." : "",
                                    selector.isEmpty()
                                            ? "Apply a partial manifest with its label selector, for example -l team=a"
                                            : "Check that the manifest is complete"));
        }
    }

    private static PagedList<ListServicesResponse> services() {
        return PagedList.single(stub -> stub.listServices(ListServicesRequest.getDefaultInstance()));
    }

    private static PagedList<ListListenersResponse> listeners(String selector) {
        var request = ListListenersRequest.newBuilder().setLabelSelector(selector);
        return PagedList.of(
                (stub, token) -> stub.listListeners(request.setPageToken(token).build()),
                ListListenersResponse::getNextPageToken);
    }

    private static boolean hasClients(ServiceStatus service) {
        return service.getState() == ServiceState.SERVICE_STATE_SERVING
                || service.getState() == ServiceState.SERVICE_STATE_DEGRADED;
    }

    /** A renamed listener with the same VIP, protocol and port serves the same clients. */
    private static boolean replaces(Listener kept, Listener listener) {
        return kept.getName().equals(listener.getName())
                || (kept.getPort() == listener.getPort()
                        && kept.getProtocol() == listener.getProtocol()
                        && address(kept.getVip()).equals(address(listener.getVip())));
    }

    private static String address(String text) {
        try {
            return IpAddress.parse(text).toString();
        } catch (IllegalArgumentException _) {
            // The cluster reports the invalid address.
            return text;
        }
    }
}
