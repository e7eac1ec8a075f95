package io.quorumlb.storm.check;

import static io.quorumlb.storm.check.Span.SECOND;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.AuditRecord;
import io.quorumlb.proto.v1.ChangeKind;
import io.quorumlb.proto.v1.ClusterEvent;
import io.quorumlb.proto.v1.CommittedChange;
import io.quorumlb.proto.v1.ConnectionTableState;
import io.quorumlb.proto.v1.DeleteMemberRequest;
import io.quorumlb.proto.v1.DiscoveryState;
import io.quorumlb.proto.v1.DrainMemberRequest;
import io.quorumlb.proto.v1.ExportRequest;
import io.quorumlb.proto.v1.ExportResponse;
import io.quorumlb.proto.v1.GenerationCause;
import io.quorumlb.proto.v1.GetClusterStatusRequest;
import io.quorumlb.proto.v1.GetClusterStatusResponse;
import io.quorumlb.proto.v1.HeldAs;
import io.quorumlb.proto.v1.InstallState;
import io.quorumlb.proto.v1.LinearizableReadRequest;
import io.quorumlb.proto.v1.LinearizableReadResponse;
import io.quorumlb.proto.v1.ListChangesRequest;
import io.quorumlb.proto.v1.ListChangesResponse;
import io.quorumlb.proto.v1.ListServicesRequest;
import io.quorumlb.proto.v1.ListServicesResponse;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.ListenerEvent;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MemberEvent;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.PoolStatus;
import io.quorumlb.proto.v1.Protocol;
import io.quorumlb.proto.v1.Segment;
import io.quorumlb.proto.v1.ServiceState;
import io.quorumlb.proto.v1.ServiceStatus;
import io.quorumlb.proto.v1.SetMemberWeightRequest;
import io.quorumlb.proto.v1.SetMemberWeightResponse;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.VotingRole;
import io.quorumlb.proto.v1.WatchResponse;
import io.quorumlb.proto.v1.WriteOptions;
import io.quorumlb.storm.history.Call;
import io.quorumlb.storm.history.Connection;
import io.quorumlb.storm.history.Connection.Outcome;
import io.quorumlb.storm.history.Connection.Transport;
import io.quorumlb.storm.history.Disruption;
import io.quorumlb.storm.history.Disruption.Kind;
import io.quorumlb.storm.history.Disruption.Phase;
import io.quorumlb.storm.history.Event;
import io.quorumlb.storm.history.History;
import io.quorumlb.storm.history.HostLoad;
import io.quorumlb.storm.history.RunEnded;
import io.quorumlb.storm.history.RunStarted;
import io.quorumlb.storm.history.WatchOpened;
import io.quorumlb.storm.history.WatchReceived;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Builds the history of a correct cluster: three nodes, led by n1, and the listener "web" with the members be1 to be3, of which only be1 is inside the segment.
 * Tests add faults, commits in time order and client errors, and then edit single events. Times are in seconds.
 */
public final class Scenario {
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final String VIP = "10.99.0.10";
    private static final long FIRST_REVISION = 5;
    private static final long FIRST_INDEX = 100;

    private final List<Event> events = new ArrayList<>();
    private final List<Disruption> disruptions = new ArrayList<>();
    private final Map<String, Member> members = new TreeMap<>();
    private final Pool pool;
    private final int duration;
    private Listener listener = Listener.newBuilder()
            .setName("web")
            .setPool("web")
            .setVip(VIP)
            .setPort(80)
            .setProtocol(Protocol.PROTOCOL_TCP)
            .build();
    private String owner = "";
    private String witness = "";
    private String secondHost = "be2";
    private long revision = FIRST_REVISION;
    private long index = FIRST_INDEX;
    private long generation = 1;
    private int served = 5;

    /** Starts a run of 120 s with a nat pool. */
    public Scenario() {
        this(120, pool -> pool);
    }

    public Scenario(int seconds, UnaryOperator<Pool.Builder> settings) {
        duration = seconds;
        pool = settings.apply(parse(Pool.newBuilder(), """
                name: 'web' slots: 1024
                monitor { type: MONITOR_TYPE_HTTP interval_millis: 1000 timeout_millis: 500 rise: 2 fall: 3 fast_interval_millis: 200 }
                guards { mass_failure_percent: 50 generation_interval_millis: 200 }
                """)).build();
        for (int host = 1; host <= 3; host++) {
            members.put("be" + host, member(host).build());
        }
        events.add(Call.ok(
                0,
                1_000,
                "poller",
                "n1",
                ListChangesRequest.getDefaultInstance(),
                ListChangesResponse.newBuilder()
                        .setIndex(index)
                        .setRevision(revision)
                        .build()));
        events.add(new WatchOpened(0, "streamer", "n2", OptionalLong.of(index)));
        export(0.01, "n1", true);
        setWeight(0.5, "be3", 2);
    }

    static <B extends Message.Builder> B parse(B builder, String text) {
        try {
            TextFormat.merge(text, builder);
            return builder;
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(e);
        }
    }

    static long micros(double seconds) {
        return Math.round(seconds * SECOND);
    }

    /** Makes the VIP an owned one. */
    Scenario ownedBy(String node) {
        owner = node;
        return this;
    }

    /** Makes a node the witness. */
    Scenario withWitness(String node) {
        witness = node;
        return this;
    }

    /** Sets the number of connections per second that are served without an error. */
    public Scenario serving(int perSecond) {
        served = perSecond;
        return this;
    }

    /** Runs the member be2 on a node. */
    Scenario withServerOn(String node) {
        secondHost = node;
        return this;
    }

    public Scenario add(Event event) {
        events.add(event);
        return this;
    }

    public Scenario fault(Kind kind, double from, double to, String... targets) {
        int id = disruptions.size();
        disruptions.add(new Disruption(micros(from), id, Phase.BEGIN, kind, List.of(targets), ""));
        disruptions.add(new Disruption(micros(from + 0.1), id, Phase.ACTIVE, kind, List.of(targets), ""));
        disruptions.add(new Disruption(micros(to), id, Phase.HEALED, kind, List.of(targets), ""));
        return this;
    }

    /** Records when the undo of the last fault began. */
    Scenario healingFrom(double at) {
        Disruption last = disruptions.getLast();
        return add(new Disruption(micros(at), last.id(), Phase.HEALING, last.kind(), last.targets(), ""));
    }

    /** Returns a request whose ID names its time. */
    static SetMemberWeightRequest.Builder weightRequest(double at, String member, int weight) {
        return SetMemberWeightRequest.newBuilder()
                .setPool("web")
                .setMember(member)
                .setWeight(weight)
                .setOptions(options(at));
    }

    static WriteOptions.Builder options(double at) {
        return WriteOptions.newBuilder().setRequestId("at-" + at);
    }

    public Scenario setWeight(double at, String member, int weight) {
        Message request = weightRequest(at, member, weight).build();
        return change(at + 0.05, request, member, it -> it.setWeight(weight)).acknowledge(at, "n1", request);
    }

    Scenario drain(double at, String member) {
        Message request = DrainMemberRequest.newBuilder()
                .setPool("web")
                .setMember(member)
                .setOptions(options(at))
                .build();
        return change(at + 0.05, request, member, it -> it.setAdmin(AdminState.ADMIN_STATE_DRAINED))
                .acknowledge(at, "n1", request);
    }

    Scenario delete(double at, String member) {
        Message request = DeleteMemberRequest.newBuilder()
                .setPool("web")
                .setMember(member)
                .setOptions(options(at))
                .build();
        revision++;
        return commit(
                        at + 0.05,
                        Optional.of(request),
                        ClusterEvent.newBuilder()
                                .setMember(MemberEvent.newBuilder()
                                        .setKind(ChangeKind.CHANGE_KIND_DELETED)
                                        .setMember(members.remove(member))))
                .acknowledge(at, "n1", request);
    }

    /** Creates a member on a host, or creates it again. */
    Scenario create(double at, String member) {
        Member created = member(Integer.parseInt(member.substring(2)))
                .setRevision(++revision)
                .build();
        members.put(member, created);
        return commit(
                at,
                Optional.empty(),
                ClusterEvent.newBuilder()
                        .setMember(MemberEvent.newBuilder()
                                .setKind(ChangeKind.CHANGE_KIND_CREATED)
                                .setMember(created)));
    }

    private static Member.Builder member(int host) {
        return parse(
                Member.newBuilder(),
                "name: 'be%1$d' pool: 'web' segment: 'app' address: '10.20.0.%1$d:80' weight: 1 admin: ADMIN_STATE_ENABLED"
                        .formatted(host));
    }

    /** Creates a pool without members. */
    Scenario createPool(double at, String name) {
        revision++;
        return commit(at, "pool { kind: CHANGE_KIND_CREATED pool { name: '%s' id: 2 } }".formatted(name));
    }

    Scenario hold(double at, String member, HeldAs as) {
        revision++;
        return commit(at, "timers { pool: 'web' member: '%s' timers { hold { held_as: %s } } }".formatted(member, as));
    }

    Scenario changeListener(double at, UnaryOperator<Listener.Builder> change) {
        listener = change.apply(listener.toBuilder()).setRevision(++revision).build();
        return commit(
                at,
                Optional.empty(),
                ClusterEvent.newBuilder()
                        .setListener(ListenerEvent.newBuilder()
                                .setKind(ChangeKind.CHANGE_KIND_CHANGED)
                                .setListener(listener)));
    }

    /** Commits a change of a member without recording the call that caused it. */
    Scenario change(double at, Message request, String member, UnaryOperator<Member.Builder> change) {
        Member changed = change.apply(Objects.requireNonNull(members.get(member)).toBuilder())
                .setRevision(++revision)
                .build();
        members.put(member, changed);
        return commit(
                at,
                Optional.of(request),
                ClusterEvent.newBuilder()
                        .setMember(MemberEvent.newBuilder()
                                .setKind(ChangeKind.CHANGE_KIND_CHANGED)
                                .setMember(changed)));
    }

    /** Records an attempt of 0.1 s that succeeds with the current revision. */
    Scenario acknowledge(double at, String node, Message request) {
        return acknowledge(at, node, request, revision);
    }

    Scenario acknowledge(double at, String node, Message request, long result) {
        return respond(
                at,
                node,
                request,
                SetMemberWeightResponse.newBuilder().setRevision(result).build());
    }

    Scenario respond(double at, String node, Message request, Message response) {
        return add(Call.ok(micros(at), micros(at + 0.1), "writer", node, request, response));
    }

    Scenario reject(double at, Message request, String code) {
        return add(Call.failed(micros(at), micros(at + 0.1), "writer", "n2", request, code, "refused"));
    }

    /** Commits the DNS state of a member in another pool. */
    Scenario discover(double at, String address, DiscoveryState state) {
        revision++;
        return commit(
                at,
                "member { member { pool: 'dns' name: '%s' address: '%1$s' discovery { state: %s } } }"
                        .formatted(address, state));
    }

    /** Commits a generation of the pool. */
    public Scenario generation(double at, GenerationCause cause) {
        generation++;
        return commit(
                at,
                "generation { pool: 'web' number: %d cause: %s expected_digest: 'digest%1$d' eligible: 3 members: 3 }"
                        .formatted(generation, cause));
    }

    /** Commits a generation with a number of eligible members. */
    Scenario generation(double at, int eligible) {
        generation++;
        return commit(
                at,
                "generation { pool: 'web' number: %d expected_digest: 'digest%1$d' eligible: %d members: 3 }"
                        .formatted(generation, eligible));
    }

    /** Adds one short connection per second that a member serves. */
    Scenario served(String member, double from, double to) {
        for (long at = micros(from); at <= micros(to); at += SECOND) {
            add(served(at, at + 1_000, member, List.of()));
        }
        return this;
    }

    /** Commits an event in text format. */
    public Scenario commit(double at, String event) {
        return commit(at, Optional.empty(), parse(ClusterEvent.newBuilder(), event));
    }

    private Scenario commit(double at, Optional<Message> request, ClusterEvent.Builder event) {
        var after = ListChangesRequest.newBuilder().setAfterIndex(index).build();
        index += 2;
        var change = WatchResponse.newBuilder()
                .setIndex(index)
                .setRevision(revision)
                .addEvents(event)
                .build();
        var committed = CommittedChange.newBuilder().setChange(change);
        request.ifPresent(it -> committed.setWrite(AuditRecord.newBuilder()
                .setRequestId(Fields.text(it, "options.request_id"))
                .setTimeMillis(1_000_000 + micros(at) / 1_000)));
        var response = ListChangesResponse.newBuilder()
                .setIndex(index)
                .setRevision(revision)
                .addChanges(committed)
                .build();
        return add(Call.ok(micros(at) - 1_000, micros(at), "poller", "n1", after, response))
                .add(new WatchReceived(micros(at), "streamer", change));
    }

    ExportResponse.Builder current() {
        Site.Builder site = Site.newBuilder()
                .addSegments(Segment.newBuilder().setName("app").setPrefix("10.20.0.0/31"))
                .addPools(pool)
                .addListeners(listener.toBuilder().clearRevision());
        members.values().forEach(member -> site.addMembers(member.toBuilder().clearRevision()));
        return ExportResponse.newBuilder().setSite(site).setRevision(revision);
    }

    Scenario export(double at, String node, boolean linearizable) {
        return export(at, node, linearizable, current());
    }

    Scenario export(double at, String node, boolean linearizable, ExportResponse.Builder response) {
        return add(exportCall(at, node, linearizable, response));
    }

    private static Call exportCall(double at, String node, boolean linearizable, ExportResponse.Builder response) {
        ExportRequest request = ExportRequest.getDefaultInstance();
        return Call.ok(
                micros(at),
                micros(at + 0.01),
                "reader",
                node,
                linearizable
                        ? LinearizableReadRequest.newBuilder()
                                .setExport(request)
                                .build()
                        : request,
                linearizable
                        ? LinearizableReadResponse.newBuilder()
                                .setExport(response)
                                .build()
                        : response.build());
    }

    /** Adds five new connections per second that end without a response. */
    public Scenario failing(double from, double to, Outcome outcome) {
        for (long at = micros(from); at <= micros(to); at += SECOND / 5) {
            long end = at + (outcome == Outcome.TIMEOUT ? 5 * SECOND : 1_000);
            add(new Connection(
                    at,
                    end,
                    "web",
                    Transport.TCP,
                    Connection.Pattern.SHORT,
                    "",
                    OptionalLong.empty(),
                    "",
                    OptionalLong.empty(),
                    at,
                    outcome,
                    "",
                    List.of()));
        }
        return this;
    }

    /** Adds a distant client's connection, whose first request is reset or gets a response. */
    Scenario distant(double from, double to, Outcome outcome) {
        boolean served = outcome == Outcome.OK;
        return add(new Connection(
                micros(from),
                micros(to),
                "web",
                Transport.TCP,
                Connection.Pattern.DISTANT,
                "",
                OptionalLong.of(micros(to) - 1_000),
                served ? "be1" : "",
                served ? OptionalLong.of(micros(to)) : OptionalLong.empty(),
                micros(to) - 1_000,
                outcome,
                "",
                List.of()));
    }

    /** Adds a TCP connection that is reset by its next request. */
    public Scenario reset(String member, double opened, double lastResponse, double end) {
        return broken(Transport.TCP, Outcome.RESET, member, opened, lastResponse, end - 0.001, end);
    }

    Scenario broken(
            Transport transport,
            Outcome outcome,
            String member,
            double opened,
            double lastResponse,
            double lastRequest,
            double end) {
        return add(new Connection(
                micros(opened),
                micros(end),
                "web",
                transport,
                Connection.Pattern.LONG,
                "10.40.0.10:4000",
                OptionalLong.of(micros(opened) + 1_000),
                member,
                OptionalLong.of(micros(lastResponse)),
                micros(lastRequest),
                outcome,
                outcome == Outcome.MOVED ? "be3" : "",
                List.of()));
    }

    /** Adds a TCP connection with one late response. */
    public Scenario stalled(String member, double from, double to) {
        return add(
                served(micros(from - 5), micros(to), member, List.of(new Connection.Stall(micros(from), micros(to)))));
    }

    /** Adds a UDP flow to be1 with one late response, five seconds after its first. */
    Scenario stalledFlow(Connection.Pattern pattern, double from, double to) {
        return add(served(
                micros(from - 5),
                micros(to),
                "be1",
                List.of(new Connection.Stall(micros(from), micros(to))),
                Transport.UDP,
                pattern));
    }

    /** Adds a UDP flow from a client port with one request, and the time of its response. */
    Scenario exchange(int port, String member, double from, double to) {
        return add(new Connection(
                micros(from),
                micros(to),
                "web",
                Transport.UDP,
                Connection.Pattern.SHORT,
                "10.40.0.10:" + port,
                OptionalLong.of(micros(to)),
                member,
                OptionalLong.of(micros(to)),
                micros(from),
                Outcome.OK,
                "",
                to - from < 1 ? List.of() : List.of(new Connection.Stall(micros(from), micros(to)))));
    }

    private static Connection served(long at, long end, String member, List<Connection.Stall> stalls) {
        return served(at, end, member, stalls, Transport.TCP, Connection.Pattern.SHORT);
    }

    private static Connection served(
            long at,
            long end,
            String member,
            List<Connection.Stall> stalls,
            Transport transport,
            Connection.Pattern pattern) {
        return new Connection(
                at,
                end,
                "web",
                transport,
                pattern,
                "",
                OptionalLong.of(at + 500),
                member,
                OptionalLong.of(end),
                at + 500,
                Outcome.OK,
                "",
                stalls);
    }

    /** Adds the polls, load samples, served connections and final reads. */
    public History history() {
        List<Event> all = new ArrayList<>(events);
        NODES.forEach(node -> all.add(exportCall(duration - 0.5, node, true, current())));
        all.addAll(disruptions);
        for (int second = 0; second < duration; second++) {
            long at = second * SECOND;
            all.add(new HostLoad(at, at + SECOND, "runner", 2_000, OptionalDouble.of(30)));
            GetClusterStatusResponse cluster = clusterStatus();
            for (String node : NODES) {
                all.add(Call.ok(
                        at, at + 10_000, "status", node, GetClusterStatusRequest.getDefaultInstance(), cluster));
                all.add(Call.ok(
                        at, at + 10_000, "status", node, ListServicesRequest.getDefaultInstance(), serviceStatus()));
            }
            for (int i = 0; i < served; i++) {
                long start = at + i * SECOND / served;
                all.add(served(start, start + 1_000, "be" + (i % 3 + 1), List.of()));
            }
        }
        all.add(new RunEnded(duration * SECOND, ""));
        return new History(
                new RunStarted(
                        RunStarted.VERSION,
                        7,
                        "bgp",
                        0,
                        Map.of("10.20.0.1", "be1", "10.20.0.2", secondHost, "10.20.0.3", "be3")),
                all);
    }

    private GetClusterStatusResponse clusterStatus() {
        var status = GetClusterStatusResponse.newBuilder()
                .setConverged(true)
                .setVerdict("CONVERGED 3/3")
                .addPools(PoolStatus.newBuilder().setId(1).setName("web"));
        for (String node : NODES) {
            var report = status.addNodesBuilder()
                    .setNode(node)
                    .setReachable(true)
                    .setWitness(node.equals(witness))
                    .setVoting(VotingRole.VOTING_ROLE_VOTER)
                    .getReportBuilder();
            report.setLeader("n1")
                    .setTerm(1)
                    .getDatapathBuilder()
                    .getConnectionTableBuilder()
                    .setState(ConnectionTableState.CONNECTION_TABLE_STATE_COMPLETE);
            report.addPoolsBuilder()
                    .setPoolId(1)
                    .setGeneration(1)
                    .setState(InstallState.INSTALL_STATE_CONVERGED)
                    .setExpectedDigest("digest1")
                    .setBuiltDigest("digest1")
                    .setInstalledDigest("digest1");
        }
        if (!owner.isEmpty()) {
            status.addVipsBuilder().setAddress(VIP).setOwner(owner);
        }
        return status.build();
    }

    private ListServicesResponse serviceStatus() {
        return ListServicesResponse.newBuilder()
                .addServices(ServiceStatus.newBuilder()
                        .setListener(listener)
                        .setState(ServiceState.SERVICE_STATE_SERVING)
                        .setServing(3)
                        .setWanted(3))
                .build();
    }
}
