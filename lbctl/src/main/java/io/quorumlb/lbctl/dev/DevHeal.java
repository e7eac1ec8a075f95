package io.quorumlb.lbctl.dev;

import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.Fault;
import io.quorumlb.proto.v1.HealRequest;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Clears injected faults. */
@Command(
        description = "Clear injected faults.",
        footer = {"# Clear all faults", "lbctl dev heal", "# Clear one fault", "lbctl dev heal web/be1"})
public final class DevHeal implements SessionCommand {
    @Parameters(
            arity = "0..2",
            paramLabel = "[KIND] POOL/MEMBER|POOL|NODE",
            description = "Target to heal, for example web/be1 or n2. Default: all.")
    private List<String> arguments = List.of();

    @Override
    public ExitCode run(Session session) {
        var request = HealRequest.newBuilder();
        if (arguments.size() == 1) {
            request.setName(arguments.getFirst());
        } else if (arguments.size() == 2) {
            Fault fault = FaultText.parse(arguments);
            request.setKind(fault.getKind()).setName(fault.getName());
        }
        HealRequest built = request.build();
        session.allowLongerRequests(DevCalls.NODE_RESTART);
        return session.write(DevCalls.of(node -> node.heal(built)), (response, page) -> {
            response.getHealedList()
                    .forEach(fault ->
                            page.line("%s %s healed".formatted(FaultText.kindName(fault.getKind()), fault.getName())));
            if (response.getHealedCount() == 0) {
                page.line("no faults to clear");
            }
        });
    }
}
