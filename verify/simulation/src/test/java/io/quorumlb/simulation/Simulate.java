package io.quorumlb.simulation;

import io.quorumlb.simulation.SimulateArguments.Request;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The simulation's command line: one run with its transcript, a soak, lasting faults, or a measurement. */
final class Simulate {
    private static final String USAGE = """
            usage: simulate SEED [WORLD] [--transcript full|brief]
                   simulate (--seeds COUNT | --minutes M) [--from SEED] [--reports N] [WORLD]
                   simulate --case LAYOUT/FAULT[/FAULT...] [--transcript full|brief] [--planted BUG]
                   simulate --cases REGEX [--sample COUNT]
                   simulate --load NODES,... [--voters N]
            WORLD: [--profile PROFILE] [--clients CLIENTS] [--nodes N] [--planted BUG]
            PROFILE is one of %s
            CLIENTS is one of %s
            --seeds and --minutes rotate through all profiles and clients that the options leave open.""".formatted(List.of(Profile.values()), List.of(ClientKind.values()));

    private Simulate() {}

    public static void main(String[] args) {
        System.exit(run(List.of(args), new PrintStream(System.out, true, StandardCharsets.UTF_8), System.err));
    }

    /** Returns the exit code: 0 if all checks pass, 1 after a violation or a shortfall, and 64 for wrong arguments. */
    static int run(List<String> arguments, PrintStream out, PrintStream err) {
        if (arguments.equals(List.of("--help"))) {
            out.println(USAGE);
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
            case Request.Replay(Run run, boolean brief) -> replay(run, transcript(brief, out), out);
            case Request.Many(SoakPlan plan, long from, Soak.Limit limit, long transcripts) ->
                new Soak(plan, from, limit, out).execute(transcripts);
            case Request.Case(FaultCase injected, PlantedBug planted, boolean brief) -> {
                Optional<InvariantViolation> violation = FaultCaseRun.run(injected, planted, transcript(brief, out));
                out.printf(
                        "%s %s%n",
                        injected, violation.map(InvariantViolation::getMessage).orElse("PASSED"));
                yield violation.isEmpty();
            }
            case Request.Cases(List<FaultCase> selected) -> {
                out.printf("running %d cases; replay one with %s --case NAME%n", selected.size(), Run.PROGRAM);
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

    private static Transcript transcript(boolean brief, PrintStream out) {
        return brief ? Transcript.brief(out::println) : Transcript.to(out::println);
    }

    private static boolean replay(Run run, Transcript transcript, PrintStream out) {
        Simulation.Result result = run.execute(transcript);
        out.println(result.coverage());
        out.println(FailureReport.line(result));
        return result.violation().isEmpty();
    }

    private static void measure(int nodes, int voters, PrintStream out) {
        World world = Simulation.converged(WorldSettings.measured(nodes, voters));
        world.run(Duration.ofSeconds(2));
        out.printf("%d nodes, %d voters, idle: %s%n", nodes, voters, world.load.measure());
        new FaultGenerator(world, new SeededRandom(1)).dead(1).on().run();
        out.printf("%d nodes, %d voters, a member fails: %s%n", nodes, voters, world.load.measure());
    }
}
