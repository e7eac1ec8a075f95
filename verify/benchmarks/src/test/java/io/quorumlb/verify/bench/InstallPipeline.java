package io.quorumlb.verify.bench;

import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.connection.PoolTracking;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.install.CookieOwner;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.OvsBridge;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.openflow.SwitchWatcher;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.slot.SlotFunctions;
import io.quorumlb.ovs.testbed.TrackingFixture;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Installs the product's flows for some listeners and members, as a node would, and verifies them by reading back. */
public final class InstallPipeline {
    private static final int SLOTS = 1024;
    private static final int TRIES = 5;

    /** An unused port number: the benchmark's networks have no internal port. */
    private static final int NO_INTERNAL_PORT = 0xf000;

    private InstallPipeline() {}

    /**
     * Arguments: run directory, bridge, slot function ({@code multipath} or {@code dp-hash}). Reads what is wanted, a line each:
     *
     * <pre>
     * uplink PORT OWN_MAC OWN_ADDRESS ROUTER_MAC
     * segment PORT OWN_MAC OWN_ADDRESS MEMBER_MAC        one member in each segment
     * pool VIP:PORT (SEGMENT ADDRESS:PORT)...            a listener and the pool behind it
     * handover VIP:PORT WEIGHT...                        then its members get these weights, - is none; connections stay
     * plain VIP:PORT WEIGHT...                           the same, and connections go with their slots
     * </pre>
     *
     * Prints the number of flows.
     */
    public static void main(String[] arguments) {
        try {
            Plan layout = Plan.read(System.in);
            // Like a node, retry when the connection breaks.
            SlotFunction function =
                    SlotFunction.valueOf(arguments[2].toUpperCase(Locale.ROOT).replace('-', '_'));
            for (int left = TRIES; !installed(layout, function, Path.of(arguments[0]), arguments[1]); left--) {
                if (left == 1) {
                    throw new IOException("the connection to the switch failed " + TRIES + " times");
                }
            }
        } catch (IOException | DatapathException | IllegalArgumentException failed) {
            System.err.println(failed.getMessage());
            System.exit(1);
        }
    }

    /** Returns false if the switch could not be reached. */
    private static boolean installed(Plan layout, SlotFunction function, Path runDirectory, String bridge)
            throws IOException, DatapathException {
        var owner = new CookieOwner(Cookie.OWNER, Cookie.OWNER_MASK);
        try (var datapath =
                new OvsDatapath(new OvsBridge(runDirectory, bridge), owner, SwitchWatcher.none(), Optional::empty)) {
            SwitchSnapshot before = datapath.readBack();
            SwitchIntent intent = layout.intent(before.ports()).withSlotFunction(function);
            datapath.install(missing(before, intent));
            SwitchSnapshot after = datapath.readBack();
            if (!missing(after, intent).isEmpty()) {
                throw new IOException("the switch does not hold the flows that were installed");
            }
            System.out.println(after.ownFlows().size() + " flows");
            return true;
        } catch (DatapathException failed) {
            if (failed.outcome() == DatapathException.Outcome.REFUSED) {
                throw failed;
            }
            return false;
        }
    }

    private static FlowDelta missing(SwitchSnapshot found, SwitchIntent intent) {
        return FlowDelta.between(found.ownFlows(), Pipeline.flows(intent))
                .withGroups(found.groups(), SlotFunctions.groups(intent));
    }

    /** The lines of the plan. */
    private record Plan(List<String[]> plan) {
        static Plan read(InputStream in) {
            return new Plan(new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8))
                    .lines()
                    .map(line -> line.split(" ", -1))
                    .toList());
        }

        SwitchIntent intent(SortedMap<String, SwitchPort> ports) {
            String[] uplink = lines("uplink").getFirst();
            var segments = new TreeMap<String, SegmentPort>();
            var macs = new TreeMap<String, MacAddress>();
            for (String[] segment : lines("segment")) {
                segments.put(segment[1], new SegmentPort(port(ports, segment), new TreeSet<>()));
                macs.put(segment[1], MacAddress.parse(segment[4]));
            }
            var listeners = new ArrayList<ServedListener>();
            var pools = new ArrayList<ServedPool>();
            int memberId = 0;
            for (String[] pool : lines("pool")) {
                int id = pools.size() + 1;
                var members = new ArrayList<ServedMember>();
                var keys = new TreeMap<Integer, MemberKey>();
                for (int argument = 2; argument < pool.length; argument += 2) {
                    memberId++;
                    MemberKey key = MemberKey.parse(pool[argument + 1]);
                    members.add(new ServedMember(
                            memberId,
                            key.address(),
                            key.port(),
                            pool[argument],
                            Optional.ofNullable(macs.get(pool[argument]))));
                    keys.put(memberId, key);
                }
                var history = new ArrayList<ServedPool>();
                history.add(pool(id, members, keys, Collections.nCopies(keys.size(), "1")));
                for (String[] change : plan) {
                    if ((change[0].equals("handover") || change[0].equals("plain")) && change[1].equals(pool[1])) {
                        if (change[0].equals("plain")) {
                            history.clear();
                        }
                        history.add(pool(id, members, keys, List.of(change).subList(2, change.length)));
                    }
                }
                MemberKey vip = MemberKey.parse(pool[1]);
                listeners.add(TestIntents.listener(id, id, vip.address(), Traffic.port(Protocol.TCP, vip.port())));
                pools.add(
                        history.size() == 1
                                ? history.getFirst().with(PoolTracking.IDLE)
                                : TrackingFixture.handingOver(1, history.toArray(ServedPool[]::new)));
            }
            var nextHops = new TreeMap<IpFamily, MacAddress>();
            nextHops.put(IpFamily.IPV4, MacAddress.parse(uplink[4]));
            return TestIntents.intent(port(ports, uplink), nextHops, segments, listeners, pools, new TreeSet<>())
                    .with(new Replication(TrackingFixture.TAG, List.of(), List.of(), false));
        }

        private static ServedPool pool(
                int id, List<ServedMember> members, SortedMap<Integer, MemberKey> keys, List<String> weights) {
            var shares = new ArrayList<TableMember>();
            Iterator<String> given = weights.iterator();
            keys.forEach((member, key) -> {
                String weight = given.next();
                if (!weight.equals("-")) {
                    int share = Integer.parseInt(weight);
                    shares.add(new TableMember(member, key, Math.max(share, 1), share));
                }
            });
            SlotTable table = SlotTable.build(PoolDefinition.of(HashAlgoVersion.V2, id, SLOTS, shares));
            return TestIntents.pool(id, 1, table.digest(), table, members);
        }

        private List<String[]> lines(String kind) {
            return plan.stream().filter(line -> line[0].equals(kind)).toList();
        }

        private static Port port(SortedMap<String, SwitchPort> ports, String[] line) {
            SwitchPort found = Optional.ofNullable(ports.get(line[1]))
                    .orElseThrow(() -> new IllegalArgumentException(
                            "the bridge has no port " + line[1] + "; it has " + String.join(", ", ports.keySet())));
            return new Port(
                    found.number(),
                    NO_INTERNAL_PORT + found.number(),
                    MacAddress.parse(line[2]),
                    new TreeSet<>(List.of(IpAddress.parse(line[3]))));
        }
    }
}
