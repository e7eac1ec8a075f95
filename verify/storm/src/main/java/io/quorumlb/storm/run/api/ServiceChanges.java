package io.quorumlb.storm.run.api;

import com.google.protobuf.Message;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.DeleteMemberRequest;
import io.quorumlb.proto.v1.DrainAction;
import io.quorumlb.proto.v1.DrainMemberRequest;
import io.quorumlb.proto.v1.EnableMemberRequest;
import io.quorumlb.proto.v1.HeldAs;
import io.quorumlb.proto.v1.HoldMemberRequest;
import io.quorumlb.proto.v1.MoveVipRequest;
import io.quorumlb.proto.v1.PrefixList;
import io.quorumlb.proto.v1.PromoteMemberRequest;
import io.quorumlb.proto.v1.RebalanceVipsRequest;
import io.quorumlb.proto.v1.ReleaseMemberRequest;
import io.quorumlb.proto.v1.SetMemberCeilingRequest;
import io.quorumlb.proto.v1.SetMemberWeightRequest;
import io.quorumlb.proto.v1.SetSlotFunctionRequest;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.SlotFunction;
import io.quorumlb.proto.v1.UpgradePoolRequest;
import io.quorumlb.storm.run.plan.Dice;
import io.quorumlb.storm.run.plan.Mode;
import io.quorumlb.storm.run.plan.Plan;
import io.quorumlb.storm.run.plan.Service;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Draws an operator's planned changes to the pools that carry traffic. Not thread-safe. */
final class ServiceChanges {
    /** A write, and the one that the operator sends a few seconds later to restore the pool. */
    record Change(Message write, Message restore) {
        Change(Message.Builder write, Message.Builder restore) {
            this(write.build(), restore.build());
        }
    }

    private final List<Service> services;
    private final Dice dice;
    private final List<Function<Service, Change>> kinds;
    private final List<Function<Service, Change>> deck = new ArrayList<>();

    private ServiceChanges(Plan plan, Dice dice, List<Function<Service, Change>> kinds) {
        this.services = plan.services();
        this.dice = dice;
        this.kinds = kinds;
    }

    /** Returns changes of single members. Two operators with different members never undo each other. */
    static ServiceChanges ofMembers(Plan plan, Dice dice, List<String> members) {
        Function<Service, MemberChanges> any = service -> new MemberChanges(
                service,
                dice.pick(members.stream().filter(service.members()::contains).toList()),
                dice);
        return new ServiceChanges(
                plan,
                dice,
                List.of(
                        any.andThen(MemberChanges::drain),
                        any.andThen(MemberChanges::drain),
                        any.andThen(MemberChanges::weight),
                        any.andThen(MemberChanges::ceiling),
                        any.andThen(MemberChanges::hold),
                        any.andThen(MemberChanges::delete),
                        any.andThen(MemberChanges::drainWithDeadline)));
    }

    /** Returns changes of whole pools and of the cluster, which has the given slot function. */
    static ServiceChanges ofPools(Plan plan, Dice dice, SlotFunction initial) {
        SlotFunction other = initial == SlotFunction.SLOT_FUNCTION_DP_HASH
                ? SlotFunction.SLOT_FUNCTION_MULTIPATH
                : SlotFunction.SLOT_FUNCTION_DP_HASH;
        List<Function<Service, Change>> kinds = new ArrayList<>();
        kinds.add(_ -> new Change(
                SetSlotFunctionRequest.newBuilder().setSlotFunction(other),
                SetSlotFunctionRequest.newBuilder().setSlotFunction(initial)));
        for (int slots : List.of(2 * Service.SLOTS, 4 * Service.SLOTS)) {
            kinds.add(service -> new Change(
                    UpgradePoolRequest.newBuilder().setPool(service.pool()).setSlots(slots),
                    UpgradePoolRequest.newBuilder().setPool(service.pool()).setSlots(Service.SLOTS)));
        }
        kinds.add(service -> filters(service, dice));
        plan.services().stream()
                .filter(service -> service.mode() == Mode.SINGLE_PRIMARY)
                .forEach(primary -> kinds.add(_ -> new Change(promotion(primary, dice), promotion(primary, dice))));
        if (!plan.layout().hasBgp()) {
            for (String node : plan.layout().forwarders()) {
                kinds.add(service -> new Change(
                        MoveVipRequest.newBuilder().setAddress(service.vip()).setNode(node),
                        RebalanceVipsRequest.newBuilder()));
            }
        }
        return new ServiceChanges(plan, dice, kinds);
    }

    private static PromoteMemberRequest.Builder promotion(Service service, Dice dice) {
        return PromoteMemberRequest.newBuilder().setPool(service.pool()).setMember(dice.pick(service.members()));
    }

    /** Gives a service lists that admit all of the lab's clients, so any lost packet is a finding. */
    private static Change filters(Service service, Dice dice) {
        PrefixList allowed = PrefixList.newBuilder()
                .setName(Service.PREFIX + "allowed")
                .addPrefixes("0.0.0.0/0")
                .addPrefixes("::/0")
                .build();
        PrefixList.Builder denied = PrefixList.newBuilder().setName(Service.PREFIX + "denied");
        for (int host = dice.between(1, 50); host > 0; host--) {
            denied.addPrefixes("203.0.113." + host).addPrefixes("2001:db8::" + host);
        }
        Site.Builder site = Site.newBuilder().addPrefixLists(allowed).addPrefixLists(denied);
        service.listeners()
                .forEach(listener -> site.addListeners(listener.toBuilder()
                        .setAllowList(allowed.getName())
                        .setDenyList(denied.getName())
                        .setFragments(dice.percent(50) || listener.getFragments())));
        return new Change(
                ApplyRequest.newBuilder().setSite(site),
                ApplyRequest.newBuilder().setSite(Site.newBuilder().addAllListeners(service.listeners())));
    }

    /** Returns the next change. Every kind is drawn before one repeats. */
    Change next() {
        if (deck.isEmpty()) {
            deck.addAll(dice.shuffle(kinds));
        }
        return deck.removeLast().apply(dice.pick(services));
    }

    private record MemberChanges(Service service, String member, Dice dice) {
        Change drain() {
            return new Change(
                    drainRequest(),
                    EnableMemberRequest.newBuilder()
                            .setPool(service.pool())
                            .setMember(member)
                            .setRampMillis(dice.percent(30) ? 3_000 : 0));
        }

        Change drainWithDeadline() {
            return new Change(
                    drainRequest()
                            .setDeadlineMillis(dice.between(1_000, 5_000))
                            .setFinalAction(DrainAction.DRAIN_ACTION_DELETE),
                    recreate());
        }

        Change delete() {
            return new Change(
                    DeleteMemberRequest.newBuilder().setPool(service.pool()).setMember(member), recreate());
        }

        Change weight() {
            SetMemberWeightRequest request = SetMemberWeightRequest.newBuilder()
                    .setPool(service.pool())
                    .setMember(member)
                    .build();
            return new Change(
                    request.toBuilder().setWeight(dice.between(20, 300)),
                    request.toBuilder().setWeight(Service.WEIGHT));
        }

        Change ceiling() {
            SetMemberCeilingRequest request = SetMemberCeilingRequest.newBuilder()
                    .setPool(service.pool())
                    .setMember(member)
                    .build();
            return new Change(
                    request.toBuilder().setCeiling(dice.between(10, 60)),
                    request.toBuilder().setCeiling(Service.WEIGHT));
        }

        Change hold() {
            return new Change(
                    HoldMemberRequest.newBuilder()
                            .setPool(service.pool())
                            .setMember(member)
                            .setHeldAs(HeldAs.HELD_AS_DOWN)
                            .setDurationMillis(10_000),
                    ReleaseMemberRequest.newBuilder().setPool(service.pool()).setMember(member));
        }

        private DrainMemberRequest.Builder drainRequest() {
            return DrainMemberRequest.newBuilder().setPool(service.pool()).setMember(member);
        }

        /** Works whether or not the member still exists. */
        private ApplyRequest.Builder recreate() {
            return ApplyRequest.newBuilder()
                    .setSite(Site.newBuilder()
                            .addMembers(service.member(member).toBuilder().setAdmin(AdminState.ADMIN_STATE_ENABLED)));
        }
    }
}
