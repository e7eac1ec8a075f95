package io.quorumlb.storm.run.plan;

import io.quorumlb.proto.v1.OnFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Draws a plan from a seed. Every third round has one action, every sixth a lasting one while three others come and go,
 * and the rest three to five that overlap. Actions come from a shuffled deck, so a storm of ten minutes has nearly all
 * of them. A longer plan begins with the shorter one.
 */
public final class Planner {
    private static final int SINGLE_EVERY = 3;
    private static final int LASTING_EVERY = 6;
    private static final int TARGET_ATTEMPTS = 4;

    /** Longer than the timers of a failover and a UDP flow, and shorter than the two minutes for which a client retries. */
    private static final int LASTING_SECONDS = 80;

    /** The other steps of such a round. The first begins after the cluster's reaction to the lasting one. */
    private static final List<Integer> PASSING_OFFSETS_SECONDS = List.of(15, 35, 55);

    /** Request IDs are kept for ten minutes of the leader's clock, so a larger step could apply a retry twice. */
    private static final int CLOCK_AHEAD_SECONDS_MAX = 120;

    /** The time that {@code step-clock} needs to restart a controller before the step. */
    private static final Duration CLOCK_RESTART = Duration.ofSeconds(12);

    private final Layout layout;
    private final Dice dice;
    private final List<Action> deck = new ArrayList<>();

    private Planner(long seed, Layout layout) {
        this.layout = layout;
        this.dice = new Dice(seed, "rounds");
    }

    /**
     * Returns the plan.
     *
     * @param modes the modes that get traffic; they do not affect the rounds
     * @param length the plan has rounds until their estimated time reaches this
     * @throws IllegalArgumentException if the layout does not support a mode
     */
    public static Plan plan(long seed, Layout layout, List<Mode> modes, Duration length) {
        var planner = new Planner(seed, layout);
        List<Round> rounds = new ArrayList<>();
        Duration planned = Duration.ZERO;
        while (planned.compareTo(length) < 0) {
            rounds.add(planner.round(rounds.size()));
            planned = planned.plus(rounds.getLast().length());
        }
        return new Plan(
                seed,
                layout,
                modes.stream()
                        .distinct()
                        .sorted()
                        .map(mode -> service(seed, layout, mode))
                        .toList(),
                rounds);
    }

    private static Service service(long seed, Layout layout, Mode mode) {
        if (!layout.modes().contains(mode)) {
            throw new IllegalArgumentException(
                    "the %s layout does not support the mode %s".formatted(layout.label(), mode.label()));
        }
        var dice = new Dice(seed, mode.name());
        return new Service(
                layout,
                mode,
                dice.percent(30),
                dice.percent(30) ? OnFailure.ON_FAILURE_DRAIN : OnFailure.ON_FAILURE_RESET);
    }

    private Round round(int index) {
        if (index % LASTING_EVERY == 2) {
            return lasting();
        }
        return index % SINGLE_EVERY == 1 ? single() : overlapping();
    }

    private Round lasting() {
        List<Step> steps = new ArrayList<>();
        steps.add(draw(action ->
                Optional.of(action).filter(Action::canLast).map(_ -> step(action, Duration.ZERO, 1, LASTING_SECONDS))));
        for (int offset : PASSING_OFFSETS_SECONDS) {
            // A change of the membership could not finish before the lasting fault has ended.
            steps.add(draw(action -> action.parts.contains(Part.MEMBERSHIP)
                    ? Optional.empty()
                    : compatibleStep(steps, action, Duration.ofSeconds(offset), 6)));
        }
        return new Round(steps);
    }

    private Round single() {
        return new Round(List.of(draw(action ->
                Optional.of(action).filter(Action::affectsTraffic).map(_ -> step(action, Duration.ZERO, 1, 6)))));
    }

    private Round overlapping() {
        List<Step> steps = new ArrayList<>();
        // The first action lasts until all others have begun.
        steps.add(draw(action -> Optional.of(action)
                .filter(_ -> action.timing != Action.Timing.INSTANT)
                .map(_ -> step(action, Duration.ZERO, Layout.NODES.size(), 12))));
        for (int more = dice.between(2, 4); more > 0; more--) {
            // Some actions begin together, and some end before the cluster has noticed them.
            Duration offset = dice.percent(25)
                    ? steps.getLast().offset()
                    : dice.millis(0, 80).multipliedBy(100);
            int shortest = dice.percent(30) ? 1 : 8;
            steps.add(draw(action -> compatibleStep(steps, action, offset, shortest)));
        }
        for (Step step : List.copyOf(steps)) {
            followUp(step).ifPresent(steps::add);
        }
        return new Round(steps);
    }

    private Optional<Step> compatibleStep(List<Step> others, Action action, Duration offset, int shortestSeconds) {
        return Stream.generate(() -> step(action, offset, Layout.NODES.size(), shortestSeconds))
                .limit(TARGET_ATTEMPTS)
                .filter(step -> others.stream().noneMatch(step::conflictsWith))
                .findFirst();
    }

    /** Returns a second action that chance alone would rarely aim at the same node at the right time. */
    private Optional<Step> followUp(Step step) {
        Function<Duration, Duration> after = step.offset()::plus;
        return switch (step.action()) {
            // The replicated clock follows the leader's.
            case STEP_CLOCK ->
                Optional.of(new Step(
                                after.apply(CLOCK_RESTART),
                                Action.TRANSFER_LEADERSHIP,
                                step.targets(),
                                List.of(),
                                Duration.ZERO))
                        .filter(_ -> layout.forwarders().containsAll(step.targets()));
            // Kills the successor while it starts.
            case KILL_CONTROLLER ->
                Optional.of(new Step(
                        after.apply(dice.millis(20, 60).multipliedBy(100)),
                        Action.KILL_CONTROLLER,
                        step.targets(),
                        List.of(),
                        Duration.ZERO));
            default -> Optional.empty();
        };
    }

    /** Takes the first action from the deck that yields a step. Adds another deck below it if none does. */
    private Step draw(Function<Action, Optional<Step>> attempt) {
        for (int i = 0; ; i++) {
            if (i == deck.size()) {
                deck.addAll(dice.shuffle(Stream.of(Action.values())
                        .filter(action -> action.appliesTo(layout))
                        .toList()));
            }
            Optional<Step> step = attempt.apply(deck.get(i));
            if (step.isPresent()) {
                deck.remove(i);
                return step.get();
            }
        }
    }

    private Step step(Action action, Duration offset, int nodesMax, int shortestSeconds) {
        List<String> nodes = action.needsForwarder() ? layout.forwarders() : Layout.NODES;
        List<String> targets = switch (action.targets) {
            case NONE -> List.of();
            case MEMBER -> some(Layout.MEMBERS, 1);
            case MEMBERS -> some(Layout.MEMBERS, dice.between(2, Layout.MEMBERS.size()));
            case NODE -> some(nodes, 1);
            case NODE_PAIR -> some(nodes, 2);
            case RACK -> rackOf(dice.pick(nodes));
            case NODES -> some(nodes, dice.between(1, nodesMax));
        };
        int seconds = action.timing == Action.Timing.INSTANT ? 0 : dice.between(shortestSeconds, shortestSeconds + 8);
        return new Step(offset, action, targets, options(action), Duration.ofSeconds(seconds));
    }

    private static List<String> rackOf(String node) {
        return Stream.concat(Layout.NODES.stream(), Layout.MEMBERS.stream())
                .filter(host -> Layout.rack(host) == Layout.rack(node))
                .toList();
    }

    private List<String> some(List<String> hosts, int count) {
        return dice.shuffle(hosts).stream().limit(count).sorted().toList();
    }

    private List<String> options(Action action) {
        return switch (action) {
            case LIMIT_MEMBER -> List.of(dice.pick(List.of("drop", "reset")));
            case PARTITION_CONTROL -> List.of("control", direction());
            case PARTITION_LOG -> List.of("log", direction());
            case PARTITION_CLIENT -> List.of("client", direction());
            // A clock is never behind by more than a calm period, so the previous round's certificates are valid.
            case STEP_CLOCK ->
                List.of(
                        dice.percent(60)
                                ? "+" + dice.between(3, CLOCK_AHEAD_SECONDS_MAX)
                                : "-" + dice.between(3, (int) Round.CALM.toSeconds()));
            default -> List.of();
        };
    }

    private String direction() {
        return dice.pick(List.of("both", "both", "in", "out"));
    }
}
