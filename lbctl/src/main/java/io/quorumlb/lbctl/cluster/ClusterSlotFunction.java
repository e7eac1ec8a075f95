package io.quorumlb.lbctl.cluster;

import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.SetSlotFunctionRequest;
import io.quorumlb.proto.v1.SlotFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Sets the hash function that maps connections to slots. */
@Command(
        description =
                "Set the hash that maps connections to slots. All nodes switch at once, and keep established connections.",
        footer = "lbctl cluster slot-function dp-hash")
public final class ClusterSlotFunction implements WriteCommand {
    @Parameters(
            paramLabel = "multipath|dp-hash|packet-mark",
            description = "multipath: works everywhere and uses one datapath flow per connection. dp-hash: uses one per"
                    + " listener, slot and client TTL, on the userspace datapath. packet-mark: the same on the kernel"
                    + " datapath. Rejected unless every node has verified the function.")
    private String function = "";

    @Override
    public ExitCode run(Session session) {
        var request = SetSlotFunctionRequest.newBuilder()
                .setSlotFunction(EnumNames.parse(SlotFunction.values(), function, "FUNCTION"))
                .build();
        return session.write(
                stub -> stub.setSlotFunction(request),
                (response, page) -> page.line(session.checked()
                        .summary("slot function %s committed".formatted(function), response.getRevision())));
    }
}
