package io.quorumlb.node.api.config;

import com.google.protobuf.Message;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.command.Rejections;
import io.quorumlb.consensus.manifest.Manifest;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.net.HostAndPort;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.api.write.WritePlan;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.CreateServiceRequest;
import io.quorumlb.proto.v1.CreateServiceResponse;
import io.quorumlb.proto.v1.DeleteServiceRequest;
import io.quorumlb.proto.v1.DeleteServiceResponse;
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

/** Plans CreateService, UpdateService and DeleteService. The first two are an Apply of the expanded service. */
final class ServiceHandler {
    private ServiceHandler() {}

    static WritePlan plan(CreateServiceRequest request, PlanContext context) {
        ApplyRequest.Builder apply = expand(request.getService());
        String name = request.getService().getName();
        if (context.model().pool(name).isPresent()) {
            throw ApiErrors.rejected(Rejections.exists("service.name", ObjectRef.pool(name)));
        }
        return apply(apply, context, CreateServiceResponse.newBuilder());
    }

    static WritePlan plan(UpdateServiceRequest request, PlanContext context) {
        ApplyRequest.Builder apply = expand(request.getService());
        String name = request.getService().getName();
        if (context.model().pool(name).isEmpty()) {
            throw ApiErrors.notFound("service.name", "service '%s' does not exist: use CreateService".formatted(name));
        }
        return apply(apply.addExactServices(name), context, UpdateServiceResponse.newBuilder());
    }

    static WritePlan plan(DeleteServiceRequest request, PlanContext context) {
        String name = Commands.requireName("name", request.getName());
        Model model = context.model();
        Site site = ManifestCodec.toWire(Manifest.of(model));
        List<Listener> own = ServiceObjects.listeners(site.getListenersList(), name);
        if (own.isEmpty()) {
            throw ApiErrors.notFound("name", "service '%s' does not exist: see ListServices".formatted(name));
        }
        String pool = own.getFirst().getPool();
        List<String> users = ServiceObjects.otherUsers(site, own);
        ConfigChange change = context.simulate(new Command.Batch(
                users.isEmpty()
                        ? DeleteCascadeHandler.pool(model, model.pool(pool).orElseThrow())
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

    private static WritePlan apply(ApplyRequest.Builder request, PlanContext context, Message.Builder response) {
        ApplyRequest completed =
                ServiceCompletion.complete(request.setDryRun(context.dryRun()).build(), context.state());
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
        requireUnset("service.pool", service.getPool(), "name", "labels", "follow");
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
        try {
            ServiceTemplate template = ServiceTemplate.of(
                    listener, List.of(), service.getProtocolsList(), service.getPool(), service.getMembersList());
            Site site = template.expand();
            return ApplyRequest.newBuilder().setSite(site).setServiceDefaults(template.defaults(site));
        } catch (InvalidServiceException e) {
            String field = switch (e.part()) {
                case NAME -> "service";
                case LABELS -> "service.labels";
                case VIP, PORTS -> "service.vip";
                case PROTOCOL -> "service.protocols";
                case MONITOR -> "service.pool.monitor";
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
