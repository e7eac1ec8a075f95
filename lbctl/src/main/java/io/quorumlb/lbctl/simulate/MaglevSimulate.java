package io.quorumlb.lbctl.simulate;

import io.quorumlb.lbctl.file.InputFile;
import io.quorumlb.lbctl.option.CountConverter;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.run.Progress;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.InvalidTableException;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.proto.v1.MaglevSimulation;
import io.quorumlb.proto.v1.SimulatedMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Simulates a pool's slot tables and the effect of member failures, without a cluster. */
@Command(
        description = {
            "Simulate slot tables and member failures. Does not contact a cluster.",
            "",
            "Compares both algorithm versions, to help choose a version and a slot count."
        },
        footer = {
            "# Simulate 20 members in 4096 slots",
            "lbctl maglev simulate --members 20 --slots 4096",
            "# Simulate weighted members",
            "lbctl maglev simulate 10.20.0.2:8080=3 10.20.0.3:8080=1"
        })
public final class MaglevSimulate implements SessionCommand {
    private static final int PAIRS_MAX = 2000;

    @Parameters(
            arity = "0..*",
            paramLabel = "MEMBER",
            description = "ADDRESS:PORT[=WEIGHT[/EFFECTIVE]], for example 10.20.0.2:8080=3 or [2001:db8::1]:80=3/0."
                    + " The default weight is 1. A lower effective weight models a member that is down or ramping up.")
    private List<String> members = new ArrayList<>();

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description =
                    "File with more members, or - for standard input. Each line is ADDRESS:PORT [WEIGHT [EFFECTIVE]]; # starts a comment.")
    private Optional<String> file = Optional.empty();

    @Option(
            names = "--members",
            paramLabel = "N",
            converter = CountConverter.class,
            description = "Add this many generated members of weight 1.")
    private int generated = 0;

    @Option(
            names = "--slots",
            paramLabel = "M",
            converter = CountConverter.class,
            description = "Number of slots, a power of two in 256..65536. Default: 1024.")
    private int slots = 1024;

    @Option(
            names = "--pool-id",
            paramLabel = "ID",
            converter = CountConverter.class,
            description = "Pool ID, 1..65535, which salts the hash. Default: 1.")
    private int poolId = 1;

    @Option(
            names = "--picture",
            paramLabel = "1|2|none",
            description = "Algorithm version whose slot map is drawn: 1, 2 or none. Default: 2.")
    private String picture = "2";

    @Override
    public ExitCode run(Session session) {
        SimulatedMembers given = new SimulatedMembers();
        file.ifPresent(name -> given.add(new InputFile("--file", name)));
        members.forEach(given::add);
        given.generate(generated);
        if (given.list().isEmpty()) {
            throw new CommandFailure(
                    ExitCode.USAGE, "no members: give them as arguments, with --file or with --members N");
        }
        MaglevSimulation simulation = simulate(given.list(), session.progress("failure scenarios simulated"));
        session.print(simulation, new SimulationView(SimulationView.Picture.parse(picture)));
        boolean possible = simulation.getTablesList().stream()
                .anyMatch(table -> table.getRefusal().isEmpty());
        return possible ? ExitCode.SUCCESS : ExitCode.FAILURE;
    }

    private MaglevSimulation simulate(List<TableMember> given, Progress progress) {
        var simulation = MaglevSimulation.newBuilder().setPoolId(poolId).setSlots(slots);
        double weights = given.stream().mapToLong(TableMember::effectiveWeight).sum();
        List<Simulation> simulations = new ArrayList<>();
        for (HashAlgoVersion version : HashAlgoVersion.values()) {
            PoolDefinition definition = definition(version, given);
            if (version == HashAlgoVersion.V1) {
                definition.members().stream()
                        .map(member -> SimulatedMember.newBuilder()
                                .setAddress(member.key().toString())
                                .setWeight(member.weight())
                                .setEffectiveWeight(member.effectiveWeight())
                                .setExactShare(weights == 0 ? 0 : slots * member.effectiveWeight() / weights)
                                .build())
                        .forEach(simulation::addMembers);
            }
            simulations.add(new Simulation(definition, PAIRS_MAX, progress));
        }
        // Runs in parallel, because a large pool needs thousands of tables.
        simulation.addAllTables(
                simulations.parallelStream().map(Simulation::run).toList());
        return simulation.build();
    }

    private PoolDefinition definition(HashAlgoVersion version, List<TableMember> given) {
        try {
            return PoolDefinition.of(version, poolId, slots, given);
        } catch (InvalidTableException e) {
            throw new CommandFailure(ExitCode.USAGE, e.error().message());
        }
    }
}
