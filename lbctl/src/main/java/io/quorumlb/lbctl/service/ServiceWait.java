package io.quorumlb.lbctl.service;

import io.quorumlb.lbctl.output.ForwardingText;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.run.TimeBudget;
import io.quorumlb.lbctl.session.MemberPorts;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.proto.v1.Health;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.ListMembersRequest;
import io.quorumlb.proto.v1.ListServicesRequest;
import io.quorumlb.proto.v1.ListServicesResponse;
import io.quorumlb.proto.v1.MemberStatus;
import io.quorumlb.proto.v1.ServiceState;
import io.quorumlb.proto.v1.ServiceStatus;
import io.quorumlb.service.ServiceDisplays;
import io.quorumlb.service.ServiceStatuses;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Waits until a service is serving, and reports the reasons that persist meanwhile. */
final class ServiceWait {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** A new service passes through several states within this time; they are not worth reporting. */
    private static final Duration SETTLED = Duration.ofSeconds(3);

    private final Session session;
    private final String name;
    private final Set<String> reported = new TreeSet<>();
    private List<String> reasons = List.of();
    private TimeBudget settling = new TimeBudget(SETTLED);

    ServiceWait(Session session, String name) {
        this.session = session;
        this.name = name;
    }

    /**
     * Returns success once all members serve. Without {@code --timeout}, gives up as soon as every node sees a member
     * down, because that usually needs an operator.
     */
    ExitCode await(HealthMonitor monitor) {
        Duration rise = Duration.ofMillis(monitor.getIntervalMillis()).multipliedBy(monitor.getRise());
        ListServicesResponse last = session.waits()
                .pollUntil(
                        LIMIT.plus(rise),
                        stub -> stub.listServices(ListServicesRequest.getDefaultInstance()),
                        response -> find(response).filter(this::hasEnded).isPresent());
        ServiceStatus service = find(last)
                .orElseThrow(() -> new CommandFailure(
                        ExitCode.UNKNOWN,
                        "node %s does not list service %s: see 'lbctl status' and 'lbctl history'"
                                .formatted(last.getAnsweredBy(), name)));
        boolean serving = service.getState() == ServiceState.SERVICE_STATE_SERVING;
        if (!serving) {
            reportReasons();
        }
        session.report("service %s is %s: %s%s"
                .formatted(
                        name,
                        service.getDisplay().getState().getText(),
                        service.getDisplay().getMembersPhrase(),
                        vipLocation(service)));
        if (!serving) {
            reportNextSteps(service);
        }
        return serving ? ExitCode.SUCCESS : ExitCode.FAILURE;
    }

    private void reportNextSteps(ServiceStatus service) {
        if (ForwardingText.returnsDirectly(service.getForwarding()) && service.getServing() < service.getWanted()) {
            session.report(ForwardingText.setupHint(name));
        }
        session.report("the service stays configured and %s: see 'lbctl service show %s'"
                .formatted(
                        service.getState() == ServiceState.SERVICE_STATE_DEGRADED
                                ? "already serves clients"
                                : "serves once this is fixed",
                        name));
    }

    private Optional<ServiceStatus> find(ListServicesResponse response) {
        return Optional.of(ServiceStatuses.select(response.getServicesList(), name))
                .filter(ports -> !ports.isEmpty())
                .map(ServiceDisplays::of);
    }

    private boolean hasEnded(ServiceStatus service) {
        if (service.getState() == ServiceState.SERVICE_STATE_SERVING) {
            return true;
        }
        if (!service.getReasonsList().equals(reasons)) {
            reasons = service.getReasonsList();
            settling = new TimeBudget(SETTLED);
        }
        if (settling.remaining().isPositive()) {
            return false;
        }
        reportReasons();
        return !session.hasTimeout() && hasDownMember(service.getListener().getPool());
    }

    private void reportReasons() {
        for (String reason : reasons) {
            if (reported.add(reason)) {
                session.report("%s: %s".formatted(name, reason));
            }
        }
    }

    private boolean hasDownMember(String pool) {
        var request =
                ListMembersRequest.newBuilder().setPool(pool).setTroubled(true).build();
        return session.query(stub -> stub.listMembers(request)).getMembersList().stream()
                .flatMap(MemberPorts::all)
                .map(MemberStatus::getObservationsList)
                .anyMatch(observations -> !observations.isEmpty()
                        && observations.stream().allMatch(seen -> seen.getHealth() == Health.HEALTH_DOWN));
    }

    private static String vipLocation(ServiceStatus service) {
        if (!service.getVipProvisionalHolder().isEmpty()) {
            return ", VIP provisionally on " + service.getVipProvisionalHolder();
        }
        return service.getVipOwner().isEmpty() ? "" : ", VIP on " + service.getVipOwner();
    }
}
