package io.quorumlb.storm.run.api;

import com.google.protobuf.FieldMask;
import com.google.protobuf.Message;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ChangeMembersRequest;
import io.quorumlb.proto.v1.CompactPoolRequest;
import io.quorumlb.proto.v1.CreateListenerRequest;
import io.quorumlb.proto.v1.CreateLoadBalancerRequest;
import io.quorumlb.proto.v1.CreateMemberRequest;
import io.quorumlb.proto.v1.CreatePoolRequest;
import io.quorumlb.proto.v1.CreatePrefixListRequest;
import io.quorumlb.proto.v1.CreateSegmentRequest;
import io.quorumlb.proto.v1.CreateWebhookRequest;
import io.quorumlb.proto.v1.DeleteCascadeRequest;
import io.quorumlb.proto.v1.DeleteListenerRequest;
import io.quorumlb.proto.v1.DeleteLoadBalancerRequest;
import io.quorumlb.proto.v1.DeleteMemberRequest;
import io.quorumlb.proto.v1.DeletePoolRequest;
import io.quorumlb.proto.v1.DeletePrefixListRequest;
import io.quorumlb.proto.v1.DeleteSegmentRequest;
import io.quorumlb.proto.v1.DeleteWebhookRequest;
import io.quorumlb.proto.v1.DrainMemberRequest;
import io.quorumlb.proto.v1.DrainSpec;
import io.quorumlb.proto.v1.EmptyPolicy;
import io.quorumlb.proto.v1.EnableMemberRequest;
import io.quorumlb.proto.v1.EnableSpec;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.HeldAs;
import io.quorumlb.proto.v1.HoldMemberRequest;
import io.quorumlb.proto.v1.ListGenerationsRequest;
import io.quorumlb.proto.v1.ListGenerationsResponse;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.LoadBalancer;
import io.quorumlb.proto.v1.LoadBalancerState;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MemberSelector;
import io.quorumlb.proto.v1.MonitorType;
import io.quorumlb.proto.v1.ObjectKind;
import io.quorumlb.proto.v1.OverrideGuardsRequest;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.PoolGuards;
import io.quorumlb.proto.v1.PrefixList;
import io.quorumlb.proto.v1.Protocol;
import io.quorumlb.proto.v1.ReleaseMemberRequest;
import io.quorumlb.proto.v1.RollbackPoolRequest;
import io.quorumlb.proto.v1.Segment;
import io.quorumlb.proto.v1.SetHealthMonitorRequest;
import io.quorumlb.proto.v1.SetLabelsRequest;
import io.quorumlb.proto.v1.SetListenerWhenEmptyRequest;
import io.quorumlb.proto.v1.SetLoadBalancerRequest;
import io.quorumlb.proto.v1.SetMemberCeilingRequest;
import io.quorumlb.proto.v1.SetMemberMacRequest;
import io.quorumlb.proto.v1.SetMemberWeightRequest;
import io.quorumlb.proto.v1.SetPoolGuardsRequest;
import io.quorumlb.proto.v1.SetPoolMinEligibleRequest;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.TestWebhookRequest;
import io.quorumlb.proto.v1.UndoRequest;
import io.quorumlb.proto.v1.UpdateMemberRequest;
import io.quorumlb.proto.v1.UpdatePoolRequest;
import io.quorumlb.proto.v1.UpdatePrefixListRequest;
import io.quorumlb.proto.v1.UpdateWebhookRequest;
import io.quorumlb.proto.v1.WebhookSettings;
import io.quorumlb.storm.history.Call;
import io.quorumlb.storm.run.plan.Dice;
import io.quorumlb.storm.run.plan.Layout;
import io.quorumlb.storm.run.plan.Service;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Draws one client's writes to a few objects that carry no traffic. All clients use the same names, so writes conflict
 * and many are rejected. Not thread-safe.
 */
final class ScratchWrites {
    static final String SELECTOR = "storm=scratch";

    /** Has members and a listener, unless a write has just deleted them. */
    private static final String POOL = Service.PREFIX + "scratch";

    /** Is always empty, so that it can be deleted. */
    private static final String EMPTY_POOL = Service.PREFIX + "empty";

    /** Is never deleted, so that label writes succeed in calm periods. */
    private static final String REGISTER = Service.PREFIX + "register";

    private static final String LOAD_BALANCER = Service.PREFIX + "lb";
    private static final String PREFIX_LIST = Service.PREFIX + "list";
    private static final String SEGMENT = Service.PREFIX + "segment";
    private static final String WEBHOOK = Service.PREFIX + "unreachable";
    private static final List<String> MEMBERS = List.of("be1", "be2", "be3");

    /** Takes no traffic. It has an address of its own, because a wrong MAC address would cut off a real host. */
    private static final String STATIC_MEMBER = "static";

    private static final int MEMBER_PORT = 8100;
    private static final int IDLE_TIMEOUT_MILLIS = 10_000;

    private final Layout layout;
    private final Dice dice;
    private final ApiClient api;
    private final List<Supplier<Message.Builder>> deck = new ArrayList<>();
    private int values;
    private long ownRevision;

    ScratchWrites(Layout layout, Dice dice, ApiClient api) {
        this.layout = layout;
        this.dice = dice;
        this.api = api;
    }

    /** Returns the objects that exist during the whole storm. */
    static Site permanent(Layout layout) {
        return Site.newBuilder()
                .addLoadBalancers(LoadBalancer.newBuilder().setName(REGISTER).setVip(layout.vip(5)))
                .build();
    }

    /** Returns a write that changes no slot table. Its value is unique, so a read shows which write it has seen. */
    Message nextLabels() {
        return setLabels().build();
    }

    /** Returns any write. Every kind is drawn before one repeats. */
    Message next() {
        if (deck.isEmpty()) {
            deck.addAll(dice.shuffle(kinds()));
        }
        return deck.removeLast().get().build();
    }

    /** Notes the revision of a write that certainly created one, which {@code Undo} can then revert. */
    void acknowledged(Call call, long revision) {
        if (call.method().matches("Create.*|Delete.*|SetLabels")
                && !call.method().endsWith("Webhook")) {
            ownRevision = revision;
        }
    }

    private List<Supplier<Message.Builder>> kinds() {
        return List.of(
                this::apply,
                this::apply,
                this::apply,
                this::setLabels,
                () -> ownRevision == 0 ? setLabels() : UndoRequest.newBuilder().setRevision(ownRevision),
                () -> CreateSegmentRequest.newBuilder().setSegment(segment()),
                () -> DeleteSegmentRequest.newBuilder().setName(SEGMENT),
                () -> CreatePoolRequest.newBuilder().setPool(pool(EMPTY_POOL)),
                () -> DeletePoolRequest.newBuilder().setName(EMPTY_POOL),
                () -> DeleteCascadeRequest.newBuilder()
                        .setKind(ObjectKind.OBJECT_KIND_POOL)
                        .setName(dice.percent(40) ? POOL : EMPTY_POOL),
                () -> UpdatePoolRequest.newBuilder()
                        .setPool(pool(POOL))
                        .setUpdateMask(mask("monitor", "guards", "forwarding", "labels")),
                () -> SetHealthMonitorRequest.newBuilder().setPool(POOL).setMonitor(monitor()),
                () -> SetPoolGuardsRequest.newBuilder().setPool(POOL).setGuards(guards()),
                () -> OverrideGuardsRequest.newBuilder().setPool(POOL),
                () -> SetPoolMinEligibleRequest.newBuilder().setPool(POOL).setMinEligible(dice.between(1, 2)),
                () -> CompactPoolRequest.newBuilder().setPool(POOL).setMovedMax(Service.SLOTS),
                () -> RollbackPoolRequest.newBuilder().setPool(POOL).setGeneration(recentGeneration()),
                () -> CreateMemberRequest.newBuilder().setMember(member(anyMember())),
                () -> DeleteMemberRequest.newBuilder().setPool(POOL).setMember(anyMember()),
                () -> DrainMemberRequest.newBuilder().setPool(POOL).setMember(anyMember()),
                () -> EnableMemberRequest.newBuilder().setPool(POOL).setMember(anyMember()),
                () -> UpdateMemberRequest.newBuilder()
                        .setMember(member(anyMember()))
                        .setUpdateMask(mask("weight", "labels")),
                () -> SetMemberWeightRequest.newBuilder()
                        .setPool(POOL)
                        .setMember(anyMember())
                        .setWeight(weight()),
                () -> SetMemberCeilingRequest.newBuilder()
                        .setPool(POOL)
                        .setMember(anyMember())
                        .setCeiling(dice.between(10, 50)),
                () -> SetMemberMacRequest.newBuilder()
                        .setPool(POOL)
                        .setMember(STATIC_MEMBER)
                        .setMac(mac()),
                () -> HoldMemberRequest.newBuilder()
                        .setPool(POOL)
                        .setMember(anyMember())
                        .setHeldAs(dice.percent(50) ? HeldAs.HELD_AS_UP : HeldAs.HELD_AS_DOWN)
                        .setDurationMillis(dice.between(2_000, 8_000)),
                () -> ReleaseMemberRequest.newBuilder().setPool(POOL).setMember(anyMember()),
                this::changeMembers,
                () -> CreateWebhookRequest.newBuilder().setName(WEBHOOK).setSettings(webhook()),
                () -> UpdateWebhookRequest.newBuilder().setName(WEBHOOK).setSettings(webhook()),
                () -> TestWebhookRequest.newBuilder().setName(WEBHOOK),
                () -> DeleteWebhookRequest.newBuilder().setName(WEBHOOK),
                () -> CreateListenerRequest.newBuilder().setListener(listener()),
                () -> DeleteListenerRequest.newBuilder().setName(POOL),
                () -> SetListenerWhenEmptyRequest.newBuilder().setListener(POOL).setWhenEmpty(emptyPolicy()),
                () -> CreateLoadBalancerRequest.newBuilder().setLoadBalancer(loadBalancer()),
                () -> CreatePrefixListRequest.newBuilder().setPrefixList(prefixList()),
                () -> UpdatePrefixListRequest.newBuilder()
                        .setName(PREFIX_LIST)
                        .addAdd("198.51.100." + dice.between(1, 254)),
                () -> DeletePrefixListRequest.newBuilder().setName(PREFIX_LIST),
                () -> SetLoadBalancerRequest.newBuilder()
                        .setName(LOAD_BALANCER)
                        .setDescription(uniqueValue())
                        .setState(
                                dice.percent(50)
                                        ? LoadBalancerState.LOAD_BALANCER_STATE_ENABLED
                                        : LoadBalancerState.LOAD_BALANCER_STATE_DISABLED),
                () -> DeleteLoadBalancerRequest.newBuilder().setName(LOAD_BALANCER));
    }

    private SetLabelsRequest.Builder setLabels() {
        return SetLabelsRequest.newBuilder()
                .setKind(ObjectKind.OBJECT_KIND_LOAD_BALANCER)
                .setName(REGISTER)
                .putLabels("value", uniqueValue());
    }

    /** The selector keeps the pruning away from all other objects. */
    private ApplyRequest.Builder apply() {
        Site.Builder site = Site.newBuilder()
                .addPools(pool(POOL))
                .addMembers(member("be1").toBuilder()
                        .setName(STATIC_MEMBER)
                        .setAddress(layout.unusedAddress() + ":" + MEMBER_PORT)
                        .setStaticMac(mac())
                        .setWeight(0));
        dice.shuffle(MEMBERS).stream().limit(dice.between(2, 3)).forEach(name -> site.addMembers(member(name)));
        if (dice.percent(70)) {
            site.addListeners(listener());
        }
        return ApplyRequest.newBuilder()
                .setSite(site)
                .setLabelSelector(SELECTOR)
                .setPrune(dice.percent(40));
    }

    private ChangeMembersRequest.Builder changeMembers() {
        ChangeMembersRequest.Builder request = ChangeMembersRequest.newBuilder()
                .setSelector(
                        MemberSelector.newBuilder().setLabelSelector(SELECTOR).addHosts(layout.address(anyMember())));
        return dice.percent(30)
                ? request.setDrain(DrainSpec.getDefaultInstance())
                : request.setEnable(EnableSpec.getDefaultInstance());
    }

    /** Has no gateways and gets no members, so no packet is sent to it. */
    private Segment segment() {
        return Segment.newBuilder()
                .setName(SEGMENT)
                .setPrefix("192.0.2.0/28")
                .putAllLabels(labels())
                .build();
    }

    private Pool pool(String name) {
        // A direct pool would need its VIP on the members.
        boolean nat = layout == Layout.BGP && dice.percent(50);
        return Pool.newBuilder()
                .setName(name)
                .setSlots(Service.SLOTS)
                .setForwarding(nat ? Forwarding.FORWARDING_NAT : Forwarding.FORWARDING_SOURCE_NAT)
                .setTcpIdleTimeoutMillis(IDLE_TIMEOUT_MILLIS)
                .setMonitor(monitor())
                .setGuards(guards())
                .putAllLabels(labels())
                .build();
    }

    private HealthMonitor monitor() {
        int tenths = dice.between(15, 20);
        var monitor = HealthMonitor.newBuilder();
        switch (tenths) {
            case 15 -> monitor.setType(MonitorType.MONITOR_TYPE_ICMP);
            case 16 -> monitor.setType(MonitorType.MONITOR_TYPE_NONE);
            case 17 ->
                monitor.setType(MonitorType.MONITOR_TYPE_TCP)
                        .addSteps("send GET /health HTTP/1.0\\r\\n\\r\\n")
                        .addSteps("expect 200 OK");
            default -> monitor.setType(MonitorType.MONITOR_TYPE_HTTP).setPath("/health");
        }
        return monitor.setIntervalMillis(tenths * 100)
                .setTimeoutMillis(500)
                .setRise(dice.between(1, 2))
                .setFall(2)
                .build();
    }

    /** Holds of the flapping and disruption guards would outlast a calm period. */
    private PoolGuards guards() {
        return PoolGuards.newBuilder()
                .setFlapLimit(0)
                .setMovedMaxPercent(100)
                .setGenerationIntervalMillis(dice.between(100, 500))
                .build();
    }

    private Member member(String name) {
        return Member.newBuilder()
                .setPool(POOL)
                .setName(name)
                .setSegment(layout.segment(name))
                .setAddress(layout.address(name) + ":" + MEMBER_PORT)
                .setWeight(weight())
                .putAllLabels(labels())
                .build();
    }

    private Listener listener() {
        return Listener.newBuilder()
                .setName(POOL)
                .setVip(layout.vip(6))
                .setProtocol(Protocol.PROTOCOL_TCP)
                .setPort(80)
                .setPool(POOL)
                .setWhenEmpty(emptyPolicy())
                .putAllLabels(labels())
                .build();
    }

    /** Has no receiver, which must delay neither the cluster nor another webhook. */
    private WebhookSettings webhook() {
        return WebhookSettings.newBuilder()
                .setUrl("http://127.0.0.1:9/" + uniqueValue())
                .addSecrets("whsec_" + "A".repeat(32))
                .setMaxAttempts(dice.between(1, 5))
                .build();
    }

    private PrefixList prefixList() {
        return PrefixList.newBuilder()
                .setName(PREFIX_LIST)
                .addPrefixes("2001:db8::/32")
                .putLabels("value", uniqueValue())
                .build();
    }

    private LoadBalancer loadBalancer() {
        return LoadBalancer.newBuilder()
                .setName(LOAD_BALANCER)
                .setVip(layout.vip(4))
                .putAllLabels(labels())
                .build();
    }

    private EmptyPolicy emptyPolicy() {
        return dice.pick(List.of(
                EmptyPolicy.EMPTY_POLICY_DROP,
                EmptyPolicy.EMPTY_POLICY_REJECT,
                EmptyPolicy.EMPTY_POLICY_FAIL_OPEN,
                EmptyPolicy.EMPTY_POLICY_WITHDRAW));
    }

    /** Asks a node, because a rollback to an older generation would nearly always meet a deleted member. */
    private long recentGeneration() {
        Call call = api.call(
                api.randomNode(),
                ListGenerationsRequest.newBuilder().setPool(POOL).setLimit(2).build());
        return ApiClient.response(call, ListGenerationsResponse.class)
                .filter(response -> response.getGenerationsCount() > 0)
                .map(response -> response.getGenerationsList().getLast().getNumber())
                .orElse(1L);
    }

    private String anyMember() {
        return dice.pick(MEMBERS);
    }

    private int weight() {
        return dice.between(50, 150);
    }

    private String mac() {
        return "02:51:55:be:99:" + dice.between(10, 99);
    }

    private FieldMask mask(String... paths) {
        return FieldMask.newBuilder().addPaths(dice.pick(List.of(paths))).build();
    }

    private Map<String, String> labels() {
        return Map.of("storm", "scratch", "value", uniqueValue());
    }

    private String uniqueValue() {
        values++;
        return api.name() + "-" + values;
    }
}
