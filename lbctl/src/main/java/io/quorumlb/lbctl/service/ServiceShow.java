package io.quorumlb.lbctl.service;

import io.quorumlb.lbctl.listener.ServiceFilter;
import io.quorumlb.lbctl.listener.ServicesView;
import io.quorumlb.lbctl.member.MembersView;
import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.ForwardingText;
import io.quorumlb.lbctl.output.ListenerText;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.TrafficText;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.ListMembersRequest;
import io.quorumlb.proto.v1.ListMembersResponse;
import io.quorumlb.proto.v1.ListServicesRequest;
import io.quorumlb.proto.v1.ListServicesResponse;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.ServiceState;
import io.quorumlb.proto.v1.ServiceStatus;
import io.quorumlb.service.HandshakeShares;
import io.quorumlb.service.ServiceAddresses;
import io.quorumlb.service.ServiceDisplays;
import io.quorumlb.service.ServiceStatuses;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows one service with its members. */
@Command(
        description = "Show a service and its members. JSON and YAML output contain the service's status; for the"
                + " members, use 'lbctl member list'.",
        footer = "lbctl service show web")
public final class ServiceShow implements SessionCommand {
    private static final int MEMBERS_MAX = 100;

    @Parameters(paramLabel = "SERVICE", description = "The name of a service, or of one of its listeners.")
    private String name = "";

    /** Read together with the status, so that {@code --watch} refreshes both. */
    private ListMembersResponse members = ListMembersResponse.getDefaultInstance();

    /** The listeners of the whole service, of which the name may select only one. */
    private List<ServiceStatus> whole = List.of();

    @Override
    public ExitCode run(Session session) {
        session.show(this::read, this::show);
        return ExitCode.SUCCESS;
    }

    private ListServicesResponse read(ControlServiceBlockingStub stub) {
        ListServicesResponse all = stub.listServices(ListServicesRequest.getDefaultInstance());
        List<ServiceStatus> own = ServiceFilter.select(all.getServicesList(), name);
        whole = ServiceFilter.select(all.getServicesList(), own.getFirst().getService());
        members = stub.listMembers(ListMembersRequest.newBuilder()
                .setPool(own.getFirst().getListener().getPool())
                .setPageSize(MEMBERS_MAX)
                .setIncludeTraffic(true)
                .setIncludeDeleted(true)
                .build());
        return all.toBuilder().clearServices().addAllServices(own).build();
    }

    private static String ownership(ServiceStatus service) {
        String holder = service.getVipProvisionalHolder();
        return "owned by " + (service.getVipOwner().isEmpty() ? "no node" : service.getVipOwner())
                + (holder.isEmpty() ? "" : ", held provisionally by " + holder);
    }

    private void show(ListServicesResponse response, Page page) {
        ServiceStatus service = ServiceDisplays.of(response.getServicesList(), whole);
        Listener listener = service.getListener();
        showState(service, page);
        page.line("address: %s, %s"
                .formatted(
                        ServiceAddresses.of(ServiceStatuses.listeners(response.getServicesList())),
                        service.getVipOwned()
                                ? ownership(service)
                                : "announced over BGP by %d of %d nodes"
                                        .formatted(service.getNodes(), response.getNodes())));
        showPorts(response.getServicesList(), page);
        page.line("pool: %s, forwarding %s"
                .formatted(listener.getPool(), ForwardingText.name(service.getForwardingValue())));
        for (ServiceStatus one : response.getServicesList()) {
            String port = response.getServicesCount() == 1 ? "" : " to " + ListenerText.address(one.getListener());
            if (one.getTraffic().hasReceivedBitsPerSecond()) {
                page.line("traffic%s: %s".formatted(port, TrafficText.summary(one.getTraffic())));
            }
            if (one.hasHandshakes()) {
                page.line("handshakes%s: %s"
                        .formatted(port, HandshakeShares.of(one.getHandshakes()).summary()));
            }
        }
        if (listener.getMaxNewConnectionsPerSecond() != 0) {
            page.line("limit: %d new connections per second and node"
                    .formatted(listener.getMaxNewConnectionsPerSecond()));
        }
        if (listener.getMaxNewConnectionsPerSecondPerClient() != 0) {
            page.line("limit per client: %d new connections per second and node"
                    .formatted(listener.getMaxNewConnectionsPerSecondPerClient()));
        }
        if (listener.getPreferredNodesCount() > 0) {
            page.line("preferred nodes: " + String.join(", ", listener.getPreferredNodesList()));
        }
        if (!listener.getAllowList().isEmpty()) {
            page.line("allow list: " + listener.getAllowList());
        }
        if (!listener.getDenyList().isEmpty()) {
            page.line("deny list: " + listener.getDenyList());
        }
        if (listener.getFragments()) {
            page.line("fragments: on");
        }
        List<Listener> listeners = ServiceStatuses.listeners(response.getServicesList());
        if (listeners.stream().allMatch(port -> port.getPortPool().isEmpty())
                && members.getMembersList().stream().allMatch(member -> member.getOtherPortsCount() == 0)) {
            new MembersView().show(members, page.blankLine());
        } else {
            ServersView.show(members, listeners, page.blankLine());
        }
        if (!members.getNextPageToken().isEmpty()) {
            page.line("for all members: lbctl member list --pool " + listener.getPool());
        }
        ServicesView.showQuorumLoss(response, page);
    }

    private void showState(ServiceStatus service, Page page) {
        String port = service.getDisplay().getPort();
        Cell state = Cell.of(service.getDisplay().getState());
        page.line(
                Cell.of(
                        port.isEmpty()
                                ? "service %s is ".formatted(name)
                                : "port %s of service %s is ".formatted(port, service.getService())),
                state,
                Cell.of(": " + service.getDisplay().getMembersPhrase()));
        ServiceStatuses.reasonsAndNotes(service).forEach(reason -> page.line(new Cell("  " + reason, state.tone())));
        if (!port.isEmpty()) {
            page.line(
                    Cell.of("the whole service is "),
                    Cell.of(ServiceDisplays.of(whole).getDisplay().getState()));
        }
    }

    /** Shows the target and the state of each port, unless the only one is not translated. */
    private static void showPorts(List<ServiceStatus> ports, Page page) {
        Function<Listener, String> names = ServiceAddresses.portNames(ServiceStatuses.listeners(ports));
        for (ServiceStatus port : ports) {
            String name = names.apply(port.getListener());
            String mapped = ServiceAddresses.withTarget(name, port.getListener(), port.getTargetPort());
            if (ports.size() > 1 || !mapped.equals(name)) {
                page.line(
                        Cell.of("port %s: ".formatted(mapped)),
                        Cell.of(ServiceDisplays.state(port)),
                        Cell.of(
                                port.getState() == ServiceState.SERVICE_STATE_DOWN
                                        ? ""
                                        : ", %d of %d members".formatted(port.getServing(), port.getWanted())));
            }
        }
    }
}
