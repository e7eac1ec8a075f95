package io.quorumlb.ovs.install;

import io.quorumlb.maglev.Digest;
import io.quorumlb.maglev.HashFields;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.hash.Corpus;
import io.quorumlb.ovs.hash.Fingerprint;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.openflow.OpenFlowClient;
import io.quorumlb.ovs.openflow.OpenFlowConnection;
import io.quorumlb.ovs.openflow.OpenFlowException;
import io.quorumlb.ovs.openflow.OutgoingFrame;
import io.quorumlb.ovs.openflow.SwitchWatcher;
import io.quorumlb.ovs.packet.TransportFrame;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.slot.SlotFunctions;
import io.quorumlb.ovs.unixctl.UnixControl;
import io.quorumlb.ovs.unixctl.UnixControlException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/**
 * Measures the slots that a switch assigns to packets. The flow table hashes are traced, which has no side effects. The
 * datapath hash needs real packets, because a trace would only echo a value that we supply. Uses its own connections,
 * so it never delays an install.
 */
final class SlotProbe {
    private static final Pattern REGISTER_WRITE = Pattern.compile("NXM_NX_REG([123])\\[\\] is now (0x[0-9a-f]+|0)");
    /** A call costs the switch far more than a hash. The actions of one trace must fit into 64 KiB. */
    private static final int TUPLES_PER_TRACE = 100;

    private static final int TRACE_LINES_SHOWN = 20;
    private static final List<HashFields> FIELDS = List.of(HashFields.values());
    private static final List<Field> REGISTERS = List.of(Field.REG1, Field.REG2, Field.REG3);

    private final OvsBridge bridge;
    private final MacAddress source;
    private final MacAddress destination;

    /** Creates a probe whose frames use these MAC addresses. */
    SlotProbe(OvsBridge bridge, MacAddress source, MacAddress destination) {
        this.bridge = bridge;
        this.source = source;
        this.destination = destination;
    }

    /**
     * Measures the fingerprint. The switch must hold the fingerprint group and flows.
     *
     * @param count number of corpus tuples to probe
     * @throws DatapathException if the switch could not be queried; a datapath without a usable hash is not a failure
     */
    Fingerprint fingerprint(int count) throws DatapathException {
        List<Tuple> corpus = Corpus.tuples(count);
        Digest table = Fingerprint.digest(traceSlots(corpus));
        try {
            List<Tuple> tcp = corpus.stream()
                    .filter(tuple -> tuple.protocol() == Tuple.TCP)
                    .toList();
            return new Fingerprint(table, Fingerprint.digest(probeSlots(tcp, SlotFunctions.FINGERPRINT_GROUP)));
        } catch (OpenFlowException failed) {
            if (failed.kind() == OpenFlowException.Kind.UNREACHABLE) {
                throw new DatapathException(
                        DatapathException.Outcome.UNREACHABLE,
                        "cannot send packets to bridge " + bridge.name() + ": " + failed.getMessage(),
                        failed);
            }
            return new Fingerprint(table, Optional.empty(), "cannot measure the datapath hash: " + failed.getMessage());
        }
    }

    /**
     * Returns the slots from the flow table hashes: one per tuple and choice of hash fields. The salt varies with the
     * tuple.
     */
    private List<Integer> traceSlots(List<Tuple> tuples) throws DatapathException {
        SortedMap<Integer, List<Integer>> slots = new TreeMap<>();
        try (var control = UnixControl.open(bridge.controlSocket(), bridge.timeout())) {
            for (List<Integer> batch : batches(tuples)) {
                String actions = batch.stream()
                        .map(index -> rewrite(tuples.get(index)) + "," + actions(Corpus.tableBasis(index)))
                        .collect(Collectors.joining(","));
                String trace = control.call(
                        "ofproto/trace-packet-out", bridge.name(), flowSyntax(tuples.get(batch.getFirst())), actions);
                List<Integer> traced = parseSlots(trace, batch.size() * FIELDS.size());
                for (int i = 0; i < batch.size(); i++) {
                    slots.put(batch.get(i), traced.subList(i * FIELDS.size(), (i + 1) * FIELDS.size()));
                }
            }
        } catch (UnixControlException failed) {
            throw new DatapathException(
                    DatapathException.Outcome.UNREACHABLE,
                    "cannot trace on bridge " + bridge.name() + ": " + failed.getMessage(),
                    failed);
        }
        return slots.values().stream().flatMap(List::stream).toList();
    }

    /** Groups the tuples' indexes. One trace can rewrite addresses and ports, but not the family or the protocol. */
    private static List<List<Integer>> batches(List<Tuple> tuples) {
        return IntStream.range(0, tuples.size())
                .boxed()
                .collect(Collectors.groupingBy(index -> packetType(tuples.get(index))))
                .values()
                .stream()
                .flatMap(indexes -> indexes.stream().gather(Gatherers.windowFixed(TUPLES_PER_TRACE)))
                .toList();
    }

    /** Returns the actions that turn a packet of the same type into the tuple's. */
    private static String rewrite(Tuple tuple) {
        String network = tuple.source().family() == IpFamily.IPV4 ? "->ip" : "->ipv6";
        String transport = tuple.protocol() == Tuple.TCP ? "->tcp" : "->udp";
        return "set_field:" + tuple.source() + network + "_src,set_field:" + tuple.destination() + network
                + "_dst,set_field:" + tuple.sourcePort() + transport + "_src,set_field:" + tuple.destinationPort()
                + transport + "_dst";
    }

    private static String actions(int basis) {
        List<String> actions = new ArrayList<>();
        for (int choice = 0; choice < FIELDS.size(); choice++) {
            actions.add(new Action.Multipath(
                            SlotFunctions.packetFields(FIELDS.get(choice)),
                            basis,
                            Corpus.SLOTS - 1,
                            REGISTERS.get(choice))
                    .toString());
        }
        return String.join(",", actions);
    }

    private static List<Integer> parseSlots(String trace, int expected) throws DatapathException {
        List<Integer> slots = new ArrayList<>(expected);
        Matcher matcher = REGISTER_WRITE.matcher(trace);
        while (matcher.find()) {
            slots.add(Integer.decode(matcher.group(2)));
        }
        if (slots.size() != expected) {
            throw new DatapathException(
                    DatapathException.Outcome.UNKNOWN,
                    "expected %d slots in a trace, got %d: %s"
                            .formatted(
                                    expected,
                                    slots.size(),
                                    trace.lines().limit(TRACE_LINES_SHOWN).collect(Collectors.joining(" "))));
        }
        return slots;
    }

    /** Formats a packet of the tuple's type in {@code ovs-ofctl} syntax. */
    private String flowSyntax(Tuple tuple) {
        return "in_port=CONTROLLER,dl_src=%s,dl_dst=%s,%s,nw_ttl=64".formatted(source, destination, packetType(tuple));
    }

    private static String packetType(Tuple tuple) {
        return (tuple.protocol() == Tuple.TCP ? "tcp" : "udp") + (tuple.source().family() == IpFamily.IPV4 ? "" : "6");
    }

    /**
     * Returns the slots that a group assigns to real packets.
     *
     * @param tuples TCP tuples
     * @param group the fingerprint group or a pool's group
     */
    List<Integer> probeSlots(List<Tuple> tuples, int group) throws OpenFlowException {
        List<Action> actions =
                List.of(new Action.SetField(Field.REG4, SlotFunctions.PROBE_MARK), new Action.ToGroup(group));
        List<OutgoingFrame> frames = tuples.stream()
                .map(tuple -> new OutgoingFrame(frame(tuple, source, destination), actions))
                .toList();
        try (var client = new OpenFlowClient(bridge.timeout(), bridge.echoTimeout(), SwitchWatcher.none());
                OpenFlowConnection connection = client.connect(bridge.managementSocket())) {
            return connection.send(frames, PipelineTable.FINGERPRINT.id()).stream()
                    .map(SlotProbe::slot)
                    .toList();
        }
    }

    /** Returns the first packet of a connection. */
    static byte[] frame(Tuple tuple, MacAddress source, MacAddress destination) {
        return new TransportFrame(
                        destination,
                        source,
                        tuple.source(),
                        tuple.destination(),
                        tuple.protocol(),
                        tuple.sourcePort(),
                        tuple.destinationPort())
                .bytes();
    }

    /** A packet-in omits registers that are zero. */
    private static int slot(Match fields) {
        return fields.term(Field.REG1).map(term -> (int) term.value()).orElse(0);
    }
}
