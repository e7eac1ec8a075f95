package io.quorumlb.lbctl.pool;

import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.Guard;
import io.quorumlb.proto.v1.OverrideGuardsRequest;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lets the next generation of a pool bypass its guards. */
@Command(
        description = "Bypass a pool's guards for one generation. Review the change first with 'lbctl pool plan'.",
        footer = {"# Release the change that is held after generation 12", "lbctl pool override web --generation 12"})
public final class PoolOverride implements WriteCommand {
    @Parameters(paramLabel = "POOL", description = "Pool name.")
    private String pool = "";

    @Option(
            names = "--guard",
            paramLabel = "GUARD",
            description = "Guard to bypass: mass-failure, disruption, flapping, settling, disputed, or a reason code"
                    + " such as mass-failure-held. Repeatable. Default: all.")
    private List<String> guards = List.of();

    @Option(
            names = "--generation",
            paramLabel = "N",
            description = "Generation that you reviewed. The command fails if it is no longer current.")
    private long generation;

    @Override
    public ExitCode run(Session session) {
        var request = OverrideGuardsRequest.newBuilder()
                .setPool(pool)
                .addAllGuards(guards.stream().map(PoolOverride::parseGuard).toList())
                .setBaseGeneration(generation)
                .build();
        return session.write(
                stub -> stub.overrideGuards(request),
                (response, page) -> page.line(session.checked()
                        .summary(
                                "the successor of generation %d of pool %s may bypass guards %s"
                                        .formatted(
                                                response.getOverride().getBaseGeneration(),
                                                pool,
                                                response.getOverride().getGuardsValueList().stream()
                                                        .map(PoolOverride::guardName)
                                                        .collect(Collectors.joining(", "))),
                                response.getRevision())));
    }

    private static Guard parseGuard(String text) {
        String plain = EnumNames.lower(text).replaceFirst("^held-down-", "").replaceFirst("-held$", "");
        return EnumNames.parse(Guard.values(), plain, "--guard");
    }

    private static String guardName(int guard) {
        return EnumNames.lower(Guard.class, guard).replace('_', '-');
    }
}
