package io.quorumlb.lbctl.output;

import io.quorumlb.proto.v1.ConnectionTableReport;
import io.quorumlb.proto.v1.ConnectionTableState;
import io.quorumlb.proto.v1.NodeReport;
import io.quorumlb.proto.v1.NodeStatus;
import io.quorumlb.proto.v1.PeerTls;
import io.quorumlb.proto.v1.RaftRole;
import io.quorumlb.proto.v1.StatusText;
import io.quorumlb.proto.v1.SwitchFingerprint;
import io.quorumlb.proto.v1.SwitchReport;
import io.quorumlb.proto.v1.VotingRole;
import io.quorumlb.service.NodeDisplays;
import io.quorumlb.service.NodeDisplays.Forwarding;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The node table of the cluster status. */
public final class NodeTable {
    private static final int COLUMNS = 10;
    private static final int FINGERPRINT_DIGITS = 8;

    /** Separates a state from its details: a colon, a comma or a parenthesis. */
    private static final Pattern DETAILS = Pattern.compile("[:,] | \\(");

    private final Table table;
    private final Page.Width width;

    private NodeTable(Table table, Page.Width width) {
        this.table = table.wideOnly("FINGERPRINT", "PEERS");
        this.width = width;
    }

    /** Returns the table. */
    static Table table(List<NodeStatus> nodes, Page.Width width) {
        var rows = new NodeTable(new Table(headings(nodes).toArray(String[]::new)), width);
        nodes.forEach(node -> rows.table.row(rows.cells(node).toArray(Cell[]::new)));
        return rows.table;
    }

    /** Returns the table with each node's certificate expiry date, peer TLS mode and traffic. */
    public static Table withCertificates(List<NodeStatus> nodes, Page.Width width) {
        Table table = new Table(Stream.concat(
                                headings(nodes),
                                Stream.of(
                                        "CERTIFICATE UNTIL", "PEER TLS", ">CONNS", ">NEW/S", ">TRAFFIC", ">IN", ">OUT"))
                        .toArray(String[]::new))
                .wideOnly("TERM", "LEADER", "APPLIED", "PEER TLS", "IN", "OUT")
                .optional("NEW/S", "TRAFFIC", "CONNS");
        var rows = new NodeTable(table, width);
        nodes.forEach(node -> table.row(Stream.concat(
                        rows.cells(node).stream(),
                        Stream.of(
                                certificate(node.getReport()),
                                peerTls(node),
                                TrafficText.connections(node.getTraffic()),
                                TrafficText.newConnections(node.getTraffic()),
                                TrafficText.both(node.getTraffic()),
                                TrafficText.received(node.getTraffic()),
                                TrafficText.returned(node.getTraffic())))
                .toArray(Cell[]::new)));
        return table;
    }

    private static Stream<String> headings(List<NodeStatus> nodes) {
        String traffic = nodes.stream().anyMatch(NodeTable::hasBgp) ? "ROUTE" : "FORWARDING";
        return Stream.of("NODE", "ROLE", ">TERM", "LEADER", ">APPLIED", "OVS", "FINGERPRINT", traffic, "PEERS", "SEEN");
    }

    private static boolean hasBgp(NodeStatus node) {
        return node.getHeard() && !node.getReport().getRoutes().getWithoutBgp();
    }

    /** Returns only the state for the default table, and moves any details to a note. */
    private Cell brief(String subject, Cell cell) {
        Matcher details = DETAILS.matcher(cell.text());
        if (width == Page.Width.WIDE || !details.find()) {
            return cell;
        }
        table.note("%s: %s".formatted(subject, cell.text()), cell.tone());
        return new Cell(cell.text().substring(0, details.start()), cell.tone());
    }

    private List<Cell> cells(NodeStatus node) {
        Cell name = Cell.of(node.getNode());
        if (!node.getHeard()) {
            List<Cell> blanks = Collections.nCopies(COLUMNS - 3, Cell.of(""));
            return Stream.of(
                            List.of(
                                    name,
                                    Cell.of(isVoter(node) ? (node.getWitness() ? "witness" : "") : votingRole(node))),
                            blanks,
                            List.of(new Cell("never", Cell.Tone.BAD)))
                    .flatMap(List::stream)
                    .toList();
        }
        NodeReport report = node.getReport();
        return List.of(
                name,
                Cell.of(role(node)),
                Cell.of(report.getTerm()),
                Cell.of(report.getLeader()),
                Cell.of(report.getAppliedIndex()),
                node.getWitness() ? Cell.of("") : brief("OVS on " + node.getNode(), ovs(report.getDatapath())),
                Cell.of(fingerprint(report.getDatapath().getFingerprint())),
                brief((hasBgp(node) ? "route of " : "forwarding on ") + node.getNode(), traffic(node)),
                Cell.of(peers(report)),
                seen(node));
    }

    /** Returns the node's Raft role, and its voting role if it is not a voter. */
    private static String role(NodeStatus node) {
        RaftRole role = node.getReport().getRole();
        String name = EnumNames.lower(RaftRole.class, node.getReport().getRoleValue());
        if (isVoter(node)) {
            return name;
        }
        return role == RaftRole.RAFT_ROLE_FOLLOWER ? votingRole(node) : "%s, %s".formatted(votingRole(node), name);
    }

    /** The nodes have no voting role until a new cluster has committed them. */
    private static boolean isVoter(NodeStatus node) {
        return node.getVoting() == VotingRole.VOTING_ROLE_VOTER
                || node.getVoting() == VotingRole.VOTING_ROLE_UNSPECIFIED;
    }

    private static String votingRole(NodeStatus node) {
        return EnumNames.lower(VotingRole.class, node.getVotingValue()).replace('_', '-');
    }

    private static Cell certificate(NodeReport report) {
        long end = report.getCertificateEndSeconds();
        return Cell.of(end == 0 ? "" : ExpiryText.date(Instant.ofEpochSecond(end)));
    }

    private static Cell peerTls(NodeStatus node) {
        if (!node.getHeard()) {
            return Cell.of("");
        }
        NodeReport report = node.getReport();
        return Cell.of(
                report.getPeerTls() == PeerTls.PEER_TLS_UNSPECIFIED
                        ? "off"
                        : "%s, %s"
                                .formatted(
                                        EnumNames.lower(PeerTls.class, report.getPeerTlsValue()),
                                        ExpiryText.until(
                                                Instant.ofEpochSecond(report.getPeerCertificateEndSeconds()))));
    }

    private static Cell ovs(SwitchReport datapath) {
        if (!datapath.getConnected()) {
            String reason = datapath.getDetail().isEmpty() ? "" : ": " + datapath.getDetail();
            return new Cell("disconnected" + reason, Cell.Tone.BAD);
        }
        List<String> notes = new ArrayList<>();
        if (datapath.getForeignFlows() != 0) {
            notes.add(datapath.getForeignFlows() + " foreign");
        }
        if (datapath.getRepairedFlows() != 0) {
            notes.add(datapath.getRepairedFlows() + " repaired");
        }
        if (datapath.getContested()) {
            notes.add("contested");
        }
        ConnectionTableState connections = datapath.getConnectionTable().getState();
        if (connections != ConnectionTableState.CONNECTION_TABLE_STATE_UNSPECIFIED
                && connections != ConnectionTableState.CONNECTION_TABLE_STATE_COMPLETE) {
            notes.add("connection table " + connectionTable(datapath.getConnectionTable()));
        }
        if (datapath.getRestarts() != 0) {
            notes.add("restarts %d, last down %s"
                    .formatted(datapath.getRestarts(), DurationText.exact(datapath.getLastOutageMillis())));
        }
        if (datapath.getFailClosedPackets() != 0) {
            notes.add(datapath.getFailClosedPackets() + " packets fail-closed");
        }
        String version = datapath.getVersion().isEmpty()
                ? "connected"
                : "%s %s".formatted(datapath.getVersion(), datapath.getDatapathType());
        return notes.isEmpty()
                ? Cell.of(version)
                : new Cell("%s (%s)".formatted(version, String.join(", ", notes)), Cell.Tone.WARNING);
    }

    /** Returns the state of a connection table, with the reason if it is not complete. */
    public static String connectionTable(ConnectionTableReport report) {
        String state = EnumNames.lower(ConnectionTableState.class, report.getStateValue());
        return report.getReason().isEmpty() ? state : "%s because %s".formatted(state, report.getReason());
    }

    /**
     * Returns the prefixes of the flow table's and the datapath's hash fingerprints. They are equal on nodes that hash
     * identically.
     */
    private static String fingerprint(SwitchFingerprint fingerprint) {
        // The kernel's own datapath hash differs on every host.
        String datapath =
                fingerprint.getPacketMark().isEmpty() ? fingerprint.getDatapath() : fingerprint.getPacketMark();
        return Stream.of(fingerprint.getTable(), datapath)
                .filter(hex -> !hex.isEmpty())
                .map(hex -> hex.substring(0, Math.min(FINGERPRINT_DIGITS, hex.length())))
                .collect(Collectors.joining("/"));
    }

    /** Returns whether the node takes traffic. Without BGP it has no routes, and is ready to own VIPs or not. */
    private static Cell traffic(NodeStatus node) {
        NodeReport report = node.getReport();
        String active = hasBgp(node) ? "announced" : "ready";
        String reason = report.getNotAnnouncedReason().isEmpty() ? "" : ": " + report.getNotAnnouncedReason();
        Forwarding forwarding = Forwarding.of(node);
        String text = switch (forwarding) {
            case MAINTENANCE ->
                (report.getAnnounced() && node.getReachable() ? active + ", " : "")
                        + MaintenanceText.of(node.getMaintenance());
            case WITNESS -> "witness";
            case FORWARDING -> active;
            case PARTLY_FORWARDING ->
                "partly " + active + ": " + report.getRoutes().getGaps(0).getReason();
            case IDLE -> "idle" + reason;
            case NOT_FORWARDING -> (hasBgp(node) ? "withdrawn" : "not ready") + reason;
        };
        return Cell.of(StatusText.newBuilder()
                .setText(text)
                .setSeverity(forwarding.severity())
                .build());
    }

    private static String peers(NodeReport report) {
        return report.getPeersList().stream()
                .map(peer ->
                        peer.getNode() + " " + (peer.getHeard() ? DurationText.ofMillis(peer.getAgeMillis()) : "never"))
                .collect(Collectors.joining(", "));
    }

    private static Cell seen(NodeStatus node) {
        String age = DurationText.ofMillis(node.getAgeMillis());
        return node.getReachable()
                ? Cell.of(age)
                : Cell.of(NodeDisplays.state(node).toBuilder()
                        .setText("unreachable " + age)
                        .build());
    }
}
