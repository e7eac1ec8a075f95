package io.quorumlb.node.api.config;

import com.google.protobuf.Message;
import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Rejections;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.manifest.Manifest;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Service;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.net.HostAndPort;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.api.write.WritePlan;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.CreateServiceRequest;
import io.quorumlb.proto.v1.CreateServiceResponse;
import io.quorumlb.proto.v1.DeleteServiceRequest;
import io.quorumlb.proto.v1.DeleteServiceResponse;
import io.quorumlb.proto.v1.GetServiceRequest;
import io.quorumlb.proto.v1.GetServiceResponse;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.MonitorType;
import io.quorumlb.proto.v1.ObjectChange;
import io.quorumlb.proto.v1.OnFailure;
import io.quorumlb.proto.v1.Protocol;
import io.quorumlb.proto.v1.ServiceConfig;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.UpdateServiceRequest;
import io.quorumlb.proto.v1.UpdateServiceResponse;
import io.quorumlb.service.InvalidServiceException;
import io.quorumlb.service.ServiceObjects;
import io.quorumlb.service.ServiceTemplate;
import java.util.List;
import java.util.TreeSet;

/** Serves GetService, and plans the writes of services. CreateService and UpdateService are an Apply of the expanded service. */
public final class ServiceHandler {
    private ServiceHandler() {}

    /** Returns a service's definition and revision. */
    public static GetServiceResponse get(ClusterState cluster, GetServiceRequest request) {
        String name = Commands.requireName("name", request.getName());
        StoredService service = StoredService.named(cluster, name).orElseThrow(() -> notFound("name", name));
        return GetServiceResponse.newBuilder()
                .setService(service.config(name))
                .setPool(service.pool().name())
                .setServiceRevision(service.revision())
                .addAllListeners(
                        service.listeners().stream().map(Listener::getName).toList())
                .addAllPrefixLists(service.pool()
                        .service()
                        .filter(_ -> service.pool().name().equals(name))
                        .map(parts -> parts.prefixLists())
                        .orElseGet(TreeSet::new))
                .setRevision(cluster.revision())
                .build();
    }

    private static StatusRuntimeException notFound(String field, String name) {
        return ApiErrors.notFound(field, "service '%s' does not exist: see ListServices".formatted(name));
    }

    /** A definition includes the pool, which a listener that is a service of its own may share with others. */
    private static StoredService requireUpdatable(ClusterState cluster, String name) {
        return StoredService.ofPool(cluster, name)
                .orElseThrow(() -> ApiErrors.notFound(
                        "service.name",
                        cluster.model()
                                .services()
                                .find(name)
                                .map(service ->
                                        "service '%s' is only a listener of pool '%s': change it with Apply, and the pool with UpdatePool"
                                                .formatted(name, service.pool().name()))
                                .orElse("service '%s' does not exist: use CreateService".formatted(name))));
    }

    static WritePlan plan(CreateServiceRequest request, PlanContext context) {
        ApplyRequest.Builder apply = expand(request.getService());
        String name = request.getService().getName();
        if (context.model().pool(name).isPresent()) {
            throw ApiErrors.rejected(Rejections.exists("service.name", ObjectRef.pool(name)));
        }
        return apply(complete(apply, context), context, CreateServiceResponse.newBuilder());
    }

    static WritePlan plan(UpdateServiceRequest request, PlanContext context) {
        String name = Commands.requireName("service.name", request.getService().getName());
        ApplyRequest update = request.hasUpdateMask()
                ? masked(request, context)
                : complete(expand(request.getService()).addExactServices(name), context);
        StoredService service = requireUpdatable(context.cluster(), name);
        long expected = request.getExpectedServiceRevision();
        if (expected != 0 && expected != service.revision()) {
            throw ApiErrors.rejected(new Outcome.Rejected(
                    Outcome.Cause.CHANGED,
                    "expected_service_revision",
                    "service '%s' is at revision %d, not %s: read it again with GetService"
                            .formatted(name, service.revision(), Long.toUnsignedString(expected))));
        }
        return apply(update, context, UpdateServiceResponse.newBuilder());
    }

    private static ApplyRequest masked(UpdateServiceRequest request, PlanContext context) {
        String name = request.getService().getName();
        var mask = new ServiceMask(request.getUpdateMask(), request.getService());
        StoredService current = requireUpdatable(context.cluster(), name);
        if (current.listeners().isEmpty()) {
            throw notFound("service.name", name);
        }
        ApplyRequest expanded = complete(
                expand(mask.mergeInto(current.config(name), current.objects())).addExactServices(name), context);
        var update = expanded.toBuilder().setSite(mask.apply(current.objects(), expanded.getSite()));
        return (mask.changesObjects() ? update : update.clearExactServices()).build();
    }

    private static ApplyRequest complete(ApplyRequest.Builder request, PlanContext context) {
        return ServiceCompletion.complete(request.setDryRun(context.dryRun()).build(), context.state());
    }

    static WritePlan plan(DeleteServiceRequest request, PlanContext context) {
        String name = Commands.requireName("name", request.getName());
        Model model = context.model();
        Service service = model.services().find(name).orElseThrow(() -> notFound("name", name));
        List<Listener> own = service.listeners().stream()
                .map(listener -> ModelCodec.toWire(listener, service.pool().name()))
                .toList();
        String pool = service.pool().name();
        List<String> users = ServiceObjects.otherUsers(ManifestCodec.toWire(Manifest.of(model)), own);
        ConfigChange change = context.simulate(new Command.Batch(
                users.isEmpty()
                        ? DeleteCascadeHandler.pool(model, service.pool())
                        : own.stream()
                                .<Command.Edit>map(listener -> new Command.DeleteListener(listener.getName()))
                                .toList()));
        List<ObjectChange> objects = change.objects();
        var response = DeleteServiceResponse.newBuilder()
                .addAllChanges(objects)
                .addAllPools(change.pools(objects))
                .addAllWarnings(change.warnings());
        if (!users.isEmpty()) {
            response.addWarnings("pool %s and its members stay, in use by %s".formatted(pool, users.getFirst()));
        }
        return change.plan(response);
    }

    private static WritePlan apply(ApplyRequest completed, PlanContext context, Message.Builder response) {
        completed
                .getSite()
                .getListenersList()
                .forEach(listener -> ServiceCompletion.requireOwnName(listener, context.model()));
        for (int index = 0; index < completed.getSite().getMembersCount(); index++) {
            HostAndPort endpoint =
                    HostAndPort.parse(completed.getSite().getMembers(index).getAddress());
            if (endpoint.address().isEmpty()) {
                String field = "service.members[%d].address".formatted(index);
                throw ApiErrors.invalidInState(
                        field,
                        "%s: '%s' is not a node, and the API resolves no host names: give the IP address, or set pool.dns"
                                .formatted(field, endpoint.host()));
            }
        }
        WritePlan plan = ApplyHandler.plan(completed, context);
        Message applied = plan.response().orElseThrow();
        response.getDescriptorForType()
                .getFields()
                .forEach(field -> response.setField(
                        field, applied.getField(applied.getDescriptorForType().findFieldByName(field.getName()))));
        return WritePlan.of(plan.command(), response.build())
                .simulatedAt(plan.basis().orElseThrow());
    }

    private static ApplyRequest.Builder expand(ServiceConfig service) {
        String name = Commands.requireName("service.name", service.getName());
        requireUnset("service.listener", service.getListener(), "name", "vip", "protocol", "pool", "labels");
        requireUnset("service.pool", service.getPool(), "name", "labels", "follow", "service");
        if (service.getProtocolsList().contains(Protocol.UNRECOGNIZED)
                || service.getProtocolsValueList().contains(0)) {
            throw ApiErrors.invalid(
                    "service.protocols",
                    "service.protocols has an unknown value: use PROTOCOL_TCP, PROTOCOL_UDP or PROTOCOL_ANY");
        }
        if (service.getPool().getOnFailure() == OnFailure.UNRECOGNIZED
                || service.getPool().getMonitor().getType() == MonitorType.UNRECOGNIZED) {
            throw ApiErrors.invalid(
                    "service.pool",
                    "service.pool: on_failure or monitor.type has an unknown value: use one of this version");
        }
        Listener listener = service.getListener().toBuilder()
                .setName(name)
                .setVip(service.getVip())
                .putAllLabels(service.getLabelsMap())
                .build();
        var pool = service.getPool().toBuilder();
        if (service.hasCheckPorts()) {
            pool.getServiceBuilder().setCheckPorts(service.getCheckPorts());
        }
        if (service.getMembersCount() > Command.Batch.PARTS_MAX) {
            throw ApiErrors.invalid(
                    "service.members",
                    "service.members has %d entries, but one write has at most %d changes: add the others with CreateMember"
                            .formatted(service.getMembersCount(), Command.Batch.PARTS_MAX));
        }
        try {
            ServiceTemplate template = ServiceTemplate.of(
                            listener, List.of(), service.getProtocolsList(), pool.build(), service.getMembersList())
                    .withoutMemberPort(service.getImpliedMemberPort());
            Site site = template.expand();
            return ApplyRequest.newBuilder().setSite(site).setServiceDefaults(template.defaults(site));
        } catch (InvalidServiceException e) {
            String field = switch (e.part()) {
                case NAME -> "service";
                case LABELS -> "service.labels";
                case VIP, PORTS -> "service.vip";
                case PROTOCOL -> "service.protocols";
                case MONITOR -> "service.pool.monitor";
                case CHECKED_PORT -> "service.pool.monitor.port";
                case MEMBER -> "service.members[%d]".formatted(e.member());
            };
            String hint = e.part() == InvalidServiceException.Part.MONITOR ? ": set its type, payload or dns_name" : "";
            throw ApiErrors.invalid(field, field + ": " + e.getMessage() + hint);
        }
    }

    private static void requireUnset(String path, Message settings, String... names) {
        for (var field : settings.getAllFields().keySet()) {
            if (List.of(names).contains(field.getName())) {
                String at = path + "." + field.getName();
                throw ApiErrors.invalid(at, at + " follows from the service's own fields: omit it");
            }
        }
    }
}
