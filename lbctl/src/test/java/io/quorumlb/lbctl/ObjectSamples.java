package io.quorumlb.lbctl;

import com.google.protobuf.ByteString;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.EmptyPolicy;
import io.quorumlb.proto.v1.Gateway;
import io.quorumlb.proto.v1.HashAlgorithm;
import io.quorumlb.proto.v1.Health;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.ListHealthMonitorsResponse;
import io.quorumlb.proto.v1.ListListenersResponse;
import io.quorumlb.proto.v1.ListLoadBalancersResponse;
import io.quorumlb.proto.v1.ListMembersResponse;
import io.quorumlb.proto.v1.ListNeighboursResponse;
import io.quorumlb.proto.v1.ListPoolsResponse;
import io.quorumlb.proto.v1.ListSegmentsResponse;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.LoadBalancer;
import io.quorumlb.proto.v1.LoadBalancerState;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MemberObservation;
import io.quorumlb.proto.v1.MemberStatus;
import io.quorumlb.proto.v1.MonitorType;
import io.quorumlb.proto.v1.Neighbour;
import io.quorumlb.proto.v1.NeighbourSource;
import io.quorumlb.proto.v1.NeighbourState;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.PoolMonitor;
import io.quorumlb.proto.v1.Protocol;
import io.quorumlb.proto.v1.Segment;
import io.quorumlb.proto.v1.Suspicion;

/** Sample list responses for the lab's objects. */
final class ObjectSamples {
    private ObjectSamples() {}

    static ListMembersResponse members() {
        return ListMembersResponse.newBuilder()
                .setRevision(13)
                .addMembers(MemberStatus.newBuilder()
                        .setMember(member("be1", "10.20.0.2:8080").setAdmin(AdminState.ADMIN_STATE_ENABLED))
                        .setEffectiveWeight(1)
                        .setSlots(1024)
                        .addObservations(observation("n1", Health.HEALTH_UP, 301, "200 OK"))
                        .addObservations(observation("n2", Health.HEALTH_DOWN, 130_000, "timed out after 500 ms"))
                        .addObservations(observation("n3", Health.HEALTH_UP, 100, "503 in 1 ms").toBuilder()
                                .setSuspicion(Suspicion.SUSPICION_SUSPECT)))
                .addMembers(MemberStatus.newBuilder()
                        .setMember(member("be2", "10.20.0.3:8080").setAdmin(AdminState.ADMIN_STATE_DRAINED))
                        .addObservations(observation("n1", Health.HEALTH_UNSPECIFIED, 0, "not enough probes yet")))
                .build();
    }

    static ListLoadBalancersResponse loadBalancers() {
        return ListLoadBalancersResponse.newBuilder()
                .setRevision(13)
                .addLoadBalancers(LoadBalancer.newBuilder()
                        .setId(1)
                        .setName("shop")
                        .setVip("10.99.0.10")
                        .setVip6("fd00:99::10")
                        .setState(LoadBalancerState.LOAD_BALANCER_STATE_ENABLED)
                        .setDescription("all that sells")
                        .putLabels("site", "a")
                        .putLabels("tier", "web")
                        .setRevision(7))
                .addLoadBalancers(LoadBalancer.newBuilder()
                        .setId(12)
                        .setName("old")
                        .setVip("10.99.0.11")
                        .setState(LoadBalancerState.LOAD_BALANCER_STATE_DISABLED)
                        .setRevision(12))
                .build();
    }

    private static Member.Builder member(String name, String address) {
        return Member.newBuilder()
                .setId(1)
                .setPool("web")
                .setName(name)
                .setAddress(address)
                .setSegment("p2")
                .setWeight(1);
    }

    private static MemberObservation observation(String observer, Health health, int ageMillis, String detail) {
        return MemberObservation.newBuilder()
                .setObserver(observer)
                .setHealth(health)
                .setAgeMillis(ageMillis)
                .setDetail(detail)
                .build();
    }

    static ListPoolsResponse pools() {
        return ListPoolsResponse.newBuilder()
                .setRevision(13)
                .addPools(Pool.newBuilder()
                        .setId(1)
                        .setName("web")
                        .setAlgorithm(HashAlgorithm.HASH_ALGORITHM_V1)
                        .setSlots(1024)
                        .setMonitor(HealthMonitor.newBuilder()
                                .setType(MonitorType.MONITOR_TYPE_HTTP)
                                .setPath("/health")
                                .setIntervalMillis(1000)
                                .setTimeoutMillis(500)
                                .setFastIntervalMillis(200)
                                .setRise(2)
                                .setFall(3)))
                .addPools(Pool.newBuilder()
                        .setId(20)
                        .setName("database")
                        .setAlgorithm(HashAlgorithm.HASH_ALGORITHM_V1)
                        .setSlots(256)
                        .setMonitor(HealthMonitor.newBuilder()
                                .setType(MonitorType.MONITOR_TYPE_TCP)
                                .setIntervalMillis(60_000)
                                .setTimeoutMillis(5_000)
                                .setFastIntervalMillis(1_500)
                                .setPort(9000)
                                .setRise(1)
                                .setFall(10)))
                .addPools(Pool.newBuilder()
                        .setId(21)
                        .setName("dns")
                        .setAlgorithm(HashAlgorithm.HASH_ALGORITHM_V2)
                        .setSlots(256)
                        .setMonitor(HealthMonitor.newBuilder()
                                .setType(MonitorType.MONITOR_TYPE_UDP)
                                .setPayload(ByteString.copyFromUtf8("ping"))
                                .setExpect(ByteString.copyFrom(new byte[] {0, 1}))
                                .setIntervalMillis(1000)
                                .setTimeoutMillis(500)
                                .setFastIntervalMillis(200)
                                .setRise(2)
                                .setFall(3)))
                .build();
    }

    static ListHealthMonitorsResponse monitors() {
        var monitors = ListHealthMonitorsResponse.newBuilder().setRevision(13);
        pools().getPoolsList()
                .forEach(pool -> monitors.addMonitors(PoolMonitor.newBuilder()
                        .setPool(pool.getName())
                        .setPoolId(pool.getId())
                        .setMonitor(pool.getMonitor())
                        .setRevision(pool.getId() + 5)));
        monitors.getMonitorsBuilder(0).putLabels("site", "a");
        return monitors.build();
    }

    static ListSegmentsResponse segments() {
        return ListSegmentsResponse.newBuilder()
                .setRevision(13)
                .addSegments(Segment.newBuilder()
                        .setId(1)
                        .setName("p2")
                        .setPrefix("10.20.0.0/24")
                        .addGateways(Gateway.newBuilder().setNode("n1").setAddress("10.20.0.251"))
                        .addGateways(Gateway.newBuilder().setNode("n2").setAddress("10.20.0.252")))
                .addSegments(Segment.newBuilder()
                        .setId(2)
                        .setName("p3")
                        .setPrefix("10.30.0.0/24")
                        .setPrefix6("fd00:30::/64"))
                .build();
    }

    static ListListenersResponse listeners() {
        return ListListenersResponse.newBuilder()
                .setRevision(13)
                .addListeners(Listener.newBuilder()
                        .setId(1)
                        .setName("web-http")
                        .setVip("10.99.0.10")
                        .setProtocol(Protocol.PROTOCOL_TCP)
                        .setPort(80)
                        .setPool("web"))
                .addListeners(Listener.newBuilder()
                        .setId(2)
                        .setName("web-dns")
                        .setVip("fd00:99::10")
                        .setProtocol(Protocol.PROTOCOL_UDP)
                        .setPort(53)
                        .setMemberPort(5353)
                        .setPool("web6")
                        .setWhenEmpty(EmptyPolicy.EMPTY_POLICY_FAIL_OPEN))
                .addListeners(Listener.newBuilder()
                        .setId(3)
                        .setName("high")
                        .setVip("fd00:99::10")
                        .setProtocol(Protocol.PROTOCOL_TCP)
                        .setPort(8000)
                        .setPortLast(8100)
                        .setPool("web6")
                        .setWhenEmpty(EmptyPolicy.EMPTY_POLICY_FALLBACK_POOL)
                        .setFallbackPool("sorry"))
                .addListeners(Listener.newBuilder()
                        .setId(4)
                        .setName("all")
                        .setVip("10.99.0.11")
                        .setProtocol(Protocol.PROTOCOL_ANY)
                        .setPool("web")
                        .setWhenEmpty(EmptyPolicy.EMPTY_POLICY_WITHDRAW))
                .build();
    }

    static ListNeighboursResponse neighbours() {
        return ListNeighboursResponse.newBuilder()
                .setAnsweredBy("n1")
                .addNeighbours(Neighbour.newBuilder()
                        .setInterface("p2")
                        .setAddress("10.20.0.2")
                        .setMac("02:00:00:00:00:02")
                        .setSource(NeighbourSource.NEIGHBOUR_SOURCE_NETWORK)
                        .setState(NeighbourState.NEIGHBOUR_STATE_REACHABLE)
                        .setSinceMillis(3_725_000)
                        .setConfirmedMillis(400)
                        .addMembers("web/be1")
                        .addMembers("web2/be1"))
                .addNeighbours(Neighbour.newBuilder()
                        .setInterface("p2")
                        .setAddress("10.20.0.3")
                        .setMac("02:00:00:00:00:03")
                        .setSource(NeighbourSource.NEIGHBOUR_SOURCE_STATIC)
                        .setState(NeighbourState.NEIGHBOUR_STATE_DIFFERS)
                        .setOtherMac("02:00:00:00:00:33")
                        .setSinceMillis(60_000)
                        .setConfirmedMillis(900)
                        .addMembers("web/be3"))
                .addNeighbours(Neighbour.newBuilder()
                        .setInterface("uplink")
                        .setAddress("10.10.0.1")
                        .setState(NeighbourState.NEIGHBOUR_STATE_WAITING)
                        .setSinceMillis(2_000))
                .build();
    }
}
