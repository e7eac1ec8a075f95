package io.quorumlb.simulation;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Parses the arguments of {@link Simulate}. Each option is consumed once, and one that is left over is an error. */
final class SimulateArguments {
    private static final String SEED = "SEED";
    private static final long SEED_MAX = 999_999_999_999_999L;
    private static final int MINUTES_MAX = 525_600;

    /** The work that a command line requests. */
    sealed interface Request {
        /** One run. Without a transcript, a failure is shrunk. */
        record Replay(RunPlan plan, PlantedBug planted, String transcript) implements Request {}

        /** A soak, with the number of failures that it shrinks. */
        record Many(SoakPlan plan, long from, Soak.Limit limit, long reports) implements Request {}

        /** One case of lasting faults with its transcript. */
        record Case(FaultCase injected, PlantedBug planted, String transcript) implements Request {}

        /** Many cases of lasting faults. */
        record Cases(List<FaultCase> selected) implements Request {}

        /** A measurement of the gossip and the probes in clusters of these sizes. */
        record Load(List<Integer> sizes, int voters) implements Request {}
    }

    private final SortedMap<String, String> options = new TreeMap<>();

    private SimulateArguments() {}

    /** Returns the request, or throws an {@link IllegalArgumentException} that names the wrong argument. */
    static Request parse(List<String> arguments) {
        var parser = new SimulateArguments();
        for (Iterator<String> rest = arguments.iterator(); rest.hasNext(); ) {
            String argument = rest.next();
            boolean named = argument.startsWith("--");
            require(!named || rest.hasNext(), argument + " needs a value");
            String name = named ? argument : SEED;
            require(parser.options.put(name, named ? rest.next() : argument) == null, name + " is given twice");
        }
        return parser.request();
    }

    private Request request() {
        List<String> modes = Stream.of(SEED, "--steps", "--seeds", "--minutes", "--case", "--cases", "--load")
                .filter(options::containsKey)
                .toList();
        require(modes.size() == 1, "give exactly one of SEED, --steps, --seeds, --minutes, --case, --cases and --load");
        Request request = switch (modes.getFirst()) {
            case SEED -> replay();
            case "--steps" -> new Request.Replay(RunPlan.parse(take("--steps").orElseThrow()), planted(), transcript());
            case "--case" -> new Request.Case(FaultCase.parse(take("--case").orElseThrow()), planted(), transcript());
            case "--cases" -> cases();
            case "--load" -> load();
            default -> soak();
        };
        require(
                options.isEmpty(),
                "%s: no such option with %s".formatted(String.join(", ", options.keySet()), modes.getFirst()));
        return request;
    }

    private Request replay() {
        long seed = number(SEED, 0, SEED_MAX).orElseThrow();
        SoakPlan given = plan();
        return new Request.Replay(given.draw(seed), given.planted(), transcript());
    }

    private String transcript() {
        return choice("--transcript", List.of("full", "brief", "none")).orElse("brief");
    }

    private PlantedBug planted() {
        return choice("--planted", List.of(PlantedBug.values())).orElse(PlantedBug.NOTHING);
    }

    private Request cases() {
        Pattern names = Pattern.compile(take("--cases").orElseThrow());
        List<FaultCase> selected = FaultCase.sample(
                FaultCase.matching(names),
                number("--sample", 1, Integer.MAX_VALUE).orElse(Long.MAX_VALUE));
        require(!selected.isEmpty(), "--cases '%s' matches the whole name of no case; try 'flat/.*'".formatted(names));
        return new Request.Cases(selected);
    }

    private Request soak() {
        Optional<Long> minutes = number("--minutes", 1, MINUTES_MAX);
        Soak.Limit limit = minutes.<Soak.Limit>map(length -> new Soak.Limit.Time(Duration.ofMinutes(length)))
                .orElseGet(() -> new Soak.Limit.Runs(
                        number("--seeds", 1, Integer.MAX_VALUE).orElseThrow()));
        // A timed soak starts at the clock, so that each one covers new seeds.
        long from = number("--from", 0, SEED_MAX).orElse(minutes.isPresent() ? System.currentTimeMillis() : 1);
        return new Request.Many(
                plan(), from, limit, number("--reports", 0, Integer.MAX_VALUE).orElse(3L));
    }

    private SoakPlan plan() {
        return new SoakPlan(
                choice("--profile", List.of(Profile.values())).orElse(Profile.ANY),
                number("--nodes", 3, WorldSettings.NODES_MAX).stream()
                        .mapToInt(Long::intValue)
                        .findFirst(),
                planted());
    }

    private Request load() {
        List<Integer> sizes = Stream.of(take("--load").orElseThrow().split(",", -1))
                .map(size -> (int) number("--load", size, 1, WorldSettings.NODES_MAX))
                .toList();
        int voters = number("--voters", 1, WorldSettings.NODES_MAX)
                .map(Long::intValue)
                .orElse(WorldSettings.VOTERS_MAX);
        return new Request.Load(sizes, voters);
    }

    private Optional<String> take(String name) {
        return Optional.ofNullable(options.remove(name));
    }

    private <T> Optional<T> choice(String name, List<T> values) {
        return take(name).map(text -> Names.find(name, text, values));
    }

    private Optional<Long> number(String name, long min, long max) {
        return take(name).map(text -> number(name, text, min, max));
    }

    private static long number(String name, String text, long min, long max) {
        require(
                text.matches("[0-9]{1,18}") && Long.parseLong(text) >= min && Long.parseLong(text) <= max,
                "%s must be a whole number from %d to %d, not '%s'".formatted(name, min, max, text));
        return Long.parseLong(text);
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
