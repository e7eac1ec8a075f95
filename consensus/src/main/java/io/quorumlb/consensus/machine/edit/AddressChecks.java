package io.quorumlb.consensus.machine.edit;

import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.command.Outcome.Cause;
import io.quorumlb.consensus.machine.command.Outcome.Rejected;
import io.quorumlb.consensus.machine.command.Rejections;
import io.quorumlb.consensus.machine.edit.ConfigValidator.ValidationError;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.feature.Feature;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * Validates the addresses for which the nodes answer: VIPs, gateways and source addresses. Each has one purpose and
 * belongs to no host. A VIP also keeps its kind of announcement, BGP or ARP/ND, for as long as it exists.
 */
public final class AddressChecks {
    private final ClusterState before;
    private final Model next;
    /** The first member with each address; filled when the first new VIP is checked. */
    private final SortedMap<IpAddress, Member> members = new TreeMap<>();

    private AddressChecks(ConfigTransaction transaction, Model next) {
        this.before = transaction.before();
        this.next = next;
    }

    static Optional<ValidationError> validate(ConfigTransaction transaction, Model next) {
        var checks = new AddressChecks(transaction, next);
        ConfigTransaction.Touched touched = transaction.touched();
        return transaction
                .firstError(
                        touched.listeners,
                        next.listeners(),
                        listener -> checks.checkNewVip("listener.vip", listener.vip()))
                .or(() -> transaction.firstError(
                        touched.loadBalancers,
                        next.loadBalancers(),
                        loadBalancer -> loadBalancer.vips().stream()
                                .flatMap(vip -> checks.checkNewVip("load_balancer.vip", vip).stream())
                                .findFirst()))
                .or(() -> transaction.firstError(touched.members, next.members(), checks::checkMember))
                .or(checks::checkSegments);
    }

    private Optional<Rejected> checkNewVip(String field, IpAddress vip) {
        if (before.model().hasVip(vip)) {
            return Optional.empty();
        }
        return next.segmentOf(vip)
                .flatMap(segment -> checkOwnedVip(vip, segment))
                .or(() -> memberAt(vip).map(member -> inUse(vip, describe(next, member))))
                .map(message -> Rejections.invalid(field, message));
    }

    private Optional<String> checkOwnedVip(IpAddress vip, Segment segment) {
        Segment.Network network = segment.network(vip.family()).orElseThrow();
        if (segment.routed()) {
            return Optional.of(
                    "VIP %s is inside routed segment '%s' (%s), which has no link on which a node could own it: use a VIP outside that prefix, which BGP announces"
                            .formatted(vip, segment.name(), network.prefix()));
        }
        if (!before.supports(Feature.VIP_OWNERSHIP)) {
            return Optional.of(
                    "VIP %s is inside segment '%s' (%s), which needs feature level %d, but the cluster is at %d: upgrade all nodes first, or use a VIP outside every segment"
                            .formatted(
                                    vip,
                                    segment.name(),
                                    segment.prefixes(),
                                    Feature.VIP_OWNERSHIP.level(),
                                    before.featureLevel()));
        }
        if (network.prefix().reserves(vip)) {
            return Optional.of("VIP %s is the network or broadcast address of segment '%s' (%s): choose a host address"
                    .formatted(vip, segment.name(), network.prefix()));
        }
        if (network.gateways().isEmpty()) {
            return Optional.of(
                    "no node could answer for VIP %s, because segment '%s' would have no %s gateway: give each node a gateway in %s"
                            .formatted(vip, segment.name(), vip.family().label(), network.prefix()));
        }
        return segment.nodeWith(vip)
                .map(node -> describeSource(segment, node))
                .or(() -> network.router()
                        .filter(vip::equals)
                        .map(_ -> "the router of segment '%s'".formatted(segment.name())))
                .or(() -> nodeAt(before, vip).map("the address of node %s"::formatted))
                .map(user -> inUse(vip, user));
    }

    private static String inUse(IpAddress vip, String user) {
        return "VIP %s is also %s: a VIP needs an address of its own".formatted(vip, user);
    }

    private Optional<Member> memberAt(IpAddress address) {
        if (members.isEmpty()) {
            next.members().values().stream()
                    .filter(member -> !member.retired())
                    .forEach(member -> members.putIfAbsent(member.key().address(), member));
        }
        return Optional.ofNullable(members.get(address));
    }

    private Optional<Rejected> checkMember(Member member) {
        IpAddress address = member.key().address();
        return next.hasVip(address)
                ? Optional.of(Rejections.invalid(
                        "member.address",
                        "address %s is the VIP of %s: give the server's own address"
                                .formatted(address, describeVip(next, address))))
                : Optional.empty();
    }

    private Optional<ValidationError> checkSegments() {
        Model old = before.model();
        SortedSet<Integer> changed = next.segments().changedSince(old.segments());
        if (changed.isEmpty()) {
            return Optional.empty();
        }
        for (Map.Entry<IpAddress, Segment> owned : old.ownedVips().entrySet()) {
            if (next.hasVip(owned.getKey()) && !next.ownedVips().containsKey(owned.getKey())) {
                return toError(owned.getValue(), rejectMoveToBgp(owned.getKey(), owned.getValue()));
            }
        }
        for (Map.Entry<IpAddress, Segment> owned : next.ownedVips().entrySet()) {
            IpAddress vip = owned.getKey();
            Segment segment = owned.getValue();
            if (old.hasVip(vip) && !old.ownedVips().containsKey(vip) && !segment.routed()) {
                return toError(segment, rejectMoveFromBgp(vip, segment));
            }
            Optional<String> invalid = changed.contains(segment.id()) ? checkOwnedVip(vip, segment) : Optional.empty();
            if (invalid.isPresent()) {
                return toError(segment, Rejections.invalid(fieldOf(segment, vip), invalid.get()));
            }
        }
        return changed.stream()
                .flatMap(id -> next.segments().find(id).stream())
                .flatMap(
                        segment -> checkWitnesses(segment)
                                .or(() -> checkNewSources(segment))
                                .flatMap(rejection -> toError(segment, rejection))
                                .stream())
                .findFirst();
    }

    private Rejected rejectMoveFromBgp(IpAddress vip, Segment segment) {
        return Rejections.invalid(
                "segment.prefix",
                ("network %s contains VIP %s of %s, whose BGP route would be withdrawn: a VIP inside a segment is announced by ARP/ND."
                                + " If you intend that, delete what uses the VIP and create it again after the segment")
                        .formatted(segment.prefixes(), vip, describeVip(next, vip)));
    }

    private Rejected rejectMoveToBgp(IpAddress vip, Segment segment) {
        return new Rejected(
                Cause.IN_USE,
                next.segments().containsKey(segment.id()) ? "segment.prefix" + suffix(vip) : "name",
                "the %s network of segment '%s' is used by VIP %s of %s, which would no longer be announced by ARP/ND: remove that first"
                        .formatted(vip.family().label(), segment.name(), vip, describeVip(next, vip)));
    }

    /** A witness may keep the addresses of a removed forwarder with its ID, which the other nodes serve. */
    private Optional<Rejected> checkWitnesses(Segment segment) {
        Optional<Segment> old = before.model().segments().find(segment.id());
        return segment.preferredOwners().stream()
                .filter(node -> before.nodes().isWitness(node)
                        && old.filter(it -> it.preferredOwners().contains(node)).isEmpty())
                .findFirst()
                .map(node -> Rejections.invalid(
                        "segment.gateways",
                        "node %s is a witness and can have no gateway or source address: list only %s"
                                .formatted(node, before.nodes().forwarders())));
    }

    /** On a shared link the switch takes all packets for these addresses, which would cut off a host that has one. */
    private Optional<Rejected> checkNewSources(Segment segment) {
        if (!before.supports(Feature.NODE_ADDRESS_CHECKS)) {
            return Optional.empty();
        }
        Optional<Segment> old = before.model().segments().find(segment.id());
        return before.nodes().members().values().stream()
                .filter(node -> segment.nodeWith(node.address()).isPresent()
                        && old.flatMap(it -> it.nodeWith(node.address())).isEmpty())
                .findFirst()
                .map(node -> Rejections.invalid(
                        fieldOf(segment, node.address()),
                        "%s is the address of node %s: gateway and source addresses move between nodes, so choose one that no host has"
                                .formatted(node.address(), node.id())));
    }

    /** Returns the reason why a node cannot get an address, if the configuration uses it for something else. */
    public static Optional<String> checkNodeAddress(ClusterState state, ClusterNode node) {
        IpAddress address = node.address();
        if (isExempt(state, address)) {
            return Optional.empty();
        }
        Model model = state.model();
        boolean mayBeDirect = state.supports(Feature.DIRECT_MEMBERS_JOIN) && !node.witness();
        return describeAnswered(state, address)
                .map(user -> "%s is %s: give the host's own address".formatted(address, user))
                .or(() -> model.members().values().stream()
                        .filter(member -> !member.retired()
                                && member.key().address().equals(address)
                                && model.forwardingOf(member.poolId()).returnsDirectly())
                        .filter(member -> !mayBeDirect || model.forwardingOf(member.poolId()) != Forwarding.DIRECT)
                        .findFirst()
                        .map(member ->
                                "%s is also %s, and a member of a %s pool cannot become a %s: delete the member and remove the VIPs from its host first"
                                        .formatted(
                                                address,
                                                describe(model, member),
                                                model.forwardingOf(member.poolId())
                                                        .label(),
                                                node.witness() ? "witness" : "node")))
                .or(() -> ClusterPortRule.checkNewNode(state, node));
    }

    /**
     * Returns the VIP, gateway or source address that a new node address collides with, as a noun phrase. The switches
     * would answer for it and cut the host off.
     */
    public static Optional<String> describeAnswered(ClusterState state, IpAddress address) {
        if (isExempt(state, address)) {
            return Optional.empty();
        }
        Model model = state.model();
        return model.hasVip(address)
                ? Optional.of("the VIP of " + describeVip(model, address))
                : model.segmentOf(address)
                        .flatMap(segment -> segment.nodeWith(address).map(node -> describeSource(segment, node)));
    }

    /** Released versions do not check node addresses, so one that a node already has stays valid. */
    private static boolean isExempt(ClusterState state, IpAddress address) {
        return !state.supports(Feature.NODE_ADDRESS_CHECKS)
                || nodeAt(state, address).isPresent();
    }

    /** Returns the node that has the address in the committed membership. */
    static Optional<NodeId> nodeAt(ClusterState state, IpAddress address) {
        return state.nodes().members().values().stream()
                .filter(node -> node.address().equals(address))
                .map(ClusterNode::id)
                .findFirst();
    }

    static String describeSource(Segment segment, NodeId node) {
        return "a gateway or source address of node %s in segment '%s'".formatted(node, segment.name());
    }

    private static String describe(Model model, Member member) {
        return "the address of member '%s/%s'"
                .formatted(model.pools().find(member.poolId()).map(Pool::name).orElse(""), member.name());
    }

    private static String describeVip(Model model, IpAddress vip) {
        return model.loadBalancers().values().stream()
                .filter(loadBalancer -> loadBalancer.vips().contains(vip))
                .findFirst()
                .map(loadBalancer -> "load balancer '%s'".formatted(loadBalancer.name()))
                .orElseGet(() -> "listener '%s'"
                        .formatted(model.listenersOn(vip).getFirst().name()));
    }

    /** Returns the segment field that holds an address; the gateways if none does. */
    static String fieldOf(Segment segment, IpAddress address) {
        if (segment.router(address.family()).equals(Optional.of(address))) {
            return "segment.router" + suffix(address);
        }
        boolean additional = segment.nodeWith(address)
                .filter(node -> !segment.gateways(node).contains(address))
                .isPresent();
        return additional ? "segment.source_addresses" : "segment.gateways";
    }

    /** Returns the ending of the field names for the address's family. */
    static String suffix(IpAddress address) {
        return address.family() == IpFamily.IPV4 ? "" : "6";
    }

    private static Optional<ValidationError> toError(Segment segment, Rejected rejection) {
        return Optional.of(new ValidationError(new ObjectRef(ObjectKind.SEGMENT, segment.name()), rejection));
    }
}
