package io.quorumlb.node.dns;

import io.quorumlb.consensus.discovery.DnsTarget;
import io.quorumlb.consensus.model.DnsSource;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.core.discovery.state.DnsResult;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.xbill.DNS.Name;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Type;

/** Resolves a pool's DNS name to addresses and ports. If one of its queries fails, the whole result is a failure. */
public final class SourceResolver {
    private static final Path RESOLV_CONF = Path.of("/etc/resolv.conf");

    /** Gives each attempt 3 s. */
    private static final Duration TIMEOUT = Duration.ofSeconds(18);

    private final DnsClient client;
    private final int addressType;
    private final SortedMap<MemberKey, DnsTarget> targets = new TreeMap<>();
    private final SortedSet<String> skipped = new TreeSet<>();
    private long ttlSeconds = Integer.MAX_VALUE;

    private SourceResolver(DnsClient client, IpFamily family) {
        this.client = client;
        this.addressType = DnsClient.addressType(family);
    }

    /** Queries the source's servers, or else the host's. Blocks for at most 18 s. */
    public static DnsResult resolve(DnsSource source) {
        return resolve(source, TIMEOUT);
    }

    static DnsResult resolve(DnsSource source, Duration timeout) {
        try {
            List<MemberKey> servers =
                    source.servers().isEmpty() ? DnsClient.systemServers(RESOLV_CONF) : source.servers();
            return new SourceResolver(new DnsClient(servers, timeout, DnsClient.Need.ALL_RECORDS), source.family())
                    .run(source);
        } catch (IOException e) {
            return new DnsResult.Failed(String.valueOf(e.getMessage()));
        }
    }

    private DnsResult run(DnsSource source) throws IOException {
        Name name = Name.fromString(source.name(), Name.root);
        if (source.usesSrv()) {
            addServices(name);
        } else {
            add(lookup(name, addressType).require(addressType), source.port(), DnsTarget.PLAIN);
        }
        String warning = skipped.isEmpty()
                ? ""
                : "no port or no %s records for SRV target %s%s"
                        .formatted(
                                Type.string(addressType),
                                skipped.first(),
                                skipped.size() > 1 ? " and %d more".formatted(skipped.size() - 1) : "");
        if (targets.isEmpty()) {
            return new DnsResult.Failed(warning.isEmpty() ? "the name has no usable records" : warning);
        }
        return client.incompleteReason()
                .<DnsResult>map(incompleteReason -> new DnsResult.Partial(targets, incompleteReason))
                .orElseGet(() -> new DnsResult.Resolved(targets, Duration.ofSeconds(ttlSeconds), warning));
    }

    /** Queries every target, because a server may omit records from the additional section without notice. */
    private void addServices(Name name) throws IOException {
        DnsClient.Answer answer = lookup(name, Type.SRV);
        if (answer.exists() && answer.records().isEmpty()) {
            throw new IOException(
                    "the name has no SRV records (for %s records, give a port)".formatted(Type.string(addressType)));
        }
        requireWithinLimit(answer.require(Type.SRV).records().size());
        // Sorted, so that the same failure gives the same message when the server rotates the records.
        SortedMap<Name, List<SRVRecord>> byHost = new TreeMap<>();
        for (var record : answer.records()) {
            // The root as a target means that the service is not available (RFC 2782).
            if (record instanceof SRVRecord service && !service.getTarget().equals(Name.root)) {
                byHost.computeIfAbsent(service.getTarget(), _ -> new ArrayList<>())
                        .add(service);
            }
        }
        for (var host : byHost.entrySet()) {
            DnsClient.Answer addresses = lookupTarget(host.getKey());
            for (SRVRecord service : host.getValue()) {
                if (addresses.records().isEmpty() || service.getPort() == 0) {
                    skipped.add(host.getKey().toString(true));
                } else {
                    add(addresses, service.getPort(), new DnsTarget(service.getPriority(), service.getWeight()));
                }
            }
        }
    }

    private DnsClient.Answer lookupTarget(Name host) throws IOException {
        try {
            return lookup(host, addressType);
        } catch (IOException e) {
            throw new IOException("SRV target %s: %s".formatted(host.toString(true), e.getMessage()), e);
        }
    }

    private DnsClient.Answer lookup(Name name, int type) throws IOException {
        DnsClient.Answer answer = client.lookup(name, type);
        ttlSeconds = Math.min(ttlSeconds, answer.ttlSeconds());
        return answer;
    }

    private void add(DnsClient.Answer answer, int port, DnsTarget target) throws IOException {
        DnsClient.addresses(answer.records())
                .forEach(address -> targets.merge(new MemberKey(address, port), target, DnsTarget::merge));
        requireWithinLimit(targets.size());
    }

    private static void requireWithinLimit(int count) throws IOException {
        if (count > DnsSource.ADDRESSES_MAX) {
            throw new IOException(
                    "the name has more than %d addresses, which is the limit".formatted(DnsSource.ADDRESSES_MAX));
        }
    }
}
