package io.quorumlb.node.access;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.wire.WireEnums;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.proto.v1.AuditRecord;
import io.quorumlb.proto.v1.OfferJoinRequest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Encrypted credentials for hosts that are about to join. An offer is served once. It expires after {@link #LIFETIME},
 * when its node joins, is removed or is replaced, or when its host fetches a newer offer. Offers for different hosts may
 * share a name, and thus a token. Thread-safe.
 */
public final class JoinOffers {
    /** The lifetime of an offer. */
    public static final Duration LIFETIME = Duration.ofMinutes(15);

    private static final int COUNT_MAX = 16;
    private static final int BYTES_MAX = 64 << 10;
    private static final int NAME_LENGTH = 32;

    private final LongSupplier nanoTime;
    private final SequencedMap<Key, Offer> offers = new LinkedHashMap<>();
    private Supplier<Map<NodeId, ClusterNode>> nodes = Map::of;
    private int port;
    private Consumer<AuditRecord> audit = _ -> {};

    /**
     * The offer is valid while all of {@code awaited} are committed unchanged. {@code encrypted} is empty once the offer
     * has been served or superseded, or has expired.
     */
    private record Offer(long since, List<ClusterNode> awaited, ByteString encrypted, boolean isSuperseded) {
        Offer spent() {
            return new Offer(since, awaited, ByteString.EMPTY, isSuperseded);
        }

        Offer superseded() {
            return new Offer(since, awaited, ByteString.EMPTY, true);
        }
    }

    /** {@code host} is the address of the host that may fetch the offer; empty for any host. */
    private record Key(String name, String host) {}

    /** Creates an empty store with a monotonic clock in nanoseconds. */
    public JoinOffers(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /**
     * Sets the HTTP port that serves the offers, the source of the committed nodes and the receiver of audit records.
     */
    public synchronized void servedAt(int port, Supplier<Map<NodeId, ClusterNode>> nodes, Consumer<AuditRecord> audit) {
        this.nodes = nodes;
        this.port = port;
        this.audit = audit;
    }

    /** Returns the HTTP port that serves the offers. */
    public synchronized int port() {
        return port;
    }

    /**
     * Stores an offer for the current API caller; the oldest is dropped if there are too many.
     *
     * @throws IllegalArgumentException naming the invalid field
     */
    public synchronized void put(OfferJoinRequest request) {
        String name = request.getName();
        ByteString encrypted = request.getLocked();
        if (name.length() != NAME_LENGTH || !name.chars().allMatch(HexFormat::isHexDigit)) {
            throw new IllegalArgumentException("name '%s' is not %d hexadecimal digits".formatted(name, NAME_LENGTH));
        }
        if (encrypted.isEmpty() || encrypted.size() > BYTES_MAX) {
            throw new IllegalArgumentException(
                    "locked has %d bytes, expected 1..%d".formatted(encrypted.size(), BYTES_MAX));
        }
        String host = request.getAddress().isEmpty()
                ? ""
                : Ipv4Address.parse(request.getAddress()).toString();
        var offer = new Offer(nanoTime.getAsLong(), awaited(request.getNode()), encrypted, false);
        expire();
        // A retried call must not revive an offer that was served.
        offers.putIfAbsent(new Key(name, host), offer);
        while (offers.size() > COUNT_MAX) {
            offers.pollFirstEntry();
        }
        AuditRecord.Builder record = record("OfferJoin", offer, Status.Code.OK);
        CallContext.author()
                .ifPresent(author -> record.setCaller(author.caller().name())
                        .setRole(WireEnums.ROLE.toWire(author.caller().role()))
                        .setAddress(author.caller().address()));
        audit.accept(record.build());
    }

    private List<ClusterNode> awaited(String id) {
        List<ClusterNode> awaited = nodes.get().values().stream()
                .filter(node -> node.disk().isEmpty())
                .filter(node -> id.isEmpty() || node.id().equals(new NodeId(id)))
                .toList();
        if (awaited.isEmpty() && !id.isEmpty()) {
            throw new IllegalArgumentException(
                    "node '%s' is not waiting to join: run 'lbctl node add' or 'lbctl node replace' first"
                            .formatted(id));
        }
        return awaited;
    }

    /**
     * Returns an offer and invalidates it. A request from the wrong host leaves the offer valid.
     *
     * @param client the client's address, for the audit
     * @param hosts the addresses that the client reports to have, separated by commas. They catch an operator's
     *     mistake; only the token protects the offer
     * @throws NoSuchElementException with the reason why there is no valid offer
     */
    public synchronized byte[] take(String name, String client, String hosts) {
        expire();
        List<Key> named =
                offers.keySet().stream().filter(key -> key.name().equals(name)).toList();
        if (named.isEmpty()) {
            throw new NoSuchElementException(
                    "the join token is unknown: it is mistyped or for another node, or this node has restarted since");
        }
        Optional<Key> key = named.stream()
                .filter(it -> it.host().isEmpty() || List.of(hosts.split(",")).contains(it.host()))
                .findFirst();
        Offer offer = Objects.requireNonNull(offers.get(key.orElse(named.getFirst())));
        String error = key.isPresent()
                ? invalidReason(offer)
                : "the join token is for another host: run the command on "
                        + named.stream().map(Key::host).collect(Collectors.joining(" or "));
        key.ifPresent(it -> offers.put(it, offer.spent()));
        audit.accept(record("FetchJoinOffer", offer, error.isEmpty() ? Status.Code.OK : Status.Code.NOT_FOUND)
                .setAddress(client)
                .setMessage(error)
                .build());
        if (!error.isEmpty()) {
            throw new NoSuchElementException(error);
        }
        key.ifPresent(this::supersedeEarlierOffers);
        return offer.encrypted().toByteArray();
    }

    /** An offer for a bootstrap host names no node, so the committed nodes do not show that the host has joined. */
    private void supersedeEarlierOffers(Key served) {
        offers.entrySet().stream()
                .takeWhile(entry -> !entry.getKey().equals(served))
                .filter(entry ->
                        !served.host().isEmpty() && entry.getKey().host().equals(served.host()))
                .forEach(entry -> entry.setValue(entry.getValue().superseded()));
    }

    private String invalidReason(Offer offer) {
        if (offer.isSuperseded()) {
            return "the join token has expired: this host has used a newer one";
        }
        if (offer.encrypted().isEmpty()) {
            return isExpired(offer) ? "the join token has expired" : "the join token was already used";
        }
        return nodes.get().values().containsAll(offer.awaited())
                ? ""
                : "the node has joined, or was removed or replaced";
    }

    private AuditRecord.Builder record(String method, Offer offer, Status.Code status) {
        return AuditRecord.newBuilder()
                .setMethod(method)
                .setObject(
                        offer.awaited().stream().map(node -> node.id().value()).collect(Collectors.joining(",")))
                .setStatus(status.name());
    }

    private void expire() {
        offers.replaceAll((_, offer) -> isExpired(offer) ? offer.spent() : offer);
    }

    private boolean isExpired(Offer offer) {
        return nanoTime.getAsLong() - offer.since() > LIFETIME.toNanos();
    }
}
