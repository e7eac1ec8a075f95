package io.quorumlb.storm.run.lab;

import com.google.protobuf.Message;
import io.quorumlb.net.Tunnel;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.DeleteCascadeRequest;
import io.quorumlb.proto.v1.DeletePrefixListRequest;
import io.quorumlb.proto.v1.DeleteWebhookRequest;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.GetClusterStatusRequest;
import io.quorumlb.proto.v1.GetClusterStatusResponse;
import io.quorumlb.proto.v1.LinearizableReadResponse;
import io.quorumlb.proto.v1.ListServicesRequest;
import io.quorumlb.proto.v1.ListServicesResponse;
import io.quorumlb.proto.v1.ListWebhooksRequest;
import io.quorumlb.proto.v1.ListWebhooksResponse;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.MoveVipRequest;
import io.quorumlb.proto.v1.ObjectKind;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.ServiceState;
import io.quorumlb.proto.v1.SetSlotFunctionRequest;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.SlotFunction;
import io.quorumlb.proto.v1.Vip;
import io.quorumlb.storm.run.api.ApiClient;
import io.quorumlb.storm.run.api.Cluster;
import io.quorumlb.storm.run.api.Convergence;
import io.quorumlb.storm.run.api.Reads;
import io.quorumlb.storm.run.api.Workload;
import io.quorumlb.storm.run.plan.Layout;
import io.quorumlb.storm.run.plan.Plan;
import io.quorumlb.storm.run.plan.Service;
import io.quorumlb.storm.run.record.Poll;
import io.quorumlb.storm.run.record.Recorder;
import java.time.Duration;
import java.util.List;

/** Remembers the lab's state, puts the storm's objects in place of its pools, and restores that state afterwards. None of it is recorded. */
public final class LabSetup {
    /** Exceeds the checker's convergence bound, so that the history shows a violation of it. */
    private static final Duration CONVERGENCE = Duration.ofSeconds(90);

    private static final String DELETE_TUNNEL = "test ! -e /sys/class/net/storm || ip link delete storm";

    private final Shell shell;
    private final Plan plan;
    private final ApiClient api;
    private final Convergence convergence;
    private final Site configuration;
    private final GetClusterStatusResponse status;
    private final List<String> serving;

    /**
     * Waits until the lab has converged, deletes the objects of a killed storm, and remembers the rest.
     *
     * @throws IllegalStateException if the lab does not converge
     */
    public LabSetup(Shell shell, Cluster cluster, Plan plan) {
        this.shell = shell;
        this.plan = plan;
        this.api = new ApiClient(cluster, Recorder.discarding(), plan.seed(), "setup");
        this.convergence = new Convergence(cluster);
        Poll.require("the lab has not converged", CONVERGENCE, () -> convergence.problem(List.of()));
        deleteStormObjects(api);
        this.configuration = export(api).toBuilder().clearRevision().build();
        this.status = api.require(GetClusterStatusRequest.getDefaultInstance(), GetClusterStatusResponse.class);
        this.serving =
                api
                        .require(ListServicesRequest.getDefaultInstance(), ListServicesResponse.class)
                        .getServicesList()
                        .stream()
                        .filter(service -> service.getState() == ServiceState.SERVICE_STATE_SERVING)
                        .map(service -> service.getListener().getName())
                        .filter(name -> !name.startsWith(Service.PREFIX))
                        .toList();
    }

    /** Returns the cluster's slot function before the storm. */
    public SlotFunction slotFunction() {
        return status.getSlotFunction();
    }

    /** Returns the listeners that get the storm's traffic. */
    public List<Listener> listeners() {
        return plan.services().stream()
                .flatMap(service -> service.listeners().stream())
                .toList();
    }

    /**
     * Replaces the lab's pools, which get no traffic but would cost as much CPU time, with the storm's objects. Waits
     * until these serve.
     */
    public void prepare() {
        nodeServers("start");
        onMembers(Forwarding.FORWARDING_DIRECT, "ip address replace VIP dev lo");
        onMembers(
                Forwarding.FORWARDING_TUNNEL,
                "%s; ip link add storm up address %s type vxlan id %d dstport %d nolearning && ip address add VIP dev storm"
                        .formatted(DELETE_TUNNEL, Tunnel.MEMBER_MAC, Tunnel.DEFAULT.key(), Tunnel.VXLAN_PORT));
        commit(api, ApplyRequest.newBuilder().setSite(Workload.manifest(plan)));
        // A cascade also deletes the pools that are linked to this one.
        for (Pool pool : configuration.getPoolsList()) {
            if (export(api).getPoolsList().stream()
                    .anyMatch(left -> left.getName().equals(pool.getName()))) {
                commit(
                        api,
                        DeleteCascadeRequest.newBuilder()
                                .setKind(ObjectKind.OBJECT_KIND_POOL)
                                .setName(pool.getName()));
            }
        }
        awaitConvergence();
    }

    /**
     * Waits until the cluster has recovered and the storm's listeners serve.
     *
     * @throws IllegalStateException if it does not
     */
    public void awaitConvergence() {
        List<String> all = listeners().stream().map(Listener::getName).toList();
        Poll.require("the cluster has not converged", CONVERGENCE, () -> convergence.problem(all));
    }

    /**
     * Restores the remembered state, also after a failed {@link #prepare}, and waits until the lab has converged.
     *
     * @throws IllegalStateException if that is not possible
     */
    public void restore() {
        deleteStormObjects(api);
        onMembers(Forwarding.FORWARDING_DIRECT, "ip address flush dev lo to VIP");
        onMembers(Forwarding.FORWARDING_TUNNEL, DELETE_TUNNEL);
        nodeServers("stop");
        GetClusterStatusResponse now =
                api.require(GetClusterStatusRequest.getDefaultInstance(), GetClusterStatusResponse.class);
        if (now.getSlotFunction() != slotFunction()) {
            commit(api, SetSlotFunctionRequest.newBuilder().setSlotFunction(slotFunction()));
        }
        commit(api, ApplyRequest.newBuilder().setSite(configuration));
        for (Vip vip : status.getVipsList()) {
            if (!vip.getOwner().isEmpty() && serving.containsAll(vip.getListenersList())) {
                var _ = api.require(
                        MoveVipRequest.newBuilder()
                                .setAddress(vip.getAddress())
                                .setNode(vip.getOwner())
                                .build(),
                        Message.class);
            }
        }
        Poll.require("the restored lab has not converged", CONVERGENCE, () -> convergence.problem(serving));
    }

    private void nodeServers(String action) {
        plan.services().stream()
                .flatMap(service -> service.members().stream())
                .filter(Layout.NODES::contains)
                .forEach(node -> shell.run(List.of("cluster-compose/node-server", action, node)));
    }

    /** Runs a command on the members of a mode's pools, with the pool's address for {@code VIP}. Nodes need none. */
    private void onMembers(Forwarding mode, String command) {
        for (Service service : plan.services()) {
            if (service.mode().forwarding() == mode) {
                String line = command.replace("VIP", service.vip() + (service.ipv6() ? "/128" : "/32"));
                service.members().stream()
                        .filter(Layout.MEMBERS::contains)
                        .forEach(member -> shell.runIn(member, line));
            }
        }
    }

    private static Site export(ApiClient api) {
        return api.require(Reads.LINEARIZABLE_EXPORT, LinearizableReadResponse.class)
                .getExport()
                .getSite();
    }

    private static void deleteStormObjects(ApiClient api) {
        api.require(ListWebhooksRequest.getDefaultInstance(), ListWebhooksResponse.class).getWebhooksList().stream()
                .filter(webhook -> webhook.getName().startsWith(Service.PREFIX))
                .forEach(
                        webhook -> commit(api, DeleteWebhookRequest.newBuilder().setName(webhook.getName())));
        Site site = export(api);
        site.getPoolsList().forEach(pool -> delete(api, ObjectKind.OBJECT_KIND_POOL, pool.getName()));
        site.getLoadBalancersList().forEach(lb -> delete(api, ObjectKind.OBJECT_KIND_LOAD_BALANCER, lb.getName()));
        site.getPrefixListsList().stream()
                .filter(list -> list.getName().startsWith(Service.PREFIX))
                .forEach(
                        list -> commit(api, DeletePrefixListRequest.newBuilder().setName(list.getName())));
        site.getSegmentsList().forEach(segment -> delete(api, ObjectKind.OBJECT_KIND_SEGMENT, segment.getName()));
    }

    private static void delete(ApiClient api, ObjectKind kind, String name) {
        if (name.startsWith(Service.PREFIX)) {
            commit(api, DeleteCascadeRequest.newBuilder().setKind(kind).setName(name));
        }
    }

    private static void commit(ApiClient api, Message.Builder request) {
        var call = api.attempt(request.build(), Duration.ofSeconds(5));
        if (call.response().isEmpty()) {
            throw new IllegalStateException(ApiClient.failure(call));
        }
    }
}
