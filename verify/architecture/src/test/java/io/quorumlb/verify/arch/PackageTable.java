package io.quorumlb.verify.arch;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The allowed dependencies of every package. docs/internals/packages.md is generated from it. A new package needs a row. */
final class PackageTable {
    static final String ROOT = "io.quorumlb.";

    /** The package that every other may use. */
    private static final String SHARED = "feature";

    private static final String GRPC = "io.grpc";
    private static final String JACKSON = "tools.jackson";
    private static final String NETTY = "io.netty";
    private static final String PROTOBUF = "com.google.protobuf";
    private static final String SLF4J = "org.slf4j";

    /** The packages outside consensus.machine that the state machine may use. */
    private static final String[] OUTSIDE_MACHINE = {
        "consensus.field",
        "consensus.model",
        "consensus.monitor",
        "consensus.ownership",
        "consensus.pool",
        "consensus.revision",
        "consensus.webhook",
        "maglev",
        "net"
    };

    /** The packages outside ovs.pipeline that the pipeline may use. */
    private static final String[] OUTSIDE_PIPELINE = {
        "ovs.connection", "ovs.flow", "ovs.hash", "ovs.packet", "maglev", "net"
    };

    /** The packages outside ovs.sourcenat that the source NAT controller may use. */
    private static final String[] OUTSIDE_SOURCE_NAT =
            with(new String[] {"linux", "ovs.install", "ovs.openflow", "ovs.pipeline"}, OUTSIDE_PIPELINE);

    /** The packages that every feature of the pipeline may use, relative to {@code ovs.pipeline}. */
    private static final String[] PIPELINE_PARTS = {"intent", "match", "layout", "priority"};

    /** The packages outside node.core that the core may use. */
    private static final String[] OUTSIDE_CORE = {
        "consensus.discovery",
        "consensus.webhook",
        "consensus.monitor",
        "consensus.model",
        "consensus.ownership",
        "consensus.pool",
        "consensus.revision",
        "consensus.machine",
        "consensus.plan",
        "consensus.log",
        "ovs.flow",
        "ovs.hash",
        "ovs.packet",
        "ovs.connection",
        "ovs.pipeline",
        "maglev",
        "net"
    };

    /** The state packages of the core's features and their helper types, relative to {@code node.core}. */
    private static final String[] CORE_DATA = {
        "balance.state",
        "departure.state",
        "discovery.state",
        "forwarding.state",
        "gateway.state",
        "gossip.state",
        "health.state",
        "install.state",
        "leader.state",
        "network.state",
        "path.state",
        "proposal.state",
        "raft.state",
        "ranking.state",
        "report.state",
        "takeover.state",
        "vip.state",
        "memo",
        "time"
    };

    /** The packages that every API package may use. */
    private static final String[] OUTSIDE_API = {
        "consensus.webhook",
        "text",
        "node.access",
        "node.backup",
        "node.connection",
        "node.core",
        "node.doctor",
        "node.state",
        "node.peer",
        "node.tls",
        "node.traffic",
        "node.wire",
        "consensus.field",
        "consensus.log",
        "consensus.machine",
        "consensus.monitor",
        "consensus.model",
        "consensus.ownership",
        "consensus.plan",
        "consensus.pool",
        "consensus.revision",
        "consensus.manifest",
        "consensus.wire",
        "ovs.connection",
        "ovs.hash",
        "ovs.sourcenat",
        "ovs.flow",
        "ovs.packet",
        "maglev",
        "net",
        "quota",
        "service",
        "proto.v1"
    };

    private static final SortedMap<String, Row> ROWS = new TreeMap<>();

    static {
        pure(SHARED);
        pure("net").with("java.util.regex");
        shell("quota");
        pure("maglev", "net");
        pure("consensus.monitor", "maglev", "net");
        pure("consensus.model", "consensus.monitor", "maglev", "net");
        pure("consensus.field", "consensus.monitor", "consensus.model", "net");
        pure("consensus.pool", "consensus.model", "maglev", "net")
                .with("com.github.benmanes.caffeine.cache", "com.github.benmanes.caffeine.cache.stats");
        pure("consensus.webhook", "consensus.model", "consensus.monitor", "net").with("java.util.regex");
        pure("consensus.ownership", "consensus.model", "net");
        pure("consensus.revision", "consensus.model", "consensus.pool", "maglev", "net");
        machine("command");
        machine("state", "command");
        machine("edit", "command", "state");
        machine("generation", "command", "state");
        machine("node", "command", "state", "edit");
        machine("tenant", "command", "state", "edit");
        machine("webhook", "command", "state");
        pure("consensus.machine", with(new String[] {"consensus.machine"}, OUTSIDE_MACHINE));
        pure(
                "consensus.plan",
                "consensus.monitor",
                "consensus.model",
                "consensus.pool",
                "consensus.revision",
                "consensus.machine",
                "maglev",
                "net");
        pure(
                "consensus.manifest",
                "consensus.field",
                "consensus.model",
                "consensus.revision",
                "consensus.machine",
                "maglev",
                "net");
        pure(
                "consensus.discovery",
                "consensus.machine",
                "consensus.model",
                "consensus.plan",
                "consensus.pool",
                "consensus.revision",
                "maglev",
                "net");
        pure("ovs.flow", "net");
        pure("ovs.packet", "ovs.flow", "maglev", "net");
        pure("ovs.hash", "maglev", "net");
        pure("ovs.connection", "ovs.flow", "ovs.packet", "maglev", "net");
        pipelinePart("intent");
        pipelinePart("match");
        pipelinePart("layout", "intent", "match");
        pipelinePart("priority", "intent", "layout");
        pipelineFeature("egress");
        pipelineFeature("filter");
        pipelineFeature("limit");
        pipelineFeature("ingress", "limit");
        pipelineFeature("claim", "ingress");
        pipelineFeature("direct", "egress", "ingress");
        pipelineFeature("slot", "limit");
        pipelineFeature("admission", "ingress", "slot");
        pipelineFeature("affinity", "slot");
        pipelineFeature("sourcenat", "egress", "ingress", "limit", "slot");
        pipelineFeature("tracking", "ingress", "slot");
        pipelineFeature("sharedport", "slot", "tracking");
        pipelineFeature("listener", "admission", "affinity", "filter", "sharedport", "slot", "sourcenat", "tracking");
        pipelineFeature("fragment", "ingress", "limit", "listener");
        pipelineFeature("counter", "admission", "fragment", "tracking").with("java.util.regex");
        pipelineFeature("nat", "sharedport");
        pipelineFeature("tunnel", "direct", "ingress", "limit", "listener");
        pipelineFeature("trace", "filter", "listener", "slot", "tunnel").with("java.util.regex");
        pure("ovs.pipeline", with(new String[] {"ovs.pipeline"}, OUTSIDE_PIPELINE));
        coreData("time");
        coreData("memo", "time");
        coreData("report.state");
        coreData("departure.state", "time");
        coreData("health.state", "departure.state", "report.state", "memo", "time");
        coreData("raft.state", "report.state", "memo", "time");
        coreData("ranking.state", "report.state", "time");
        coreData("vip.state", "ranking.state", "report.state", "memo", "time");
        coreData("gateway.state", "ranking.state", "vip.state", "report.state", "memo", "time");
        coreData("forwarding.state", "report.state", "memo", "time");
        coreData("balance.state", "time");
        coreData("gossip.state", "balance.state", "health.state", "install.state", "report.state", "time");
        coreData("network.state", "forwarding.state", "memo", "time");
        coreData("path.state", "network.state", "report.state", "memo", "time");
        coreData("discovery.state", "time");
        coreData("proposal.state", "time");
        coreData("leader.state", "discovery.state", "gossip.state", "health.state", "install.state", "memo", "time");
        coreData("install.state", "network.state", "report.state", "memo", "time");
        coreData("takeover.state", "report.state", "time");
        coreData("state", CORE_DATA);
        coreLogic("proposal");
        coreLogic("network");
        coreLogic("ranking", "network");
        coreLogic("gateway", "ranking", "proposal", "network");
        coreLogic("forwarding", "ranking", "network");
        coreLogic("vip", "ranking", "proposal", "forwarding", "gateway", "network", "path");
        coreLogic("takeover", "vip", "ranking", "forwarding", "gateway", "network");
        coreLogic("path", "ranking", "network");
        coreLogic("report", "ranking", "forwarding", "gateway", "network", "path");
        coreLogic("install", "forwarding", "network", "report");
        coreLogic("leader", "ranking", "proposal", "forwarding", "install", "path", "report");
        coreLogic("health", "forwarding", "install", "network", "path", "report");
        coreLogic("gossip", "ranking", "health", "report");
        coreLogic("discovery", "proposal", "query", "report");
        coreLogic("webhook", "proposal", "report");
        coreLogic(
                "raft",
                "report",
                "proposal",
                "discovery",
                "webhook",
                "gateway",
                "gossip",
                "health",
                "install",
                "leader",
                "takeover",
                "vip");
        coreLogic("query", "vip", "ranking", "webhook", "forwarding", "gateway", "leader", "network", "report");
        coreLogic("sourcenat", "ranking", "forwarding", "gateway", "query");
        coreLogic("departure", "ranking", "health", "leader", "path", "query", "report", "sourcenat", "vip");
        coreLogic("balance", "proposal", "forwarding", "leader", "report", "sourcenat");
        pure("node.core", with(new String[] {"node.core"}, OUTSIDE_CORE));

        shell("text");
        shell("http");
        shell("backup");
        shell("ca", "net", "text").with("org.bouncycastle");
        shell("disk", "linux");
        shell("consensus.log", "consensus.machine", "consensus.model", "consensus.pool");
        shell(
                        "consensus.wire",
                        "consensus.webhook",
                        "consensus.ownership",
                        "consensus.field",
                        "consensus.monitor",
                        "consensus.model",
                        "consensus.pool",
                        "consensus.revision",
                        "consensus.machine",
                        "maglev",
                        "net",
                        "proto.v1")
                .with(PROTOBUF);
        shell(
                        "consensus.raft",
                        "backup",
                        "quota",
                        "disk",
                        "consensus.log",
                        "consensus.machine",
                        "consensus.model",
                        "consensus.wire",
                        "net",
                        "proto.v1")
                .with(PROTOBUF, GRPC, SLF4J, "org.apache.ratis");
        shell("ovs.openflow", "ovs.flow", "net").with(NETTY, SLF4J);
        shell("ovs.ovsdb", "ovs.flow", "net").with(NETTY, JACKSON);
        shell("ovs.unixctl").with(NETTY, JACKSON, SLF4J);
        shell("linux");
        for (String subject : List.of(
                "system",
                "netlink",
                "network",
                "neighbour",
                "socket",
                "nftables",
                "redirect",
                "datapath",
                "conntrack")) {
            shell("linux." + subject, "linux", "net");
        }
        shell("ovs.neighbour", "linux", "ovs.flow", "ovs.packet", "maglev", "net");
        shell(
                        "ovs.install",
                        "linux",
                        "ovs.flow",
                        "ovs.hash",
                        "ovs.openflow",
                        "ovs.ovsdb",
                        "ovs.packet",
                        "ovs.connection",
                        "ovs.pipeline",
                        "ovs.unixctl",
                        "maglev",
                        "net")
                .with(SLF4J);
        sourceNat("table");
        sourceNat("peer");
        sourceNat("context", "table", "peer");
        sourceNat("affinity", "context", "table", "peer", "copy");
        sourceNat("copy", "context", "table", "peer");
        sourceNat("log", "context", "table", "peer", "copy");
        sourceNat("count", "context", "table", "copy", "log");
        sourceNat("port", "context", "table");
        sourceNat("probe", "context", "table", "peer", "copy", "count");
        sourceNat("query", "context", "table", "copy");
        sourceNat("reset", "context", "table", "peer", "copy", "query");
        sourceNat("retry", "context", "table", "log");
        sourceNat("upkeep", "context", "table", "peer", "copy", "count", "log");
        shell("ovs.sourcenat", with(new String[] {"ovs.sourcenat"}, OUTSIDE_SOURCE_NAT))
                .with(SLF4J);
        shell("simulated.log", "consensus.log", "consensus.machine", "consensus.model", "consensus.wire", "proto.v1");
        shell(
                "simulated.ovs",
                "linux.conntrack",
                "ovs.connection",
                "ovs.flow",
                "ovs.hash",
                "ovs.install",
                "ovs.openflow",
                "ovs.packet",
                "ovs.pipeline",
                "maglev",
                "net");
        shell("node.traffic", "node.core", "consensus.machine", "ovs.connection", "net", "proto.v1")
                .with(PROTOBUF);
        shell("node.state", "disk", "node.core", "node.wire", "consensus.machine", "consensus.model")
                .with(SLF4J);
        shell(
                        "node.wire",
                        "node.core",
                        "consensus.monitor",
                        "consensus.ownership",
                        "consensus.log",
                        "consensus.machine",
                        "consensus.model",
                        "consensus.plan",
                        "consensus.pool",
                        "consensus.revision",
                        "consensus.wire",
                        "ovs.flow",
                        "ovs.hash",
                        "ovs.connection",
                        "ovs.pipeline",
                        "ovs.sourcenat",
                        "maglev",
                        "net",
                        "service",
                        "proto.v1")
                .with(PROTOBUF);
        shell(
                        "node.probe",
                        "node.worker",
                        "http",
                        "linux",
                        "node.tls",
                        "ovs.neighbour",
                        "ovs.packet",
                        "text",
                        "node.core",
                        "consensus.monitor",
                        "consensus.model",
                        "consensus.pool",
                        "maglev",
                        "net")
                .with(PROTOBUF, GRPC, NETTY, SLF4J, "com.github.benmanes.caffeine.cache", "org.xbill.DNS", "jdk.net");
        shell("node.dns", "node.core", "consensus.discovery", "consensus.model", "maglev", "net")
                .with("org.xbill.DNS");
        shell("node.tls", "disk", "text", "consensus.machine", "consensus.model", "net", "proto.v1")
                .with(SLF4J);
        shell(
                        "node.peer",
                        "text",
                        "node.traffic",
                        "node.tls",
                        "node.core",
                        "node.wire",
                        "consensus.log",
                        "consensus.machine",
                        "consensus.model",
                        "consensus.raft",
                        "consensus.wire",
                        "ovs.connection",
                        "ovs.install",
                        "ovs.sourcenat",
                        "net",
                        "proto.v1")
                .with(PROTOBUF, GRPC, NETTY, SLF4J);
        // jdk.net provides the peer credentials of a unix socket.
        shell("node.connection", "node.tls", "consensus.model", "linux", "quota")
                .with(PROTOBUF, GRPC, NETTY, SLF4J, "jdk.net");
        shell(
                        "node.access",
                        "text",
                        "node.tls",
                        "node.connection",
                        "consensus.machine",
                        "consensus.model",
                        "consensus.raft",
                        "consensus.wire",
                        "net",
                        "proto.v1")
                .with(PROTOBUF, "com.google.rpc", GRPC, SLF4J);
        shell(
                        "node.doctor",
                        "ovs.sourcenat.port",
                        "node.announce",
                        "node.limits",
                        "ovs.neighbour",
                        "ovs.packet",
                        "node.setup",
                        "node.core",
                        "consensus.log",
                        "consensus.machine",
                        "consensus.model",
                        "consensus.pool",
                        "ovs.flow",
                        "ovs.hash",
                        "linux",
                        "maglev",
                        "net",
                        "service",
                        "proto.v1")
                .with(PROTOBUF);
        shell(
                        "node.backup",
                        "node.core",
                        "consensus.machine",
                        "consensus.model",
                        "consensus.wire",
                        "maglev",
                        "service",
                        "proto.v1")
                .with(PROTOBUF);
        api("error");
        api("call", "error");
        api("request", "error");
        api("write", "call", "request", "error");
        api("pool", "write", "call", "request", "error");
        api("config", "pool", "write", "call", "request", "error");
        api("cluster", "pool", "write", "request", "error");
        api("connection", "write", "request", "error");
        api("event", "write", "call", "error");
        api("traffic", "request", "error");
        api("search", "event", "pool", "request", "error");
        apiRow(
                "node.api",
                "search",
                "traffic",
                "connection",
                "config",
                "cluster",
                "event",
                "pool",
                "write",
                "call",
                "request",
                "error");
        shell(
                        "node.admission",
                        "node.access",
                        "node.connection",
                        "node.api.error",
                        "consensus.machine",
                        "consensus.model",
                        "proto.v1")
                .with(PROTOBUF, GRPC, SLF4J);
        shell("node.http", "node.connection", "node.tls", "maglev", "net", "quota")
                .with("io.netty", SLF4J);
        shell("node.webui", "node.http");
        shell("node.json", "node.connection", "node.http").with(PROTOBUF, "com.google.rpc", GRPC, JACKSON, SLF4J);
        shell("node.announce", "node.core", "maglev", "net");
        shell("node.contest").with(SLF4J);
        shell("node.limits", "node.contest", "ovs.flow", "linux", "net").with(SLF4J);
        shell(
                        "node.setup",
                        "node.contest",
                        "ovs.flow",
                        "ovs.install",
                        "disk",
                        "linux",
                        "ovs.ovsdb",
                        "ovs.unixctl",
                        "net")
                .with(SLF4J);
        shell(
                        "node.telemetry",
                        "node.admission",
                        "node.limits",
                        "consensus.webhook",
                        "node.core",
                        "consensus.log",
                        "consensus.model",
                        "consensus.ownership",
                        "consensus.pool",
                        "ovs.connection",
                        "ovs.pipeline",
                        "maglev",
                        "net")
                .with("io.micrometer");
        shell("node.webhook", "node.core", "node.dns", "consensus.monitor", "consensus.webhook", "http", "text")
                .with(JACKSON, "com.github.benmanes.caffeine.cache");
        shell("node.worker").with(SLF4J);
        shell(
                        "node.shell",
                        "node.worker",
                        "node.webhook",
                        "consensus.webhook",
                        "node.core",
                        "node.dns",
                        "node.state",
                        "node.announce",
                        "consensus.log",
                        "consensus.machine",
                        "consensus.model",
                        "consensus.wire",
                        "ovs.flow",
                        "ovs.hash",
                        "ovs.packet",
                        "ovs.install",
                        "ovs.pipeline",
                        "ovs.packet",
                        "maglev",
                        "net")
                .with(SLF4J);
        wiring("node.dev");
        shell(
                        "node.config",
                        "text",
                        "node.access",
                        "node.core",
                        "node.peer",
                        "node.setup",
                        "node.tls",
                        "consensus.model",
                        "consensus.raft",
                        "ovs.flow",
                        "ovs.install",
                        "net")
                .with(JACKSON, "org.snakeyaml.engine");
        wiring("node.runtime");
        wiring("node.cli").with("picocli", "com.google.rpc");
        shell("client", "http", "proto.v1", "text").with(GRPC, PROTOBUF, "com.google.rpc");
        shell("service", "net", "proto.v1").with(PROTOBUF);
        shell("client.manifest", "net", "service", "proto.v1", "text").with(PROTOBUF, "org.snakeyaml.engine");
        pure("kube.model", "net");
        pure("kube.reconcile", "kube.model", "net", "proto.v1").with(PROTOBUF);
        shell("kube.apiserver", "kube.model", "kube.reconcile", "net").with("io.fabric8", SLF4J);
        shell("kube.balancer", "kube.reconcile", "client", "proto.v1").with(PROTOBUF, SLF4J);
        shell("kube.runtime", "kube.apiserver", "kube.balancer", "kube.model", "kube.reconcile", "client")
                .with("com.sun.net.httpserver", "io.fabric8", "io.micrometer", SLF4J);
        shell("kube", "kube.apiserver", "kube.model", "kube.runtime", "client").with("io.fabric8", "picocli", SLF4J);
        lbctl("run");
        lbctl("file", "run");
        lbctl("output", "file", "run");
        lbctl("context", "file", "run");
        lbctl("option", "file", "output", "run");
        lbctl("session", "context", "file", "option", "output", "run");
        lbctl("object", "context", "option", "output", "run", "session");
        for (String commands : List.of(
                "cluster",
                "config",
                "connection",
                "dev",
                "history",
                "listener",
                "member",
                "pool",
                "segment",
                "simulate",
                "vip",
                "webhook",
                "manifest")) {
            lbctl(commands, "context", "file", "object", "option", "output", "run", "session");
        }
        // 'lbctl validate' runs the nodes' own checks.
        Objects.requireNonNull(ROWS.get("lbctl.manifest")).packages().add("node.api.config");
        lbctl("top", "listener", "object", "output", "run", "session");
        lbctl("deploy", "member", "option", "output", "run", "session");
        lbctl("service", "listener", "member", "object", "option", "output", "run", "session");
        lbctl("node", "ca", "context", "file", "object", "option", "output", "run", "session");
        shell(
                        "lbctl.ca",
                        "lbctl.file",
                        "lbctl.option",
                        "lbctl.output",
                        "lbctl.run",
                        "lbctl.session",
                        "ca",
                        "net",
                        "proto.v1",
                        "text")
                .with(PROTOBUF, "picocli");
        shell("lbctl", "lbctl", "ca", "text").with("picocli");
    }

    private PackageTable() {}

    /**
     * The dependencies that one package may use beside itself, {@link #SHARED} and the JDK.
     *
     * @param pure true if it may use only the side-effect-free parts of the JDK
     * @param everything true for a wiring package, which may use all of the project's packages
     * @param packages the project's packages, each with its subpackages
     * @param libraries package prefixes of libraries
     */
    record Row(boolean pure, boolean everything, SortedSet<String> packages, List<String> libraries) {
        boolean uses(String packageName) {
            return packageName.equals(SHARED)
                    || packages.stream()
                            .anyMatch(used -> packageName.equals(used) || packageName.startsWith(used + "."));
        }

        void with(String... prefixes) {
            libraries.addAll(Arrays.asList(prefixes));
        }
    }

    static SortedMap<String, Row> rows() {
        return Collections.unmodifiableSortedMap(ROWS);
    }

    static boolean isPure(String packageName) {
        Row row = ROWS.get(packageName);
        return row != null && row.pure();
    }

    private static Row pure(String name, String... uses) {
        var row = new Row(true, false, new TreeSet<>(List.of(uses)), new ArrayList<>());
        ROWS.put(name, row);
        return row;
    }

    /** Adds a subpackage of the state machine that may use the named other subpackages. */
    private static void machine(String name, String... uses) {
        String[] packages =
                Arrays.stream(uses).map(used -> "consensus.machine." + used).toArray(String[]::new);
        var _ = pure("consensus.machine." + name, with(packages, OUTSIDE_MACHINE));
    }

    /** Adds a feature of the pipeline. It may use the common parts and the named other features. */
    private static Row pipelineFeature(String name, String... uses) {
        return pipelinePart(name, with(uses, PIPELINE_PARTS));
    }

    /** Adds a subpackage of the pipeline that may use the named other subpackages. */
    private static Row pipelinePart(String name, String... uses) {
        String[] packages =
                Arrays.stream(uses).map(used -> "ovs.pipeline." + used).toArray(String[]::new);
        return pure("ovs.pipeline." + name, with(packages, OUTSIDE_PIPELINE));
    }

    /** Adds a subpackage of the source NAT controller that may use the named other subpackages. */
    private static void sourceNat(String name, String... uses) {
        String[] packages =
                Arrays.stream(uses).map(used -> "ovs.sourcenat." + used).toArray(String[]::new);
        shell("ovs.sourcenat." + name, with(packages, OUTSIDE_SOURCE_NAT)).with(SLF4J);
    }

    /** Adds a package of lbctl. The names are relative to lbctl. */
    private static void lbctl(String name, String... uses) {
        String[] packages = Arrays.stream(uses).map(used -> "lbctl." + used).toArray(String[]::new);
        shell("lbctl." + name, with(packages, new String[] {
                    "text", "backup", "ca", "client", "disk", "maglev", "net", "proto.v1", "service"
                }))
                .with(PROTOBUF, "com.google.rpc", GRPC, "picocli", "org.snakeyaml.engine");
    }

    /** Adds a subpackage of the API that may use the named other subpackages. */
    private static void api(String name, String... uses) {
        apiRow("node.api." + name, uses);
    }

    private static void apiRow(String name, String... uses) {
        String[] packages = Arrays.stream(uses).map(used -> "node.api." + used).toArray(String[]::new);
        shell(name, with(packages, OUTSIDE_API)).with(PROTOBUF, "com.google.rpc", GRPC, SLF4J);
    }

    private static String[] with(String[] some, String[] others) {
        return Stream.concat(Arrays.stream(some), Arrays.stream(others)).toArray(String[]::new);
    }

    /** Adds a feature's logic package. It may use all state of the core and the logic of the named features. */
    private static void coreLogic(String name, String... uses) {
        coreData(name, with(with(uses, CORE_DATA), new String[] {"state"}));
    }

    /** Adds a package below {@code node.core}. All names are relative to that package. */
    private static void coreData(String name, String... uses) {
        String[] packages = Arrays.stream(uses).map(used -> "node.core." + used).toArray(String[]::new);
        var _ = pure("node.core." + name, with(packages, OUTSIDE_CORE));
    }

    private static Row shell(String name, String... uses) {
        var row = new Row(false, false, new TreeSet<>(List.of(uses)), new ArrayList<>());
        ROWS.put(name, row);
        return row;
    }

    private static Row wiring(String name) {
        var row = new Row(false, true, new TreeSet<>(), new ArrayList<>());
        row.with(GRPC, JACKSON, PROTOBUF, SLF4J, "io.micrometer", "ch.qos.logback");
        ROWS.put(name, row);
        return row;
    }
}
