package io.quorumlb.lbctl.service;

import com.google.protobuf.MessageOrBuilder;
import io.quorumlb.lbctl.listener.ServiceFilter;
import io.quorumlb.lbctl.option.CountConverter;
import io.quorumlb.lbctl.option.HostPort;
import io.quorumlb.lbctl.option.LabelUpdateOptions;
import io.quorumlb.lbctl.option.ListenerOptions;
import io.quorumlb.lbctl.option.TakeOverOption;
import io.quorumlb.lbctl.output.NameList;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.ExportRequest;
import io.quorumlb.proto.v1.ExportResponse;
import io.quorumlb.proto.v1.GetServiceRequest;
import io.quorumlb.proto.v1.GetServiceResponse;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.PrefixList;
import io.quorumlb.proto.v1.ServiceConfig;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.UpdateServiceRequest;
import io.quorumlb.proto.v1.UpdateServiceResponse;
import io.quorumlb.proto.v1.WriteOptions;
import io.quorumlb.service.InlineLists;
import io.quorumlb.service.PoolPorts;
import io.quorumlb.service.PortMap;
import io.quorumlb.service.ServiceObjects;
import io.quorumlb.service.ServicePort;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Updates a service's listeners, pool and members in one revision. */
@Command(
        description = {
            "Update a service. Changes its listener and pool in one revision, and omitted options keep their current"
                    + " values. Labels also apply to the members.",
            "To change the members, use 'lbctl member create' and 'lbctl member delete'."
        },
        footer = {
            "# Change the health check and limit new connections",
            "lbctl service set web --monitor http --path /health --connection-rate 1000",
            "# Move the service to another port",
            "lbctl service set web --vip 192.0.2.50:8080"
        })
public final class ServiceSet implements WriteCommand {
    private static final Pattern PORT_LIST = Pattern.compile("([0-9]+\\.[0-9.]+|\\[[^\\]]+\\]):(all|.*[-,:].*)");

    @Parameters(paramLabel = "SERVICE", description = "Service name, which is the name of its listener.")
    private String name = "";

    @Option(
            names = "--vip",
            paramLabel = "VIP[:PORTS]",
            description =
                    "New address, and optionally all ports and targets, as in 'service create'. A single port that only gets another number keeps its target. Connections to an old address or port end.")
    private Optional<String> vip = Optional.empty();

    @Option(
            names = "--member-port",
            paramLabel = "PORT",
            converter = CountConverter.Port.class,
            description = "Destination port on the members; 0 means each member's port. The health check follows.")
    private Optional<Integer> memberPort = Optional.empty();

    @Mixin
    private final ListenerOptions listenerOptions = new ListenerOptions();

    @Option(names = "--no-allow-list", description = "Stop using the allow list.")
    private boolean noAllowList;

    @Option(names = "--no-deny-list", description = "Stop using the deny list.")
    private boolean noDenyList;

    @Mixin
    private final ServicePoolOptions poolOptions = new ServicePoolOptions();

    @Mixin
    private final LabelUpdateOptions labels = new LabelUpdateOptions();

    @Mixin
    private final TakeOverOption takeOver = new TakeOverOption();

    @Override
    public ExitCode run(Session session) {
        session.takeOver(takeOver.addresses());
        // Validate the options before sending any request.
        var _ = update(Listener.getDefaultInstance());
        return session.change(stub -> stub.export(ExportRequest.getDefaultInstance()), current -> {
            if (changesPortList(ServiceFilter.listeners(current.getSite(), name))) {
                UpdateServiceRequest update = portsRequest(session);
                return stub -> applied(stub.updateService(update));
            }
            ApplyRequest request = request(current, session);
            return stub -> stub.apply(request);
        });
    }

    /** Returns false if the service keeps its ports, or only the number of its single port changes. */
    private boolean changesPortList(List<Listener> listeners) {
        return vip.filter(text -> singleAddress()
                        .map(address -> address.port() != 0
                                && listeners.stream()
                                                .map(ServicePort::of)
                                                .distinct()
                                                .count()
                                        > 1)
                        .orElse(true))
                .isPresent();
    }

    /** Returns the value of --vip, unless it has a list, a range or a target. */
    private Optional<HostPort> singleAddress() {
        return vip.filter(text -> !PORT_LIST.matcher(text).matches()).map(text -> HostPort.parse("--vip", text));
    }

    /** The node expands the ports, as it does for a manifest. */
    private UpdateServiceRequest portsRequest(Session session) {
        GetServiceResponse current = session.query(stub ->
                stub.getService(GetServiceRequest.newBuilder().setName(name).build()));
        ServiceConfig before = current.getService();
        ServiceConfig.Builder service = before.toBuilder()
                .setVip(vip.orElseThrow())
                .setListener(update(before.getListener()).toBuilder()
                        .clearVip()
                        .clearPort()
                        .clearLabels())
                .clearLabels()
                .putAllLabels(labels.applyTo(before.getLabelsMap()));
        poolOptions.applyTo(service.getPoolBuilder());
        if (service.getPool().hasService()) {
            service.setCheckPorts(service.getPool().getService().getCheckPorts())
                    .getPoolBuilder()
                    .clearService();
        }
        var request = UpdateServiceRequest.newBuilder()
                .setService(service)
                .setExpectedServiceRevision(current.getServiceRevision());
        request.getUpdateMaskBuilder()
                .addPaths("vip")
                .addAllPaths(changedFields("pool.", before.getPool(), service.getPool()))
                .addAllPaths(changedFields("listener.", before.getListener(), service.getListener()))
                .addAllPaths(changedFields(
                        "",
                        before,
                        service.setVip(before.getVip())
                                .setPool(before.getPool())
                                .setListener(before.getListener())));
        return request.build();
    }

    private static ApplyResponse applied(UpdateServiceResponse response) {
        return ApplyResponse.newBuilder()
                .setRevision(response.getRevision())
                .addAllChanges(response.getChangesList())
                .addAllPools(response.getPoolsList())
                .addAllWarnings(response.getWarningsList())
                .build();
    }

    private static List<String> changedFields(String prefix, MessageOrBuilder before, MessageOrBuilder after) {
        return before.getDescriptorForType().getFields().stream()
                .filter(field -> !before.getField(field).equals(after.getField(field)))
                .map(field -> prefix + field.getName())
                .toList();
    }

    private ApplyRequest request(ExportResponse current, Session session) {
        Site all = current.getSite();
        List<Listener> listeners = ServiceFilter.listeners(all, name);
        var ports = PoolPorts.of(Pool.getDefaultInstance(), listeners, List.of(), Stream.of());
        if (listeners.stream().map(ServicePort::of).distinct().count() > 1
                && memberPort.filter(port -> port == 0 || !ports.hasOneTarget()).isPresent()) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "rejected: service '%s' has several ports, and --member-port would replace all their targets; give each port its target with --vip %s"
                            .formatted(name, PortMap.vip(listeners.getFirst(), PortMap.written(listeners))));
        }
        int target = listeners.getFirst().getMemberPort();
        List<Member> members = all.getMembersList().stream()
                .filter(member -> member.getPool().equals(listeners.getFirst().getPool()))
                .toList();
        if (memberPort.equals(Optional.of(0)) && target != 0 && target == PoolPorts.commonPort(members)) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "rejected: --member-port 0 would change nothing, because the members of service '%s' have no other port than %d; name the port"
                            .formatted(name, target));
        }
        Site.Builder changed = Site.newBuilder()
                .addAllListeners(listeners.stream().map(this::update).toList());
        InlineLists.define(ServiceObjects.limitAffinityToUdp(changed), name);
        List<String> newLists = changed.getPrefixListsList().stream()
                .map(PrefixList::getName)
                .filter(list -> listeners.stream().noneMatch(own -> uses(own, list)))
                .toList();
        newLists.forEach(list -> requireUnused(list, all));
        for (Pool before : all.getPoolsList()) {
            if (before.getName().equals(listeners.getFirst().getPool())) {
                Pool.Builder pool =
                        before.toBuilder().clearLabels().putAllLabels(labels.applyTo(before.getLabelsMap()));
                poolOptions.applyTo(pool);
                if (pool.hasService() && !before.hasService()) {
                    listeners.forEach(listener -> pool.getServiceBuilder().addListeners(listener.getName()));
                }
                if (pool.hasService() && pool.getName().equals(name)) {
                    newLists.stream()
                            .filter(list ->
                                    !pool.getService().getPrefixListsList().contains(list))
                            .forEach(pool.getServiceBuilder()::addPrefixLists);
                }
                memberPort.ifPresent(port -> moveCheck(pool, port, all, listeners, session));
                if (!pool.build().equals(before)) {
                    changed.addPools(pool);
                }
            }
        }
        for (Member before : all.getMembersList()) {
            if (before.getPool().equals(listeners.getFirst().getPool())
                    && !labels.applyTo(before.getLabelsMap()).equals(before.getLabelsMap())) {
                changed.addMembers(
                        before.toBuilder().clearLabels().putAllLabels(labels.applyTo(before.getLabelsMap())));
            }
        }
        List<String> others = ServiceObjects.otherUsers(all, listeners);
        if (changed.getPoolsCount() > 0 && !others.isEmpty()) {
            session.report("warning: pool %s is also used by %s"
                    .formatted(listeners.getFirst().getPool(), NameList.of(others)));
        }
        return ApplyRequest.newBuilder()
                .setSite(changed)
                .setOptions(WriteOptions.newBuilder().setExpectedRevision(current.getRevision()))
                .build();
    }

    private static boolean uses(Listener listener, String list) {
        return listener.getAllowList().equals(list) || listener.getDenyList().equals(list);
    }

    private void requireUnused(String list, Site all) {
        all.getListenersList().stream()
                .filter(listener -> uses(listener, list))
                .findFirst()
                .ifPresent(user -> {
                    throw new CommandFailure(
                            ExitCode.FAILURE,
                            "rejected: service '%s' would overwrite the prefix list '%s', which listener '%s' uses: create another with 'lbctl prefix-list create', and give its name"
                                    .formatted(name, list, user.getName()));
                });
    }

    /** Moves the health check with the traffic, unless it has a port of its own or others depend on it. */
    private static void moveCheck(Pool.Builder pool, int port, Site all, List<Listener> listeners, Session session) {
        int probed = pool.getMonitor().getPort();
        if (probed == port || !PoolPorts.hasPort(pool.getMonitor())) {
            return;
        }
        var ports = PoolPorts.of(
                pool.build(),
                listeners,
                List.of(),
                all.getMembersList().stream()
                        .filter(member -> member.getPool().equals(pool.getName()))
                        .map(PoolPorts::port));
        boolean followsTraffic = listeners.stream().anyMatch(listener -> ports.target(listener) == ports.checked());
        boolean setByOption = all.getPoolsList().stream()
                .anyMatch(old ->
                        old.getName().equals(pool.getName()) && old.getMonitor().getPort() != probed);
        if (setByOption) {
            return;
        }
        if (followsTraffic && ServiceObjects.otherUsers(all, listeners).isEmpty()) {
            pool.getMonitorBuilder().setPort(port);
        } else {
            session.report("warning: the health check of pool %s stays on %s; move it with --probe-port"
                    .formatted(pool.getName(), probed == 0 ? "each member's port" : "port " + probed));
        }
    }

    private Listener update(Listener before) {
        Listener.Builder listener =
                before.toBuilder().clearLabels().putAllLabels(labels.applyTo(before.getLabelsMap()));
        singleAddress().ifPresent(address -> {
            listener.setVip(address.address().toString());
            if (address.port() != 0) {
                listener.setPort(address.port()).clearPortLast().clearAllPorts();
            }
        });
        memberPort.ifPresent(listener::setMemberPort);
        if (noAllowList) {
            listener.clearAllowList();
        }
        if (noDenyList) {
            listener.clearDenyList();
        }
        listenerOptions.applyTo(listener);
        return listener.build();
    }
}
