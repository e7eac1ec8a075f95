package io.quorumlb.simulation;

import io.quorumlb.simulation.SimulateArguments.Request;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The simulation's command line: one run with its transcript, a soak, lasting faults, or a measurement. */
final class Simulate {
    static final String PROGRAM = "verify/simulation/simulate";

    private static final String USAGE = """
            usage: simulate SEED [WORLD] [--transcript full|brief|none]
                   simulate --steps PLAN [--transcript full|brief|none] [--planted BUG]
                   simulate (--seeds COUNT | --minutes M) [--from SEED] [--reports N] [WORLD]
                   simulate --case LAYOUT/FAULT[/FAULT...] [--transcript full|brief|none] [--planted BUG]
                   simulate --cases REGEX [--sample COUNT]
                   simulate --load NODES,... [--voters N]
            WORLD: [--profile PROFILE] [--nodes N] [--planted BUG]
            PROFILE is one of %s
            PLAN: seed N nodes N [TRAIT...]; SECONDS STEP [for SECONDS]; ...
            A failure is shrunk with --transcript none. --help lists the traits and steps.""".formatted(List.of(Profile.values()));

    private Simulate() {}

    public static void main(String[] args) {
        System.exit(run(List.of(args), new PrintStream(System.out, true, StandardCharsets.UTF_8), System.err));
    }

    /** Returns the exit code: 0 if all checks pass, 1 after a violation or a shortfall, and 64 for wrong arguments. */
    static int run(List<String> arguments, PrintStream out, PrintStream err) {
        if (arguments.equals(List.of("--help"))) {
            out.printf("%s%nTRAIT is one of %s%nSTEP is one of%n", USAGE, List.of(Trait.values()));
            StepKind.all().forEach(kind -> out.println("  " + kind.usage()));
            return 0;
        }
        Request request;
        try {
            request = SimulateArguments.parse(arguments);
        } catch (IllegalArgumentException e) {
            err.printf("simulate: %s%n%s%n", e.getMessage(), USAGE);
            return 64;
        }
        boolean passed = switch (request) {
            case Request.Replay replay -> replay(replay, out);
            case Request.Many(SoakPlan plan, long from, Soak.Limit limit, long reports) ->
                new Soak(plan, from, limit, out).execute(reports);
            case Request.Case(FaultCase injected, PlantedBug planted, String detail) -> {
                Optional<InvariantViolation> violation = FaultCaseRun.run(injected, planted, transcript(detail, out));
                out.printf(
                        "%s %s%n",
                        injected, violation.map(InvariantViolation::getMessage).orElse("PASSED"));
                yield violation.isEmpty();
            }
            case Request.Cases(List<FaultCase> selected) -> {
                out.printf("running %d cases; replay one with %s --case NAME%n", selected.size(), Simulate.PROGRAM);
                int failures = FaultCaseRun.runAll(selected, out::println).size();
                out.printf("%d of %d cases failed%n", failures, selected.size());
                yield failures == 0;
            }
            case Request.Load(List<Integer> sizes, int voters) -> {
                sizes.forEach(nodes -> measure(nodes, Math.min(nodes, voters), out));
                yield true;
            }
        };
        return passed ? 0 : 1;
    }

    private static Transcript transcript(String detail, PrintStream out) {
        return switch (detail) {
            case "full" -> Transcript.to(out::println);
            case "brief" -> Transcript.brief(out::println);
            default -> Transcript.none();
        };
    }

    private static boolean replay(Request.Replay replay, PrintStream out) {
        Simulation.Result result =
                Simulation.run(replay.plan(), replay.planted(), transcript(replay.transcript(), out));
        out.println(result.coverage());
        out.println((result.violation().isPresent() && replay.transcript().equals("none") ? result.shrink() : result)
                .report());
        return result.violation().isEmpty();
    }

    private static void measure(int nodes, int voters, PrintStream out) {
        World world = Simulation.converged(WorldSettings.measured(nodes, voters));
        world.run(Duration.ofSeconds(2));
        out.printf("%d nodes, %d voters, idle: %s%n", nodes, voters, world.load.measure());
        world.begin("server-stopped be1");
        out.printf("%d nodes, %d voters, a member fails: %s%n", nodes, voters, world.load.measure());
    }
}
