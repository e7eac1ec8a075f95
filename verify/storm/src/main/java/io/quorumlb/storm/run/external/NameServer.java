package io.quorumlb.storm.run.external;

import io.quorumlb.proto.v1.CreatePoolRequest;
import io.quorumlb.proto.v1.CreatePoolResponse;
import io.quorumlb.proto.v1.DiscoveryState;
import io.quorumlb.proto.v1.DnsSource;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.ListMembersRequest;
import io.quorumlb.proto.v1.ListMembersResponse;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MemberStatus;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.PoolGuards;
import io.quorumlb.storm.history.DnsChanged;
import io.quorumlb.storm.run.api.ApiClient;
import io.quorumlb.storm.run.plan.Dice;
import io.quorumlb.storm.run.plan.Layout;
import io.quorumlb.storm.run.plan.Plan;
import io.quorumlb.storm.run.plan.Service;
import io.quorumlb.storm.run.record.Poll;
import io.quorumlb.storm.run.record.Recorder;
import io.quorumlb.storm.run.record.Signal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;

/** Serves the members of one pool by DNS. During the faults it changes the records, or fails. */
public final class NameServer {
    private static final String POOL = Service.PREFIX + "dns";
    private static final int MEMBER_PORT = 8101;
    private static final int QUERY_BYTES_MAX = 512;

    private record Answer(int rcode, List<String> addresses) {
        List<String> members() {
            return addresses.stream()
                    .map(address -> address + ":" + MEMBER_PORT)
                    .sorted()
                    .toList();
        }
    }

    private final Recorder recorder;
    private final Dice dice;
    private final List<String> hosts;
    private volatile Answer answer = new Answer(Rcode.SERVFAIL, List.of());

    public NameServer(Recorder recorder, Plan plan) {
        this.recorder = recorder;
        this.dice = new Dice(plan.seed(), "name server");
        // In the flat layout, the last member is in no segment.
        this.hosts =
                Layout.MEMBERS.stream().limit(3).map(plan.layout()::address).toList();
    }

    /** Creates the pool and serves until the signal. The pool then gets a minute to follow the last records. */
    public void run(InetAddress host, ApiClient api, BooleanSupplier calm, Signal stop) {
        try (var socket = new DatagramSocket(0, host)) {
            Thread.ofVirtual().start(() -> serve(socket));
            publish(drawRecords());
            var _ = api.require(
                    createPool(host.getHostAddress() + ":" + socket.getLocalPort()), CreatePoolResponse.class);
            while (!stop.await(dice.millis(3_000, 10_000))) {
                if (!calm.getAsBoolean()) {
                    publish(dice.percent(70) ? drawRecords() : drawFailure());
                }
            }
            publish(new Answer(Rcode.NOERROR, hosts));
            // The checker reports a pool that has not followed.
            var _ = Poll.until(Duration.ofMinutes(1), () -> difference(api));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start the name server on " + host, e);
        }
    }

    private Answer drawRecords() {
        return new Answer(Rcode.NOERROR, dice.shuffle(hosts).subList(0, dice.between(1, hosts.size())));
    }

    private Answer drawFailure() {
        return new Answer(dice.pick(List.of(Rcode.NOERROR, Rcode.NXDOMAIN, Rcode.SERVFAIL)), List.of());
    }

    private void publish(Answer next) {
        recorder.write(new DnsChanged(recorder.now(), next.members()));
        answer = next;
    }

    private static CreatePoolRequest createPool(String server) {
        return CreatePoolRequest.newBuilder()
                .setPool(Pool.newBuilder()
                        .setName(POOL)
                        .setSlots(Service.SLOTS)
                        .setForwarding(Forwarding.FORWARDING_SOURCE_NAT)
                        .setGuards(PoolGuards.newBuilder().setFlapLimit(0).setMovedMaxPercent(100))
                        .setDns(DnsSource.newBuilder()
                                .setName("members.storm.test")
                                .setPort(MEMBER_PORT)
                                .addServers(server)
                                .setTtlMinMillis(1_000)
                                .setHoldMillis(2_000)
                                .setDrainMillis(5_000)))
                .build();
    }

    private Optional<String> difference(ApiClient api) {
        List<String> active = api
                .require(ListMembersRequest.newBuilder().setPool(POOL).build(), ListMembersResponse.class)
                .getMembersList()
                .stream()
                .map(MemberStatus::getMember)
                .filter(member -> member.getDiscovery().getState() == DiscoveryState.DISCOVERY_STATE_ACTIVE)
                .map(Member::getAddress)
                .sorted()
                .toList();
        return active.equals(answer.members()) ? Optional.empty() : Optional.of("the members are " + active);
    }

    private void serve(DatagramSocket socket) {
        while (!socket.isClosed()) {
            try {
                var packet = new DatagramPacket(new byte[QUERY_BYTES_MAX], QUERY_BYTES_MAX);
                socket.receive(packet);
                packet.setData(respond(new Message(packet.getData()), answer).toWire());
                socket.send(packet);
            } catch (IOException _) {
                // The socket was closed, or the node is unreachable and will repeat its query.
            }
        }
    }

    private static Message respond(Message query, Answer answer) {
        var response = new Message(query.getHeader().getID());
        response.getHeader().setFlag(Flags.QR);
        response.getHeader().setFlag(Flags.AA);
        response.getHeader().setRcode(answer.rcode());
        response.addRecord(query.getQuestion(), Section.QUESTION);
        for (String address : answer.addresses()) {
            response.addRecord(
                    new ARecord(query.getQuestion().getName(), DClass.IN, 1, InetAddress.ofLiteral(address)),
                    Section.ANSWER);
        }
        return response;
    }
}
