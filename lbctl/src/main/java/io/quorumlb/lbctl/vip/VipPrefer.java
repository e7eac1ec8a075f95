package io.quorumlb.lbctl.vip;

import io.quorumlb.lbctl.option.HostPort;
import io.quorumlb.lbctl.option.ListenerOptions;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ExportRequest;
import io.quorumlb.proto.v1.ExportResponse;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.WriteOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Sets the preferred nodes of all listeners on a VIP, in one revision. */
@Command(
        description =
                "Set the preferred nodes of a VIP. It moves to the first one that has been fit for a while, keeping its connections. VIPs with equal lists stay together.",
        footer = {
            "# Keep the VIP on n1, or else on n2",
            "lbctl vip prefer 192.0.2.50 n1 n2",
            "# Leave it where it is from now on",
            "lbctl vip prefer 192.0.2.50 --none"
        })
public final class VipPrefer implements WriteCommand {
    @Parameters(index = "0", paramLabel = "OWNED-VIP", description = "A VIP from 'lbctl vip list'.")
    private String vip = "";

    @Parameters(index = "1..*", paramLabel = "NODE", description = "The preferred nodes, best first.")
    private List<String> nodes = new ArrayList<>();

    @Option(names = "--none", description = "Remove the preference.")
    private boolean none;

    @Override
    public ExitCode run(Session session) {
        String address = HostPort.address("OWNED-VIP", vip).toString();
        if (nodes.isEmpty() != none) {
            throw new CommandFailure(ExitCode.USAGE, "give either the preferred nodes or --none");
        }
        return session.change(stub -> stub.export(ExportRequest.getDefaultInstance()), current -> {
            ApplyRequest request = request(current, address);
            return stub -> stub.apply(request);
        });
    }

    private ApplyRequest request(ExportResponse current, String address) {
        Site.Builder changed = Site.newBuilder()
                .addAllListeners(current.getSite().getListenersList().stream()
                        .filter(listener -> listener.getVip().equals(address))
                        .toList());
        if (changed.getListenersCount() == 0) {
            throw new CommandFailure(
                    ExitCode.FAILURE, "rejected: no listener has the VIP %s: see 'lbctl vip list'".formatted(address));
        }
        List<String> names =
                nodes.stream().flatMap(list -> Stream.of(list.split(",", -1))).toList();
        changed.getListenersBuilderList().forEach(listener -> ListenerOptions.setPreferredNodes(listener, names));
        return ApplyRequest.newBuilder()
                .setSite(changed)
                .setOptions(WriteOptions.newBuilder().setExpectedRevision(current.getRevision()))
                .build();
    }
}
