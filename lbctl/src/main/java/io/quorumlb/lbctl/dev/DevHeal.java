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
@Command(description = "Clear injected faults.")
public final class DevHeal implements SessionCommand {
    @Parameters(
            arity = "0..2",
            paramLabel = "[KIND] NAME",
            description = "Target to heal, for example web/be1 or n2. Default: all.")
    private List<String> words = List.of();

    @Override
    public ExitCode run(Session session) {
        var request = HealRequest.newBuilder();
        if (words.size() == 1) {
            request.setName(words.getFirst());
        } else if (words.size() == 2) {
            Fault fault = FaultWords.read(words);
            request.setKind(fault.getKind()).setName(fault.getName());
        }
        HealRequest wanted = request.build();
        return session.write(DevCalls.of(node -> node.heal(wanted)), (response, page) -> {
            response.getHealedList()
                    .forEach(fault ->
                            page.line("%s %s healed".formatted(FaultWords.word(fault.getKind()), fault.getName())));
            if (response.getHealedCount() == 0) {
                page.line("no faults to clear");
            }
        });
    }
}
