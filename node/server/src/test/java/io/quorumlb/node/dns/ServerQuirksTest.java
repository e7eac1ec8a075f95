package io.quorumlb.node.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.quorumlb.consensus.model.DnsSource;
import io.quorumlb.node.core.discovery.state.DnsResult;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.NSRecord;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.Type;

/** Resolves a name at servers that trim their responses, are lame, or lack EDNS or TCP. */
class ServerQuirksTest {
    private static final int SRV = 0;
    private static final int PORT = 80;

    private final List<QuirkyServer> started = new ArrayList<>();

    @AfterEach
    void stop() throws IOException {
        for (QuirkyServer server : started) {
            server.close();
        }
    }

    private QuirkyServer server(UnaryOperator<Message> overUdp, UnaryOperator<Message> overTcp) throws IOException {
        started.add(QuirkyServer.start(overUdp, Optional.of(overTcp)));
        return started.getLast();
    }

    private QuirkyServer withoutTcp(UnaryOperator<Message> overUdp) throws IOException {
        started.add(QuirkyServer.start(overUdp, Optional.empty()));
        return started.getLast();
    }

    private static DnsResult resolve(int port, QuirkyServer... servers) {
        return SourceResolver.resolve(
                DnsSource.withDefaults("web.service.consul", port)
                        .withServers(
                                Stream.of(servers).map(QuirkyServer::address).toList()),
                Duration.ofMinutes(6));
    }

    private static int count(DnsResult result) {
        return assertInstanceOf(DnsResult.Resolved.class, result, result::toString)
                .targets()
                .size();
    }

    private static Message empty(Message query, int code) {
        var response = new Message(query.getHeader().getID());
        response.getHeader().setFlag(Flags.QR);
        response.getHeader().setRcode(code);
        response.addRecord(query.getQuestion(), Section.QUESTION);
        return response;
    }

    /** Responds in Consul's format with this many instances, and never sets the TC flag. */
    private static UnaryOperator<Message> instances(int count) {
        return query -> {
            Message response = empty(query, Rcode.NOERROR);
            response.getHeader().setFlag(Flags.AA);
            Name name = query.getQuestion().getName();
            if (name.getLabelString(1).equals("node")) {
                response.addRecord(address(name, Integer.parseInt(name.getLabelString(0))), Section.ANSWER);
                return response;
            }
            for (int i = 0; i < count; i++) {
                if (query.getQuestion().getType() == Type.A) {
                    response.addRecord(address(name, i), Section.ANSWER);
                } else {
                    Name node = Name.fromConstantString(i + ".node.dc1.consul.");
                    response.addRecord(new SRVRecord(name, DClass.IN, 0, 1, 1, PORT, node), Section.ANSWER);
                    response.addRecord(address(node, i), Section.ADDITIONAL);
                }
            }
            if (query.getOPT() != null) {
                response.addRecord(new OPTRecord(query.getOPT().getPayloadSize(), 0, 0), Section.ADDITIONAL);
            }
            return response;
        };
    }

    private static ARecord address(Name name, int instance) {
        return new ARecord(name, DClass.IN, 0, InetAddress.ofLiteral("10.20.0." + (1 + instance)));
    }

    private static UnaryOperator<Message> withoutEdns(int code, UnaryOperator<Message> respond) {
        return query -> query.getOPT() == null ? respond.apply(query) : empty(query, code);
    }

    private static Message referral(Message query) {
        Message response = empty(query, Rcode.NOERROR);
        response.getHeader().setFlag(Flags.RA);
        response.addRecord(
                new NSRecord(Name.fromConstantString("consul."), DClass.IN, 60, Name.fromConstantString("ns.test.")),
                Section.AUTHORITY);
        return response;
    }

    @ParameterizedTest(name = "port {0}, {1} of 40 over UDP")
    @CsvSource({"80, 35", "80, 3", "0, 13", "0, 3"})
    void silentlyTrimmedResponseIsRepeatedOverTcp(int port, int overUdp) throws IOException {
        assertEquals(40, count(resolve(port, server(instances(overUdp), instances(40)))));
    }

    @ParameterizedTest
    @CsvSource({"80, 35", "0, 13"})
    void fullResponseWithoutTcpIsPartial(int port, int overUdp) throws IOException {
        QuirkyServer server = withoutTcp(instances(overUdp));

        var partial = assertInstanceOf(DnsResult.Partial.class, resolve(port, server));

        assertEquals(overUdp, partial.targets().size());
        assertEquals(
                "server %s filled a UDP response, and TCP failed: connection closed".formatted(server.address()),
                partial.reason());
    }

    @Test
    void errorOverTcpAndConsulsLimitWithoutEdnsArePartialToo() throws IOException {
        assertInstanceOf(
                DnsResult.Partial.class, resolve(PORT, server(instances(35), query -> empty(query, Rcode.REFUSED))));
        assertInstanceOf(DnsResult.Partial.class, resolve(PORT, withoutTcp(withoutEdns(Rcode.FORMERR, instances(3)))));
    }

    @Test
    void fullTcpResponseIsPartial() throws IOException {
        UnaryOperator<Message> padded = query -> {
            Message response = instances(40).apply(query);
            while (response.toWire().length < 64_000) {
                response.addRecord(
                        new TXTRecord(Name.root, DClass.IN, 0, List.of("x".repeat(250), "y".repeat(250))),
                        Section.ADDITIONAL);
            }
            return response;
        };
        assertInstanceOf(DnsResult.Partial.class, resolve(PORT, server(instances(35), padded)));
    }

    @Test
    void completeResponseOfALaterServerIsPreferred() throws IOException {
        assertEquals(40, count(resolve(PORT, withoutTcp(instances(35)), server(instances(35), instances(40)))));
    }

    @Test
    void smallResponseNeedsNoTcp() throws IOException {
        assertEquals(10, count(resolve(PORT, withoutTcp(instances(10)))));
    }

    @Test
    void truncatedResponseWithoutTcpFails() throws IOException {
        QuirkyServer server = withoutTcp(query -> {
            Message response = instances(2).apply(query);
            response.getHeader().setFlag(Flags.TC);
            return response;
        });
        assertInstanceOf(DnsResult.Failed.class, resolve(PORT, server));
    }

    @Test
    void responseAboveTheAnnouncedSizeIsRead() throws IOException {
        assertEquals(100, count(resolve(PORT, server(instances(100), instances(100)))));
    }

    @ParameterizedTest
    @ValueSource(ints = {Rcode.FORMERR, Rcode.NOTIMP, Rcode.SERVFAIL})
    void serverWithoutEdnsIsQueriedWithoutIt(int code) throws IOException {
        assertEquals(
                40, count(resolve(PORT, server(withoutEdns(code, instances(3)), withoutEdns(code, instances(40))))));
    }

    @ParameterizedTest
    @ValueSource(ints = {Rcode.NOERROR, Rcode.SERVFAIL, Rcode.REFUSED})
    void emptyResponseOfALameServerLeadsToTheNextServer(int code) throws IOException {
        assertEquals(2, count(resolve(PORT, withoutTcp(query -> empty(query, code)), withoutTcp(instances(2)))));
    }

    @Test
    void referralLeadsToTheNextServer() throws IOException {
        assertEquals(2, count(resolve(PORT, withoutTcp(ServerQuirksTest::referral), withoutTcp(instances(2)))));
    }

    @Test
    void referralForOneSrvTargetFailsTheName() throws IOException {
        QuirkyServer server = withoutTcp(
                query -> query.getQuestion().getName().getLabelString(0).equals("1")
                        ? referral(query)
                        : instances(2).apply(query));

        assertEquals(
                new DnsResult.Failed(
                        "SRV target 1.node.dc1.consul: server %s: neither authoritative nor recursive for the name"
                                .formatted(server.address())),
                resolve(SRV, server));
    }
}
