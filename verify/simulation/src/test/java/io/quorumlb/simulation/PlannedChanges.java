package io.quorumlb.simulation;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Affinity;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.OnFailure;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Protocol;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Draws the operators' changes in a {@link ConnectionScenario}: every kind that must keep connections. */
final class PlannedChanges {
    /** More steps than a pool's history has generations. */
    private static final int LONG_RAMP_STEPS = 80;

    private final World world;
    private final SeededRandom dice;
    private final ForwardingChanges forwarding;

    PlannedChanges(World world, SeededRandom dice) {
        this.world = world;
        this.dice = dice;
        this.forwarding = new ForwardingChanges(world, dice.fork("source addresses"));
    }

    /** Returns the slot functions that the switches support. Half of these scenarios have packet marks. */
    static List<SlotFunction> slotFunctions(WorldSettings settings) {
        return settings.kind() == WorldSettings.Kind.CONNECTIONS
                        && new SeededRandom(settings.seed())
                                .fork("packet marks")
                                .percent(50)
                ? List.of(SlotFunction.values())
                : List.of(SlotFunction.MULTIPATH, SlotFunction.DP_HASH);
    }

    Command next() {
        Model model = world.checks.canon.latest().model();
        Pool pool = model.pool(dice.percent(75) ? SimTopology.POOL : ConnectionScenario.SPARE)
                .orElseThrow();
        return switch (dice.below(20)) {
            case 0, 1 ->
                new Command.PreparePoolUpgrade(
                        pool.name(),
                        dice.pick(List.of(HashAlgoVersion.values())),
                        world.settings.slots() << dice.below(2));
            case 2 -> new Command.SetSlotFunction(dice.pick(slotFunctions(world.settings)));
            case 3 ->
                dice.percent(50)
                        ? new Command.UpdatePool(
                                pool.name(), PoolFields.ON_FAILURE.to(dice.pick(List.of(OnFailure.values()))))
                        : forwarding.otherSources(model.segment(dice.pick(world.topology.segments()))
                                .orElseThrow());
            case 4, 5, 6, 7, 8 -> changeListener(model).orElseGet(() -> changeMember(model, pool));
            case 9 -> drainOrEnableAll(model, pool);
            default -> changeMember(model, pool);
        };
    }

    /** A client's affinity belongs to one pool, so the listeners of such a pool stay as they are. */
    private Optional<Command> changeListener(Model model) {
        if (model.pool(SimTopology.POOL).flatMap(Pool::affinityTimeout).isPresent()) {
            return Optional.empty();
        }
        Listener listener = dice.pick(List.copyOf(model.listeners().values()));
        String own = model.pools().find(listener.poolId()).orElseThrow().name();
        String other = own.equals(SimTopology.POOL) ? ConnectionScenario.SPARE : SimTopology.POOL;
        var fallback = new EmptyPolicy.FallbackPool(other);
        boolean udp = listener.traffic().transport().equals(Optional.of(Protocol.UDP));
        return Optional.of(
                switch (dice.below(udp ? 7 : 6)) {
                    case 0, 1 ->
                        new Command.SetListener(
                                other,
                                listener.fallback().isPresent()
                                        ? listener.withWhenEmpty(new EmptyPolicy.FallbackPool(own))
                                        : listener);
                    case 2 -> new Command.SetListener(own, listener.withHash(dice.pick(List.of(HashFields.values()))));
                    case 3, 4 -> new Command.SetWhenEmpty(listener.name(), fallback);
                    case 5 ->
                        new Command.SetWhenEmpty(
                                listener.name(),
                                dice.pick(List.of(
                                        new EmptyPolicy.Drop(), new EmptyPolicy.Reject(), new EmptyPolicy.FailOpen())));
                    default ->
                        new Command.SetListener(own, listener.withAffinity(dice.pick(List.of(Affinity.values()))));
                });
    }

    /** Empties a pool, so that its listeners fall back, or fills it again. */
    private Command drainOrEnableAll(Model model, Pool pool) {
        AdminState admin = world.checks.canon.latest().empty(pool.id()) ? AdminState.ENABLED : AdminState.DRAINED;
        return setAll(model, pool, admin);
    }

    static Command setAll(Model model, Pool pool, AdminState admin) {
        return new Command.Batch(model.presentMembersOf(pool.id()).stream()
                .<Command.Edit>map(member -> Command.setMemberAdmin(pool.name(), member.name(), admin))
                .toList());
    }

    private Command changeMember(Model model, Pool pool) {
        List<Member> members = model.presentMembersOf(pool.id());
        if (members.isEmpty() || dice.percent(20)) {
            return world.topology.createMember(
                    pool.name(), (int) dice.between(1, WorldSettings.HOSTS_MAX), (int) dice.between(1, 3));
        }
        String name = dice.pick(members).name();
        if (world.checks.canon.latest().empty(pool.id()) && dice.percent(60)) {
            return Command.setMemberAdmin(pool.name(), name, AdminState.ENABLED);
        }
        if (world.settings.replacesMembers() && dice.percent(25)) {
            return new Command.Batch(List.of(
                    new Command.DeleteMember(pool.name(), name, Command.DeleteMember.Departure.WHEN_REPLACED),
                    world.topology.createMember(pool.name(), (int) dice.between(1, WorldSettings.HOSTS_MAX), 1)));
        }
        return switch (dice.below(16)) {
            case 0, 1, 2, 3 -> Command.setMemberAdmin(pool.name(), name, AdminState.DRAINED);
            case 4, 5, 6, 7 -> Command.setMemberAdmin(pool.name(), name, AdminState.ENABLED);
            case 8, 9, 10 -> Command.setMemberWeight(pool.name(), name, dice.below(5));
            case 11 -> new Command.RampMember(pool.name(), name, dice.between(1_000, 6_000), (int) dice.between(1, 4));
            case 12 ->
                dice.percent(30)
                        ? new Command.RampWeight(pool.name(), name, 100, 20_000, LONG_RAMP_STEPS)
                        : new Command.RampWeight(pool.name(), name, (int) dice.between(2, 9), 4_000, 4);
            case 13 -> new Command.DrainMember(pool.name(), name, OptionalLong.of(dice.between(1_000, 10_000)));
            default -> new Command.DeleteMember(pool.name(), name);
        };
    }
}
