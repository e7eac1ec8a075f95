package io.quorumlb.storm.check;

import com.google.protobuf.Message;
import io.quorumlb.proto.v1.ChangeKind;
import io.quorumlb.proto.v1.ClusterEvent;
import io.quorumlb.proto.v1.Gateway;
import io.quorumlb.proto.v1.HeldAs;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.PrefixList;
import io.quorumlb.proto.v1.Segment;
import io.quorumlb.proto.v1.TimedMember;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The configuration at one revision.
 *
 * @param objects without the members of linked pools, which {@code Export} omits
 * @param holds the members that an operator holds up or down
 */
record Configuration(Map<ObjectKey, Message> objects, Map<ObjectKey, HeldAs> holds) {
    /** The fields that the cluster assigns or that are transient. {@code Export} omits them. */
    private static final List<String> UNEXPORTED = List.of("id", "revision", "ceiling", "override", "monitor_untried");

    /** An object after a change, or before its deletion. */
    record Change(ChangeKind kind, Message object) {}

    static Configuration of(List<Message> objects) {
        Map<ObjectKey, Message> byKey = new LinkedHashMap<>();
        objects.forEach(object -> byKey.put(ObjectKey.of(object), object));
        return new Configuration(byKey, Map.of());
    }

    static Optional<Change> object(ClusterEvent event) {
        return Optional.ofNullable(
                switch (event.getEventCase()) {
                    case SEGMENT ->
                        new Change(
                                event.getSegment().getKind(), event.getSegment().getSegment());
                    case POOL ->
                        new Change(event.getPool().getKind(), event.getPool().getPool());
                    case MEMBER ->
                        new Change(
                                event.getMember().getKind(), event.getMember().getMember());
                    case LISTENER ->
                        new Change(
                                event.getListener().getKind(),
                                event.getListener().getListener());
                    case LOAD_BALANCER ->
                        new Change(
                                event.getLoadBalancer().getKind(),
                                event.getLoadBalancer().getLoadBalancer());
                    case PREFIX_LIST ->
                        new Change(
                                event.getPrefixList().getKind(),
                                event.getPrefixList().getPrefixList());
                    default -> null;
                });
    }

    Configuration after(Commit commit) {
        var next = new Configuration(new LinkedHashMap<>(objects), new HashMap<>(holds));
        for (ClusterEvent event : commit.events()) {
            object(event).ifPresent(change -> {
                ObjectKey key = ObjectKey.of(change.object());
                if (change.kind() == ChangeKind.CHANGE_KIND_DELETED) {
                    next.objects.remove(key);
                    next.holds.remove(key);
                } else {
                    next.objects.put(key, change.object());
                }
            });
            if (event.hasTimers()) {
                TimedMember timed = event.getTimers();
                next.holds.put(
                        ObjectKey.member(timed.getPool(), timed.getMember()),
                        timed.getTimers().getHold().getHeldAs());
            }
        }
        // A pool that loses its link keeps the copies as its own members, with no event for them.
        all(Member.class)
                .forEach(source -> all(Pool.class)
                        .filter(pool -> pool.getFollow().equals(source.getPool()))
                        .filter(pool -> next.pool(pool.getName())
                                .filter(now -> now.getFollow().isEmpty())
                                .isPresent())
                        .forEach(pool -> next.objects.putIfAbsent(
                                ObjectKey.member(pool.getName(), source.getName()), copy(source, pool))));
        List<ObjectKey> copies =
                next.all(Member.class).filter(next::isCopy).map(ObjectKey::of).toList();
        copies.forEach(next.objects::remove);
        return next;
    }

    private static Member copy(Member source, Pool linked) {
        String host = source.getAddress().substring(0, source.getAddress().lastIndexOf(':') + 1);
        return source.toBuilder()
                .setPool(linked.getName())
                .setAddress(host + linked.getPort())
                .clearRevision()
                .build();
    }

    /** Returns true for a member of a linked pool. */
    boolean isCopy(Message object) {
        return object instanceof Member member
                && pool(member.getPool())
                        .filter(pool -> !pool.getFollow().isEmpty())
                        .isPresent();
    }

    /** Returns the objects as a manifest describes them: without the members that come from DNS. */
    Set<Message> exported() {
        return objects.values().stream()
                .filter(object -> !(object instanceof Member member && member.hasDiscovery()))
                .map(Configuration::comparable)
                .collect(Collectors.toSet());
    }

    Optional<Message> get(ObjectKey key) {
        return Optional.ofNullable(objects.get(key));
    }

    <M extends Message> Stream<M> all(Class<M> type) {
        return objects.values().stream().filter(type::isInstance).map(type::cast);
    }

    Optional<Pool> pool(String name) {
        return get(ObjectKey.pool(name)).map(Pool.class::cast);
    }

    /** Returns the members of a pool, also of a linked one. */
    List<Member> members(Pool pool) {
        String source = pool.getFollow().isEmpty() ? pool.getName() : pool.getFollow();
        return all(Member.class)
                .filter(member -> member.getPool().equals(source))
                .map(member -> pool.getFollow().isEmpty() ? member : copy(member, pool))
                .toList();
    }

    HeldAs hold(Member member) {
        return holds.getOrDefault(ObjectKey.of(member), HeldAs.HELD_AS_UNSPECIFIED);
    }

    /** Returns the object without the fields that differ between the RPCs that show it. */
    static Message comparable(Message object) {
        if (object instanceof Pool pool && pool.hasUpgrade()) {
            // Export shows a pending upgrade as done.
            return comparable(pool.toBuilder()
                    .clearUpgrade()
                    .setAlgorithm(pool.getUpgrade().getAlgorithm())
                    .setSlots(pool.getUpgrade().getSlots())
                    .build());
        }
        Message plain = Fields.without(object, UNEXPORTED);
        if (plain instanceof Pool pool) {
            // Watches mask the values.
            return pool.toBuilder()
                    .setMonitor(pool.getMonitor().toBuilder().clearHeaders().clearSteps())
                    .build();
        }
        if (plain instanceof PrefixList list) {
            // Watches omit them.
            return list.toBuilder().clearPrefixes().build();
        }
        if (plain instanceof Segment segment) {
            Segment.Builder builder = segment.toBuilder();
            builder.getGatewaysBuilderList().forEach(Gateway.Builder::clearOwner);
            builder.getSourceAddressesBuilderList().forEach(Gateway.Builder::clearOwner);
            return builder.build();
        }
        return plain;
    }
}
