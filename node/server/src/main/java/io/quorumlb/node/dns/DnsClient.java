package io.quorumlb.node.dns;

import io.quorumlb.consensus.model.DnsSource;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/**
 * A blocking stub resolver without a cache or search domains. An instance serves one task on one thread: all its
 * queries share one deadline.
 */
final class DnsClient {
    private static final int ATTEMPTS_PER_SERVER = 2;
    private static final int ALIASES_MAX = 8;

    /** A server that fails moves to the end, so it delays only one query. */
    private final List<MemberKey> servers;

    private final Duration attemptTimeout;
    private final long deadlineNanos;
    private final Need need;

    /** The servers at which TCP has failed, so that a filtered port delays only one query. */
    private final SortedSet<MemberKey> udpOnly = new TreeSet<>();

    private Optional<String> incompleteReason = Optional.empty();

    /** The part of a name's records that the caller depends on. */
    enum Need {
        ANY_RECORD,
        ALL_RECORDS
    }

    /** A usable response, and the reason why it may lack records. */
    private record Response(Message message, Optional<String> incompleteReason) {}

    /**
     * The records of a name, after its aliases.
     *
     * @param exists false after NXDOMAIN
     * @param ttlSeconds the shortest TTL of the records and aliases
     */
    record Answer(boolean exists, List<Record> records, long ttlSeconds) {
        /** Throws unless there are records. */
        Answer require(int type) throws IOException {
            if (records.isEmpty()) {
                throw new IOException(
                        exists
                                ? "the name has no %s records".formatted(Type.string(type))
                                : "the name does not exist (NXDOMAIN)");
            }
            return this;
        }
    }

    /**
     * Creates a client.
     *
     * @param servers tried in order; not empty
     * @param timeout the time from now within which all queries must finish
     */
    DnsClient(List<MemberKey> servers, Duration timeout, Need need) {
        this.servers = new ArrayList<>(servers);
        this.need = need;
        this.attemptTimeout = timeout.dividedBy((long) ATTEMPTS_PER_SERVER * DnsSource.SERVERS_MAX);
        this.deadlineNanos = System.nanoTime() + timeout.toNanos();
    }

    /**
     * Returns the name servers in a resolv.conf file.
     *
     * @throws IOException if it cannot be read or has no usable server
     */
    static List<MemberKey> systemServers(Path resolvConf) throws IOException {
        if (!Files.isReadable(resolvConf)) {
            throw new IOException("cannot read " + resolvConf);
        }
        List<MemberKey> servers = Files.readAllLines(resolvConf, StandardCharsets.ISO_8859_1).stream()
                .map(line -> line.split("[\\s#;]+", -1))
                .filter(words -> words.length > 1 && words[0].equals("nameserver"))
                .flatMap(words -> parseServer(words[1]).stream())
                .limit(DnsSource.SERVERS_MAX)
                .toList();
        if (servers.isEmpty()) {
            throw new IOException(resolvConf + " has no usable nameserver line");
        }
        return servers;
    }

    private static Optional<MemberKey> parseServer(String text) {
        try {
            return Optional.of(new MemberKey(IpAddress.parse(text), DnsSource.SERVER_PORT));
        } catch (IllegalArgumentException _) {
            // For example a link-local address with an interface name.
            return Optional.empty();
        }
    }

    /**
     * Returns the addresses of a fully qualified name.
     *
     * @throws IOException if the query fails or the name has no such records
     */
    List<IpAddress> addresses(String name, IpFamily family) throws IOException {
        int type = addressType(family);
        return addresses(
                lookup(Name.fromString(name, Name.root), type).require(type).records());
    }

    static int addressType(IpFamily family) {
        return family == IpFamily.IPV4 ? Type.A : Type.AAAA;
    }

    static List<IpAddress> addresses(List<Record> records) {
        return records.stream()
                .flatMap(record -> IpAddress.tryOfBytes(record.rdataToWireCanonical()).stream())
                .toList();
    }

    /** Returns the reason why one of the answers so far may lack records. */
    Optional<String> incompleteReason() {
        return incompleteReason;
    }

    /** Follows aliases, with another query if the server has not. Records of unrelated names are ignored. */
    Answer lookup(Name name, int type) throws IOException {
        Name owner = name;
        long ttl = Integer.MAX_VALUE;
        Message response = query(owner, type);
        for (int followed = 0; followed <= ALIASES_MAX; followed++) {
            List<Record> section = response.getSection(Section.ANSWER);
            if (!(select(section, owner, Type.CNAME).stream().findFirst().orElse(null) instanceof CNAMERecord alias)) {
                List<Record> records = select(section, owner, type);
                return new Answer(
                        response.getRcode() != Rcode.NXDOMAIN,
                        records,
                        records.stream().mapToLong(Record::getTTL).reduce(ttl, Math::min));
            }
            ttl = Math.min(ttl, alias.getTTL());
            owner = alias.getTarget();
            if (section.stream().noneMatch(record -> record.getName().equals(alias.getTarget()))) {
                response = query(owner, type);
            }
        }
        throw new IOException("more than %d CNAME records in a row".formatted(ALIASES_MAX));
    }

    private static List<Record> select(List<Record> records, Name owner, int type) {
        return records.stream()
                .filter(record -> record.getType() == type
                        && record.getDClass() == DClass.IN
                        && record.getName().equals(owner))
                .toList();
    }

    private Message query(Name name, int type) throws IOException {
        SortedMap<MemberKey, String> errors = new TreeMap<>();
        Optional<Response> partial = Optional.empty();
        for (int attempt = 0; attempt < ATTEMPTS_PER_SERVER * servers.size(); attempt++) {
            MemberKey server = servers.getFirst();
            try {
                Response response = query(server, name, type);
                if (response.incompleteReason().isEmpty()) {
                    return response.message();
                }
                partial = partial.or(() -> Optional.of(response));
            } catch (IOException e) {
                errors.put(server, DnsExchange.describe(e));
            }
            servers.add(servers.removeFirst());
        }
        if (partial.isPresent()) {
            incompleteReason = incompleteReason.or(partial.get()::incompleteReason);
            return partial.get().message();
        }
        throw new IOException(errors.entrySet().stream()
                .map(error -> "server %s: %s".formatted(error.getKey(), error.getValue()))
                .collect(Collectors.joining(", ")));
    }

    private Response query(MemberKey server, Name name, int type) throws IOException {
        Message overUdp = exchange(server).overUdp(name, type);
        if (overUdp.getHeader().getFlag(Flags.TC)) {
            try {
                return overTcp(server, name, type);
            } catch (IOException e) {
                throw new IOException(
                        "the response is too large for UDP, and TCP failed: " + DnsExchange.describe(e), e);
            }
        }
        requireUsable(overUdp);
        boolean atLimit = DnsResponses.isAtUdpLimit(overUdp);
        if (need == Need.ANY_RECORD || !DnsResponses.deservesTcp(overUdp) || (!atLimit && udpOnly.contains(server))) {
            return new Response(overUdp, Optional.empty());
        }
        try {
            return overTcp(server, name, type);
        } catch (IOException e) {
            udpOnly.add(server);
            return new Response(
                    overUdp,
                    Optional.of("server %s filled a UDP response, and TCP failed: %s"
                                    .formatted(server, DnsExchange.describe(e)))
                            .filter(_ -> atLimit));
        }
    }

    private Response overTcp(MemberKey server, Name name, int type) throws IOException {
        Message response = requireUsable(exchange(server).overTcp(name, type));
        return new Response(
                response,
                DnsResponses.isAtTcpLimit(response)
                        ? Optional.of("server %s filled a TCP response".formatted(server))
                        : Optional.empty());
    }

    private static Message requireUsable(Message response) throws IOException {
        Optional<String> failure = DnsResponses.failure(response);
        if (failure.isPresent()) {
            throw new IOException(failure.get());
        }
        return response;
    }

    private DnsExchange exchange(MemberKey server) throws IOException {
        return new DnsExchange(
                server, Duration.ofNanos(Math.min(attemptTimeout.toNanos(), deadlineNanos - System.nanoTime())));
    }
}
