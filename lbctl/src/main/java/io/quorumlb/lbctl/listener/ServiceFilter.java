package io.quorumlb.lbctl.listener;

import io.quorumlb.lbctl.option.SelectorOption;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.PagedList;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.ListListenersRequest;
import io.quorumlb.proto.v1.ListListenersResponse;
import io.quorumlb.proto.v1.ListServicesRequest;
import io.quorumlb.proto.v1.ListServicesResponse;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.ServiceStatus;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.service.ServiceObjects;
import io.quorumlb.service.ServiceStatuses;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The arguments that select services by name and by the labels of their listeners. */
public final class ServiceFilter {
    @Parameters(paramLabel = "SERVICE", arity = "0..*", description = "Show only these services. Default: all.")
    private List<String> names = new ArrayList<>();

    @Mixin
    private final SelectorOption labels = new SelectorOption();

    /** Returns the names; empty selects all services. */
    public List<String> names() {
        return names;
    }

    /** Returns the label selector. */
    public String selector() {
        return labels.selector();
    }

    /**
     * Returns the status of the selected services. It filters here, so that a node of any version gives the same result.
     *
     * @throws CommandFailure if a name does not exist
     */
    public ListServicesResponse read(ControlServiceBlockingStub stub) {
        ListServicesResponse all = stub.listServices(ListServicesRequest.getDefaultInstance());
        List<ServiceStatus> listeners = all.getServicesList();
        Set<String> selected = new HashSet<>();
        (names.isEmpty() ? listeners.stream() : names.stream().flatMap(name -> select(listeners, name).stream()))
                .forEach(status -> selected.add(status.getListener().getName()));
        if (!selector().isEmpty()) {
            selected.retainAll(matching(stub));
        }
        return all.toBuilder()
                .clearServices()
                .addAllServices(all.getServicesList().stream()
                        .filter(status -> selected.contains(status.getListener().getName()))
                        .toList())
                .build();
    }

    /**
     * Returns the status of a service's listeners by port, or else that of the listener with this name.
     *
     * @throws CommandFailure if there is neither
     */
    public static List<ServiceStatus> select(List<ServiceStatus> listeners, String name) {
        List<ServiceStatus> own = ServiceStatuses.select(listeners, name);
        if (own.isEmpty()) {
            throw notFound(name);
        }
        return own;
    }

    /**
     * Returns the listeners of a service in an export by port, TCP first.
     *
     * @throws CommandFailure if there is no such service
     */
    public static List<Listener> listeners(Site site, String name) {
        List<Listener> own = ServiceObjects.listeners(site, name);
        if (own.isEmpty()) {
            throw notFound(name);
        }
        return own;
    }

    /** Returns the name of a row: that of its service, unless the user has named its only listener. */
    public String rowName(String service, List<String> listeners) {
        return listeners.size() == 1 && names.contains(listeners.getFirst()) ? listeners.getFirst() : service;
    }

    private Set<String> matching(ControlServiceBlockingStub stub) {
        var request = ListListenersRequest.newBuilder().setLabelSelector(selector());
        return PagedList.of(
                        (node, token) ->
                                node.listListeners(request.setPageToken(token).build()),
                        ListListenersResponse::getNextPageToken)
                .fetchAll(stub)
                .getListenersList()
                .stream()
                .map(Listener::getName)
                .collect(Collectors.toSet());
    }

    /** Returns the line that stands for an empty table. */
    public String emptyText() {
        return selector().isEmpty()
                ? "no services; create one with 'lbctl service create'"
                : "no service matches %s; see the labels with 'lbctl listener list -o wide'".formatted(selector());
    }

    /** Returns the error for an unknown service name. */
    public static CommandFailure notFound(String name) {
        return new CommandFailure(
                ExitCode.FAILURE, "service '%s' does not exist; see 'lbctl service list'".formatted(name));
    }
}
