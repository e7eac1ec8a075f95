package io.quorumlb.ovs.openflow;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.datapath.ConntrackSysctl;
import io.quorumlb.linux.nftables.SlotMarkRequest;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.net.Forwarding;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.slot.SlotFunctions;
import io.quorumlb.ovs.pipeline.slot.SlotMarkFlows;
import io.quorumlb.verify.bench.KernelBenchIntent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Writes the messages with which a node programs its data plane, for each forwarding mode and slot function. {@code
 * bench-kernel} replays them, because a whole node is slow in the emulated machine.
 */
public final class ExportPipelines {
    private ExportPipelines() {}

    /** Takes the output directory as its argument. */
    public static void main(String[] arguments) throws IOException, LinuxException {
        Path directory = Files.createDirectories(Path.of(arguments[0]));
        Files.write(
                directory.resolve("sysctl.conf"),
                Stream.of(ConntrackSysctl.values())
                        .map(sysctl -> sysctl.key() + "=" + sysctl.usual())
                        .toList());
        for (Forwarding mode : List.of(Forwarding.NAT, Forwarding.SOURCE_NAT, Forwarding.DIRECT)) {
            for (SlotFunction function : SlotFunction.values()) {
                SwitchIntent intent = KernelBenchIntent.of(mode).withSlotFunction(function);
                String name = (mode.name() + "-" + function.name()).toLowerCase(Locale.ROOT);
                Files.write(directory.resolve(name + ".openflow"), encodeSession(intent));
                SortedSet<String> marked = markedInterfaces(intent);
                if (!marked.isEmpty()) {
                    Files.write(directory.resolve(name + ".nftables"), SlotMarkRequest.encode(marked));
                }
            }
        }
        for (int node = 1; node <= 3; node++) {
            Files.write(
                    directory.resolve("shared-n" + node + ".openflow"),
                    encodeSession(KernelBenchIntent.withDirectPools(node)));
        }
    }

    private static SortedSet<String> markedInterfaces(SwitchIntent intent) {
        return new TreeSet<>(Pipeline.flows(intent).stream()
                .flatMap(flow -> SlotMarkFlows.portOf(flow.key()).stream())
                .map(port -> port == intent.uplink().number() ? "uplink" : "segment")
                .toList());
    }

    /** Returns the controller's side of an OpenFlow session, from the hello to a final barrier. */
    private static byte[] encodeSession(SwitchIntent intent) {
        ByteBuf out = Unpooled.buffer();
        RequestEncoder.hello(0, out);
        Pipeline.meters().forEach(meter -> MeterCodec.add(meter, 0, out));
        SlotFunctions.groups(intent).values().forEach(group -> GroupCodec.put(group, 0, out));
        Pipeline.flows(intent).forEach(flow -> FlowModEncoder.add(flow, 0, out));
        RequestEncoder.barrierRequest(0, out);
        return ByteBufUtil.getBytes(out);
    }
}
