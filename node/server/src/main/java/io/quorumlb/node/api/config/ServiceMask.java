package io.quorumlb.node.api.config;

import com.google.protobuf.FieldMask;
import com.google.protobuf.util.FieldMaskUtil;
import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.net.PlainText;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.request.UpdateMask;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.ServiceConfig;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.service.InlineLists;
import io.quorumlb.service.PoolPorts;
import io.quorumlb.service.ServiceObjects;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The {@code update_mask} of UpdateService. Settings are changed in the existing objects, so that each keeps whatever the
 * mask does not name, even where the service's listeners differ.
 */
final class ServiceMask {
    private static final String FIELD = "update_mask";
    private static final List<String> OWN = List.of("vip", "protocols", "members", "check_ports");
    private static final List<String> DERIVED = List.of(
            "pool.follow",
            "pool.port",
            "pool.service",
            "pool.labels",
            "listener.id",
            "listener.name",
            "listener.vip",
            "listener.protocol",
            "listener.port",
            "listener.port_last",
            "listener.all_ports",
            "listener.pool",
            "listener.port_pool",
            "listener.labels",
            "listener.revision");
    private static final FieldMaskUtil.MergeOptions REPLACE = new FieldMaskUtil.MergeOptions()
            .setReplaceMessageFields(true)
            .setReplaceRepeatedFields(true)
            .setReplacePrimitiveFields(true);

    private final ServiceConfig values;
    private final List<String> paths;

    /**
     * Validates a mask.
     *
     * @throws io.grpc.StatusRuntimeException INVALID_ARGUMENT for a path that cannot be updated
     */
    ServiceMask(FieldMask mask, ServiceConfig values) {
        this.values = values;
        paths = mask.getPathsList();
        if (paths.isEmpty() || paths.size() > UpdateMask.PATHS_MAX) {
            throw ApiErrors.invalid(
                    FIELD,
                    "update_mask has %d paths, but needs 1..%d: name the fields to set, or omit it to replace the service"
                            .formatted(paths.size(), UpdateMask.PATHS_MAX));
        }
        for (String path : paths) {
            boolean known = OWN.contains(path)
                    || isLabels(path)
                    || path.startsWith("pool.")
                    || (path.startsWith("listener.")
                            && !path.endsWith(".")
                            && FieldMaskUtil.isValid(ServiceConfig.class, path));
            if (!known || DERIVED.stream().anyMatch(derived -> (path + ".").startsWith(derived + "."))) {
                throw ApiErrors.invalid(
                        FIELD,
                        "update_mask: '%s' cannot be updated: use %s, labels, labels.KEY, or a setting such as pool.monitor.path or listener.allow_list"
                                .formatted(PlainText.of(path, 100), String.join(", ", OWN)));
            }
        }
    }

    private static boolean isLabels(String path) {
        return path.equals("labels") || path.startsWith("labels.");
    }

    /** Returns true if the mask changes which listeners or members the service has. */
    boolean changesObjects() {
        return Stream.of("vip", "protocols", "members", "listener.member_port").anyMatch(paths::contains);
    }

    /**
     * Returns a service's definition with the masked values.
     *
     * @param objects the existing objects that the definition describes
     */
    ServiceConfig mergeInto(ServiceConfig current, Site objects) {
        ServiceConfig.Builder merged = current.toBuilder();
        FieldMaskUtil.merge(
                FieldMaskUtil.fromStringList(paths.stream()
                        .filter(path -> OWN.contains(path) || path.startsWith("listener."))
                        .toList()),
                values,
                merged,
                REPLACE);
        mergePool(merged.getPoolBuilder());
        keepTargets(merged, current, objects);
        return merged.clearLabels().putAllLabels(labels(current.getLabelsMap())).build();
    }

    /** A definition writes a common target behind the members. It must not spread to other ports, nor end with those members. */
    private void keepTargets(ServiceConfig.Builder merged, ServiceConfig current, Site objects) {
        List<Listener> listeners = objects.getListenersList();
        var stored = PoolPorts.of(
                objects.getPools(0),
                listeners,
                List.of(),
                objects.getMembersList().stream().map(PoolPorts::port));
        int common = PoolPorts.commonPort(current.getMembersList());
        if (paths.contains("listener.member_port") && !paths.contains("vip") && stored.isUniform()) {
            if (!stored.hasOneTarget() && merged.getListener().getMemberPort() != 0) {
                throw ApiErrors.invalidInState(
                        "service.listener.member_port",
                        "service.listener.member_port would replace the targets of all ports in %s: name each target in vip instead"
                                .formatted(current.getVip()));
            }
            if (merged.getListener().getMemberPort() != 0 && !paths.contains("members")) {
                removeMemberPorts(merged);
            }
        } else if (paths.contains("members")) {
            merged.setImpliedMemberPort(values.getImpliedMemberPort());
            // ListMembers shows each server with the target of only one port.
            int listed = stored.isUniform() && !stored.hasOneTarget() ? stored.shownPort() : 0;
            if (stored.isUniform()
                    && !paths.contains("vip")
                    && merged.getMembersList().stream()
                            .map(PoolPorts::port)
                            .allMatch(port -> port == 0 || port == listed)) {
                List<Member> members = merged.getMembersList().stream()
                        .map(member -> PoolPorts.port(member) == common ? member : PoolPorts.withPort(member, common))
                        .toList();
                merged.clearMembers().addAllMembers(members);
            }
        } else if (paths.contains("vip") && common != 0 && replacesPort(merged.getVip(), common)) {
            removeMemberPorts(merged);
        } else if (paths.contains("vip") && common != 0 && !stored.isUniform() && stored.definesTargets()) {
            // The members' port selects only the check, and must not become the target of a new port.
            removeMemberPorts(merged);
            if (merged.getPool().getMonitor().getPort() == 0 && !paths.contains("pool.monitor.port")) {
                merged.getPoolBuilder().getMonitorBuilder().setPort(common);
            }
        }
    }

    private static void removeMemberPorts(ServiceConfig.Builder config) {
        List<Member> members = config.getMembersList();
        config.clearMembers()
                .addAllMembers(members.stream()
                        .map(member -> PoolPorts.port(member) == 0 ? member : PoolPorts.withPort(member, 0))
                        .toList());
    }

    /** Returns true if some port of a VIP names this target, or each port names one. */
    private static boolean replacesPort(String vip, int target) {
        String ports = vip.substring(vip.indexOf(':', vip.indexOf(']') + 1) + 1).replace(" ", "");
        List<String> items = List.of(ports.split(",", -1));
        return items.stream().anyMatch(item -> item.endsWith(":" + target))
                || items.stream().allMatch(item -> item.contains(":"));
    }

    private void mergePool(Pool.Builder pool) {
        List<String> own = below("pool.");
        if (!own.isEmpty()) {
            new UpdateMask(FieldMaskUtil.fromStringList(own), values.getPool(), PoolFields.ALL).mergeInto(pool);
        }
    }

    private List<String> below(String prefix) {
        return paths.stream()
                .filter(path -> path.startsWith(prefix))
                .map(path -> path.substring(prefix.length()))
                .toList();
    }

    private Map<String, String> labels(Map<String, String> current) {
        Map<String, String> labels = new TreeMap<>(paths.contains("labels") ? values.getLabelsMap() : current);
        below("labels.")
                .forEach(key ->
                        labels.compute(key, (_, _) -> values.getLabelsMap().get(key)));
        return labels;
    }

    /**
     * Returns the objects to apply.
     *
     * @param expanded the completed objects of the {@linkplain #mergeInto merged definition}
     */
    Site apply(Site current, Site expanded) {
        Pool.Builder pool = expanded.getPools(0).toBuilder()
                .clearLabels()
                .putAllLabels(labels(current.getPools(0).getLabelsMap()));
        Site.Builder site = Site.newBuilder().addPools(pool);
        Map<String, Listener> existing =
                current.getListenersList().stream().collect(Collectors.toMap(Listener::getName, it -> it));
        for (Listener desired : (changesObjects() ? expanded : current).getListenersList()) {
            Listener.Builder listener = existing.getOrDefault(desired.getName(), desired).toBuilder();
            FieldMaskUtil.merge(
                    FieldMaskUtil.fromStringList(below("listener.")), values.getListener(), listener, REPLACE);
            Map<String, String> labels = labels(listener.getLabelsMap());
            site.addListeners(listener.setVip(desired.getVip())
                    .setProtocol(desired.getProtocol())
                    .setPort(desired.getPort())
                    .setPortLast(desired.getPortLast())
                    .setAllPorts(desired.getAllPorts())
                    .setMemberPort(desired.getMemberPort())
                    .clearLabels()
                    .putAllLabels(labels));
        }
        InlineLists.define(ServiceObjects.limitAffinityToUdp(site), pool.getName());
        if (paths.contains("members")) {
            return site.addAllMembers(expanded.getMembersList()).build();
        }
        for (int index = 0; index < current.getMembersCount(); index++) {
            Member member = current.getMembers(index);
            site.addMembers(member.toBuilder()
                    .setAddress((changesObjects() ? expanded.getMembers(index) : member).getAddress())
                    .clearLabels()
                    .putAllLabels(
                            paths.stream().anyMatch(ServiceMask::isLabels)
                                    ? expanded.getMembers(index).getLabelsMap()
                                    : member.getLabelsMap()));
        }
        return site.build();
    }
}
