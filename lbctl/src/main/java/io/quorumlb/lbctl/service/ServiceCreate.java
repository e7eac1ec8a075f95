package io.quorumlb.lbctl.service;

import io.quorumlb.client.manifest.HostNames;
import io.quorumlb.lbctl.object.ObjectPages;
import io.quorumlb.lbctl.option.HostPort;
import io.quorumlb.lbctl.option.InstallWaitOption;
import io.quorumlb.lbctl.option.LabelOptions;
import io.quorumlb.lbctl.option.ListenerMatchOptions;
import io.quorumlb.lbctl.option.ListenerOptions;
import io.quorumlb.lbctl.option.TakeOverOption;
import io.quorumlb.lbctl.option.WaitLevel;
import io.quorumlb.lbctl.output.ApplyView;
import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.output.ForwardingText;
import io.quorumlb.lbctl.output.ListenerText;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.InstallTarget;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MonitorType;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.service.InvalidServiceException;
import io.quorumlb.service.ServiceTemplate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates a listener, a pool of the same name and its members in one revision. */
@Command(
        description = {
            "Create a service: a listener, a pool and its members. Commits them as one revision, with a TCP health"
                    + " check and source NAT by default, and waits until the service is serving.",
            "Never changes an existing object. Repeating the command with the same arguments only waits again."
        },
        footer = {
            "# Balance TCP port 80 over two servers",
            "lbctl service create web 192.0.2.50:80 192.0.2.21:8080 192.0.2.22:8080",
            "# Name the members and check them over HTTP",
            "lbctl service create shop 192.0.2.51:80 a=192.0.2.21:8081 b=192.0.2.22:8081 --path /health",
            "# Keep the client's address with direct server return",
            "lbctl service create tls 192.0.2.52:443 192.0.2.21 192.0.2.22 --forwarding direct",
            "# Serve DNS over UDP and IPv6, and check the members' TCP port",
            "lbctl service create dns [2001:db8::53]:53 2001:db8::21 --protocol udp --monitor tcp",
            "# Serve TCP and UDP, as the listeners ns and ns-udp",
            "lbctl service create ns 192.0.2.53:53 192.0.2.21 192.0.2.22 --protocol tcp,udp"
        })
public final class ServiceCreate implements SessionCommand {
    @Parameters(
            index = "0",
            paramLabel = "NAME",
            description = "Name of the listener and the pool: 1..63 characters from A-Z, a-z, 0-9, '.', '_' and '-'.")
    private String name = "";

    @Parameters(
            index = "1",
            paramLabel = "VIP:PORT",
            description =
                    "Unused address that clients connect to, with one or more ports, as in 192.0.2.50:80,443, or with their targets, as in 192.0.2.50:80:8080,443:8443. One node answers ARP/NDP for a VIP inside a"
                            + " segment; any other VIP is announced by BGP.")
    private String vip = "";

    @Parameters(
            index = "2..*",
            arity = "1..*",
            paramLabel = "MEMBER",
            description =
                    "A server, as [NAME=]HOST[:PORT]. A host name or node ID is resolved once, by lbctl. The name defaults"
                            + " to the host, and the port to the target, --member-port or the VIP's.")
    private List<String> members = new ArrayList<>();

    @Option(
            names = "--segment",
            paramLabel = "SEGMENT",
            description = "Segment of all members. Default: the segment that contains each member, or else the one"
                    + " with a router.")
    private Optional<String> segment = Optional.empty();

    @Option(names = "--dry-run", description = "Show the objects without creating them.")
    private boolean dryRun;

    @Mixin
    private final ListenerMatchOptions match = new ListenerMatchOptions();

    @Mixin
    private final ListenerOptions listenerOptions = new ListenerOptions();

    @Mixin
    private final ServicePoolOptions poolOptions = new ServicePoolOptions();

    @Mixin
    private final LabelOptions labels = new LabelOptions();

    @Mixin
    private final InstallWaitOption wait = new InstallWaitOption();

    @Mixin
    private final TakeOverOption takeOver = new TakeOverOption();

    @Override
    public ExitCode run(Session session) {
        session.takeOver(takeOver.addresses());
        WaitLevel level = wait.level(WaitLevel.SERVING);
        ApplyRequest request = request(session);
        Site service = request.getSite();
        warnOfUntranslatedPorts(service, session);
        var creation = new ServiceCreation(session, request);
        if (dryRun) {
            session.print(creation.plan(), ApplyView.PLANNED);
            return ExitCode.SUCCESS;
        }
        ApplyResponse created = creation.commit();
        session.print(created, (response, page) -> show(response, service, page));
        ForwardingText.consequences(service.getPools(0)).forEach(session::report);
        return switch (level) {
            case NONE, COMMITTED -> ExitCode.SUCCESS;
            case INSTALLED -> session.waits().awaitInstalled(new InstallTarget(name, 0, created.getRevision()));
            case SERVING, GONE ->
                new ServiceWait(session, name).await(service.getPools(0).getMonitor());
        };
    }

    /** Validates all arguments before it sends a request. */
    private ApplyRequest request(Session session) {
        ApplyRequest.Builder request = expand(session);
        segment.ifPresent(
                given -> request.getSiteBuilder().getMembersBuilderList().forEach(member -> member.setSegment(given)));
        return request.build();
    }

    private ApplyRequest.Builder expand(Session session) {
        try {
            ServiceTemplate service = template();
            Site site = new HostNames(HostNames::lookUp, () -> ObjectPages.nodeAddresses(session))
                    .resolve(service.expand(), (_, reason) -> {
                        throw usageError("MEMBER: " + reason);
                    });
            return ApplyRequest.newBuilder().setSite(site).setServiceDefaults(service.defaults(site));
        } catch (InvalidServiceException e) {
            // The cluster has the same limits for names and labels, so these are rejections.
            throw new CommandFailure(
                    e.part() == InvalidServiceException.Part.NAME || e.part() == InvalidServiceException.Part.LABELS
                            ? ExitCode.FAILURE
                            : ExitCode.USAGE,
                    switch (e.part()) {
                        case NAME -> "rejected: name: " + e.getMessage();
                        case LABELS -> "rejected: labels: " + e.getMessage();
                        case VIP, PORTS -> "VIP: " + e.getMessage();
                        case PROTOCOL -> "--protocol: " + e.getMessage();
                        case MEMBER -> "MEMBER: " + e.getMessage();
                        case CHECKED_PORT -> "--probe-port: " + e.getMessage();
                        case MONITOR ->
                            e.getMessage() + ": send a request with --payload TEXT, or check a TCP port of the members"
                                    + " with --monitor tcp or --probe-port PORT";
                    });
        }
    }

    private ServiceTemplate template() {
        if (name.contains(":")) {
            throw usageError(
                    "NAME: '%s' looks like an address; the service's name comes before the VIP".formatted(name));
        }
        if (vip.matches("[0-9.]+|\\[[^\\]]+\\]") && !match.selectsPorts()) {
            throw usageError("VIP:PORT: '%1$s' has no port; write for example %1$s:80".formatted(vip));
        }
        Listener.Builder listener = Listener.newBuilder().setName(name).putAllLabels(labels.labels());
        listenerOptions.applyTo(listener);
        List<String> ports = match.applyFirstTo(vip, listener);
        Pool.Builder pool = Pool.newBuilder();
        poolOptions.applyTo(pool);
        List<Member> servers = members.stream()
                .map(text -> ServiceTemplate.member(text).toBuilder()
                        .setSegment(segment.orElse(""))
                        .build())
                .toList();
        return ServiceTemplate.of(listener.build(), ports, match.protocols(), pool.build(), servers);
    }

    /** A member port outside the listener's range suggests that the user expects a translation. */
    private static void warnOfUntranslatedPorts(Site service, Session session) {
        Listener listener = service.getListeners(0);
        if (listener.getPortLast() > listener.getPort()
                && service.getMembersList().stream()
                        .map(member ->
                                HostPort.parse("MEMBER", member.getAddress()).port())
                        .anyMatch(port -> port < listener.getPort() || port > listener.getPortLast())) {
            session.report(
                    "warning: a port range is not translated: members receive ports %d-%d, and their own port only selects the health check"
                            .formatted(listener.getPort(), listener.getPortLast()));
        }
    }

    private static CommandFailure usageError(String message) {
        return new CommandFailure(ExitCode.USAGE, message);
    }

    private void show(ApplyResponse response, Site service, Page page) {
        Pool pool = service.getPools(0);
        page.line("service %s %s, revision %d"
                .formatted(
                        name, response.getChangesCount() == 0 ? "exists already" : "created", response.getRevision()));
        page.line("%s to %d %s, forwarding %s, %s health check"
                .formatted(
                        service.getListenersList().stream()
                                .map(ListenerText::address)
                                .collect(Collectors.joining(" and ")),
                        service.getMembersCount(),
                        service.getMembersCount() == 1 ? "member" : "members",
                        ForwardingText.name(pool.getForwardingValue()),
                        EnumNames.lower(MonitorType.class, pool.getMonitor().getTypeValue())));
    }
}
