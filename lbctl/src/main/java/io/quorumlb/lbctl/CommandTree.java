package io.quorumlb.lbctl;

import io.quorumlb.lbctl.ca.CaInit;
import io.quorumlb.lbctl.ca.CaIssue;
import io.quorumlb.lbctl.ca.CaRenew;
import io.quorumlb.lbctl.ca.CaRequest;
import io.quorumlb.lbctl.cluster.ClusterFailoverTime;
import io.quorumlb.lbctl.cluster.ClusterLeader;
import io.quorumlb.lbctl.cluster.ClusterNodes;
import io.quorumlb.lbctl.cluster.ClusterProvisionalTakeover;
import io.quorumlb.lbctl.cluster.ClusterRecover;
import io.quorumlb.lbctl.cluster.ClusterSlotFunction;
import io.quorumlb.lbctl.cluster.ClusterStatus;
import io.quorumlb.lbctl.cluster.ClusterTransferLeader;
import io.quorumlb.lbctl.cluster.Doctor;
import io.quorumlb.lbctl.cluster.NeighbourList;
import io.quorumlb.lbctl.cluster.NodeDrops;
import io.quorumlb.lbctl.cluster.Trace;
import io.quorumlb.lbctl.config.ConfigDeleteContext;
import io.quorumlb.lbctl.config.ConfigList;
import io.quorumlb.lbctl.config.ConfigSetContext;
import io.quorumlb.lbctl.config.ConfigShow;
import io.quorumlb.lbctl.config.ConfigUseContext;
import io.quorumlb.lbctl.connection.ConnectionList;
import io.quorumlb.lbctl.connection.ConnectionResetCommand;
import io.quorumlb.lbctl.deploy.MemberRun;
import io.quorumlb.lbctl.dev.DevFail;
import io.quorumlb.lbctl.dev.DevFaults;
import io.quorumlb.lbctl.dev.DevFreeze;
import io.quorumlb.lbctl.dev.DevHeal;
import io.quorumlb.lbctl.history.Audit;
import io.quorumlb.lbctl.history.Events;
import io.quorumlb.lbctl.history.History;
import io.quorumlb.lbctl.history.Undo;
import io.quorumlb.lbctl.history.Watch;
import io.quorumlb.lbctl.listener.LbCreate;
import io.quorumlb.lbctl.listener.LbDelete;
import io.quorumlb.lbctl.listener.LbSet;
import io.quorumlb.lbctl.listener.ListenerCreate;
import io.quorumlb.lbctl.listener.ListenerDelete;
import io.quorumlb.lbctl.listener.ListenerSet;
import io.quorumlb.lbctl.listener.ListenerStats;
import io.quorumlb.lbctl.listener.ListenerType;
import io.quorumlb.lbctl.listener.LoadBalancerType;
import io.quorumlb.lbctl.listener.PrefixListCreate;
import io.quorumlb.lbctl.listener.PrefixListDelete;
import io.quorumlb.lbctl.listener.PrefixListEdit;
import io.quorumlb.lbctl.listener.PrefixListSet;
import io.quorumlb.lbctl.listener.PrefixListType;
import io.quorumlb.lbctl.listener.StatusCommand;
import io.quorumlb.lbctl.manifest.Apply;
import io.quorumlb.lbctl.manifest.Backup;
import io.quorumlb.lbctl.manifest.Diff;
import io.quorumlb.lbctl.manifest.Export;
import io.quorumlb.lbctl.manifest.Schema;
import io.quorumlb.lbctl.manifest.Validate;
import io.quorumlb.lbctl.member.MemberCreate;
import io.quorumlb.lbctl.member.MemberDelete;
import io.quorumlb.lbctl.member.MemberDrain;
import io.quorumlb.lbctl.member.MemberEnable;
import io.quorumlb.lbctl.member.MemberExplain;
import io.quorumlb.lbctl.member.MemberHoldCommand;
import io.quorumlb.lbctl.member.MemberList;
import io.quorumlb.lbctl.member.MemberRamp;
import io.quorumlb.lbctl.member.MemberRelease;
import io.quorumlb.lbctl.member.MemberReplace;
import io.quorumlb.lbctl.member.MemberSet;
import io.quorumlb.lbctl.member.MemberShow;
import io.quorumlb.lbctl.member.MemberStats;
import io.quorumlb.lbctl.member.MemberWeight;
import io.quorumlb.lbctl.node.NodeAdd;
import io.quorumlb.lbctl.node.NodeMaintenanceCommand;
import io.quorumlb.lbctl.node.NodeRemove;
import io.quorumlb.lbctl.node.NodeReplace;
import io.quorumlb.lbctl.node.NodeServeAlone;
import io.quorumlb.lbctl.node.NodeSetRole;
import io.quorumlb.lbctl.object.ServiceArguments;
import io.quorumlb.lbctl.pool.HealthMonitorType;
import io.quorumlb.lbctl.pool.PoolCompact;
import io.quorumlb.lbctl.pool.PoolCreate;
import io.quorumlb.lbctl.pool.PoolDelete;
import io.quorumlb.lbctl.pool.PoolDiff;
import io.quorumlb.lbctl.pool.PoolHistory;
import io.quorumlb.lbctl.pool.PoolMemberSetup;
import io.quorumlb.lbctl.pool.PoolOverride;
import io.quorumlb.lbctl.pool.PoolPlan;
import io.quorumlb.lbctl.pool.PoolPromote;
import io.quorumlb.lbctl.pool.PoolRollback;
import io.quorumlb.lbctl.pool.PoolSet;
import io.quorumlb.lbctl.pool.PoolSlots;
import io.quorumlb.lbctl.pool.PoolType;
import io.quorumlb.lbctl.pool.PoolUpgrade;
import io.quorumlb.lbctl.pool.PoolWait;
import io.quorumlb.lbctl.segment.SegmentCreate;
import io.quorumlb.lbctl.segment.SegmentDelete;
import io.quorumlb.lbctl.segment.SegmentSet;
import io.quorumlb.lbctl.segment.SegmentType;
import io.quorumlb.lbctl.service.ServiceCreate;
import io.quorumlb.lbctl.service.ServiceDelete;
import io.quorumlb.lbctl.service.ServiceList;
import io.quorumlb.lbctl.service.ServiceSet;
import io.quorumlb.lbctl.service.ServiceShow;
import io.quorumlb.lbctl.session.GlobalOptions;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.lbctl.simulate.MaglevSimulate;
import io.quorumlb.lbctl.top.Top;
import io.quorumlb.lbctl.vip.VipList;
import io.quorumlb.lbctl.vip.VipMoveCommand;
import io.quorumlb.lbctl.vip.VipPrefer;
import io.quorumlb.lbctl.vip.VipRebalance;
import io.quorumlb.lbctl.webhook.WebhookCreate;
import io.quorumlb.lbctl.webhook.WebhookDelete;
import io.quorumlb.lbctl.webhook.WebhookList;
import io.quorumlb.lbctl.webhook.WebhookSet;
import io.quorumlb.lbctl.webhook.WebhookTestCommand;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The hierarchy of lbctl's commands. picocli reads the annotations of every registered command, which takes longer than
 * most RPCs, so only the commands named on the command line are registered.
 */
final class CommandTree {
    /** A heading of the top-level help, with its commands. */
    private record Section(String heading, List<Entry> entries) {
        Section(String heading, Entry... entries) {
            this(heading, List.of(entries));
        }
    }

    /** A command or a group of commands. */
    private sealed interface Entry {
        String name();
    }

    /**
     * A runnable command.
     *
     * @param command creates the object that picocli populates
     * @param hasArguments false if the command, as the last word of a line, can run without annotation scanning, whose first use in a process costs
     *     as much as an RPC
     */
    private record Verb(String name, Supplier<SessionCommand> command, boolean hasArguments) implements Entry {
        Verb(String name, Supplier<SessionCommand> command) {
            this(name, command, true);
        }

        static Verb withoutArguments(String name, Supplier<SessionCommand> command) {
            return new Verb(name, command, false);
        }
    }

    /**
     * A group of commands for one kind of object.
     *
     * @param verbs evaluated only if the group is used, because linking a constructor reference loads its class
     */
    private record Noun(String name, String description, Supplier<List<Verb>> verbs) implements Entry {}

    /** The option that every {@link WriteCommand} gets. */
    static final String DRY_RUN = "--dry-run";

    private static final String HELP = "help";

    private static final List<Section> SECTIONS = List.of(
            new Section(
                    "Status and troubleshooting",
                    Verb.withoutArguments("status", StatusCommand::new),
                    new Verb("top", Top::new),
                    new Verb("doctor", Doctor::new),
                    new Verb("trace", Trace::new),
                    new Verb("events", Events::new),
                    new Verb("watch", Watch::new),
                    new Noun("connection", "List and reset source NAT connections.", CommandTree::connection),
                    new Noun("neigh", "Inspect ARP/ND neighbours.", CommandTree::neigh)),
            new Section(
                    "Load balancing",
                    new Noun(
                            "service", "Manage services (a listener with its pool and members).", CommandTree::service),
                    new Noun("vip", "Inspect and move the VIPs that nodes own.", CommandTree::vip),
                    new Noun("lb", "Manage load balancers (named groups of VIPs).", CommandTree::lb),
                    new Noun("listener", "Manage listeners (VIP, protocol and port).", CommandTree::listener),
                    new Noun("prefix-list", "Manage the allow and deny lists of listeners.", CommandTree::prefixList),
                    new Noun("pool", "Manage pools and their slot tables.", CommandTree::pool),
                    new Noun("member", "Manage pool members (backend servers).", CommandTree::member),
                    new Noun("monitor", "Manage health monitors.", CommandTree::monitor),
                    new Noun("segment", "Manage segments (member networks).", CommandTree::segment)),
            new Section(
                    "Manifests",
                    new Verb("apply", Apply::new),
                    new Verb("diff", Diff::new),
                    new Verb("validate", Validate::new),
                    new Verb("export", Export::new),
                    new Verb("schema", Schema::new)),
            new Section(
                    "History",
                    new Verb("history", History::new),
                    new Verb("undo", Undo::new),
                    new Verb("audit", Audit::new)),
            new Section(
                    "Cluster administration",
                    new Noun("cluster", "Inspect and manage the cluster.", CommandTree::cluster),
                    new Noun("node", "Manage cluster nodes.", CommandTree::node),
                    new Noun("webhook", "Send state changes to HTTP receivers.", CommandTree::webhook),
                    new Verb("backup", Backup::new),
                    new Noun("ca", "Manage the CA and issue certificates.", CommandTree::ca)),
            new Section(
                    "Other",
                    new Noun("config", "Manage saved cluster connections.", CommandTree::config),
                    new Verb("completion", Completion::new),
                    new Noun("maglev", "Analyse slot tables offline.", CommandTree::maglev),
                    new Noun("dev", "Inject faults into an 'lbnode dev' cluster.", CommandTree::dev)));

    private static final List<Entry> ENTRIES =
            SECTIONS.stream().flatMap(section -> section.entries().stream()).toList();

    private CommandTree() {}

    private static List<Verb> connection() {
        return List.of(new Verb("list", ConnectionList::new), new Verb("reset", ConnectionResetCommand::new));
    }

    private static List<Verb> neigh() {
        return List.of(new Verb("list", NeighbourList::new));
    }

    private static List<Verb> service() {
        return List.of(
                new Verb("list", ServiceList::new),
                new Verb("show", ServiceShow::new),
                new Verb("create", ServiceCreate::new),
                new Verb("set", ServiceSet::new),
                new Verb("delete", ServiceDelete::new));
    }

    private static List<Verb> webhook() {
        return List.of(
                new Verb("list", WebhookList::new),
                new Verb("create", WebhookCreate::new),
                new Verb("set", WebhookSet::new),
                new Verb("test", WebhookTestCommand::new),
                new Verb("delete", WebhookDelete::new));
    }

    private static List<Verb> vip() {
        return List.of(
                new Verb("list", VipList::new),
                new Verb("move", VipMoveCommand::new),
                new Verb("prefer", VipPrefer::new),
                new Verb("rebalance", VipRebalance::new));
    }

    private static List<Verb> prefixList() {
        return List.of(
                new Verb("list", new PrefixListType()::listCommand),
                new Verb("show", new PrefixListType()::showCommand),
                new Verb("create", PrefixListCreate::new),
                new Verb("set", PrefixListSet::new),
                new Verb("add", PrefixListEdit.Add::new),
                new Verb("remove", PrefixListEdit.Remove::new),
                new Verb("delete", PrefixListDelete::new));
    }

    private static List<Verb> lb() {
        return List.of(
                new Verb("list", new LoadBalancerType()::listCommand),
                new Verb("show", new LoadBalancerType()::showCommand),
                new Verb("create", LbCreate::new),
                new Verb("set", LbSet::new),
                new Verb("delete", LbDelete::new));
    }

    private static List<Verb> listener() {
        return List.of(
                new Verb("list", new ListenerType()::listCommand),
                new Verb("show", new ListenerType()::showCommand),
                new Verb("create", ListenerCreate::new),
                new Verb("set", ListenerSet::new),
                new Verb("delete", ListenerDelete::new),
                new Verb("stats", ListenerStats::new));
    }

    private static List<Verb> pool() {
        return List.of(
                new Verb("list", new PoolType()::listCommand),
                new Verb("show", new PoolType()::showCommand),
                new Verb("create", PoolCreate::new),
                new Verb("set", PoolSet::new),
                new Verb("delete", PoolDelete::new),
                new Verb("slots", PoolSlots::new),
                new Verb("plan", PoolPlan::new),
                new Verb("wait", PoolWait::new),
                new Verb("override", PoolOverride::new),
                new Verb("promote", PoolPromote::new),
                new Verb("history", PoolHistory::new),
                new Verb("diff", PoolDiff::new),
                new Verb("rollback", PoolRollback::new),
                new Verb("compact", PoolCompact::new),
                new Verb("upgrade", PoolUpgrade::new),
                new Verb("member-setup", PoolMemberSetup::new));
    }

    private static List<Verb> member() {
        return List.of(
                new Verb("list", MemberList::new),
                new Verb("show", MemberShow::new),
                new Verb("create", MemberCreate::new),
                new Verb("set", MemberSet::new),
                new Verb("delete", MemberDelete::new),
                new Verb("drain", MemberDrain::new),
                new Verb("enable", MemberEnable::new),
                new Verb("weight", MemberWeight::new),
                new Verb("ramp", MemberRamp::new),
                new Verb("hold", MemberHoldCommand::new),
                new Verb("release", MemberRelease::new),
                new Verb("replace", MemberReplace::new),
                new Verb("run", MemberRun::new),
                new Verb("explain", MemberExplain::new),
                new Verb("stats", MemberStats::new));
    }

    private static List<Verb> monitor() {
        return List.of(
                new Verb("list", new HealthMonitorType()::listCommand),
                new Verb("show", new HealthMonitorType()::showCommand));
    }

    private static List<Verb> segment() {
        return List.of(
                new Verb("list", new SegmentType()::listCommand),
                new Verb("show", new SegmentType()::showCommand),
                new Verb("create", SegmentCreate::new),
                new Verb("set", SegmentSet::new),
                new Verb("delete", SegmentDelete::new));
    }

    private static List<Verb> cluster() {
        return List.of(
                Verb.withoutArguments("status", ClusterStatus::new),
                new Verb("leader", ClusterLeader::new),
                new Verb("transfer-leader", ClusterTransferLeader::new),
                new Verb("slot-function", ClusterSlotFunction::new),
                new Verb("failover-time", ClusterFailoverTime::new),
                new Verb("provisional-takeover", ClusterProvisionalTakeover::new),
                new Verb("recover", ClusterRecover::new));
    }

    private static List<Verb> node() {
        return List.of(
                new Verb("list", ClusterNodes::new),
                new Verb("add", NodeAdd::new),
                new Verb("remove", NodeRemove::new),
                new Verb("replace", NodeReplace::new),
                new Verb("promote", NodeSetRole.Promote::new),
                new Verb("demote", NodeSetRole.Demote::new),
                new Verb("maintenance", NodeMaintenanceCommand::new),
                new Verb("serve-alone", NodeServeAlone::new),
                new Verb("drops", NodeDrops::new));
    }

    private static List<Verb> ca() {
        return List.of(
                new Verb("init", CaInit::new),
                new Verb("issue", CaIssue::new),
                new Verb("renew", CaRenew::new),
                new Verb("request", CaRequest::new));
    }

    private static List<Verb> config() {
        return List.of(
                new Verb("list", ConfigList::new),
                new Verb("show", ConfigShow::new),
                new Verb("set-context", ConfigSetContext::new),
                new Verb("use-context", ConfigUseContext::new),
                new Verb("delete-context", ConfigDeleteContext::new));
    }

    private static List<Verb> maglev() {
        return List.of(new Verb("simulate", MaglevSimulate::new));
    }

    private static List<Verb> dev() {
        return List.of(
                new Verb("fail", DevFail::new),
                new Verb("freeze", DevFreeze::new),
                new Verb("heal", DevHeal::new),
                new Verb("faults", DevFaults::new));
    }

    /** Returns the names of the top-level commands under each heading of the help. */
    static SequencedMap<String, List<String>> sections() {
        SequencedMap<String, List<String>> names = new LinkedHashMap<>();
        SECTIONS.forEach(section -> names.put(
                section.heading(), section.entries().stream().map(Entry::name).toList()));
        return names;
    }

    /** Returns true if any argument is the name of a top-level command. */
    static boolean containsCommand(String... arguments) {
        SortedSet<String> words = new TreeSet<>(List.of(arguments));
        return ENTRIES.stream().anyMatch(entry -> words.contains(entry.name()));
    }

    /**
     * Rewrites 'help member list' and 'member help list' to 'member list --help', and aliases to their commands. Drops the help option after an
     * unknown command, so that the error lists the valid commands.
     */
    static String[] rewrite(String... arguments) {
        List<String> words = new ArrayList<>(List.of(arguments));
        int nouns = words.isEmpty() || noun(words.getFirst()).isEmpty() ? 0 : 1;
        if (words.size() > nouns && words.get(nouns).equals(HELP)) {
            words.remove(nouns);
            if (!words.contains(GlobalOptions.HELP_ALL)) {
                words.add("--help");
            }
        }
        CommandAliases.rewrite(words);
        if (isUnknown(words)) {
            words.removeAll(GlobalOptions.HELP);
        }
        return words.toArray(String[]::new);
    }

    private static boolean isUnknown(List<String> words) {
        if (words.isEmpty() || words.getFirst().startsWith("-")) {
            return false;
        }
        Optional<Noun> noun = noun(words.getFirst());
        return noun.isEmpty()
                ? !containsCommand(words.getFirst())
                : words.size() > 1
                        && !words.get(1).startsWith("-")
                        && noun.get().verbs().get().stream()
                                .noneMatch(verb -> verb.name().equals(words.get(1)));
    }

    /** Returns true if the name is that of a group of commands. */
    static boolean isNoun(String name) {
        return noun(name).isPresent();
    }

    /** Returns the names of a group's commands. */
    static List<String> verbs(String group) {
        return noun(group).stream()
                .flatMap(noun -> noun.verbs().get().stream())
                .map(Verb::name)
                .toList();
    }

    private static Optional<Noun> noun(String name) {
        return ENTRIES.stream()
                .filter(entry -> entry.name().equals(name))
                .filter(Noun.class::isInstance)
                .map(Noun.class::cast)
                .findFirst();
    }

    /** Registers all commands, with their help texts. */
    static void addAll(CommandLine root) {
        add(root, _ -> true, _ -> true);
    }

    /** Registers only the commands named in the arguments. */
    static void addNamed(CommandLine root, String... arguments) {
        add(
                root,
                new TreeSet<>(List.of(arguments))::contains,
                verb -> verb.hasArguments() || !verb.name().equals(arguments[arguments.length - 1]));
    }

    private static void add(CommandLine root, Predicate<String> named, Predicate<Verb> scanned) {
        for (Entry entry : ENTRIES) {
            if (named.test(entry.name())) {
                switch (entry) {
                    case Verb verb -> add(root, verb, scanned);
                    case Noun noun -> root.addSubcommand(noun.name(), group(noun, named, scanned));
                }
            }
        }
    }

    private static CommandLine group(Noun noun, Predicate<String> named, Predicate<Verb> scanned) {
        CommandSpec spec = CommandSpec.create().name(noun.name());
        spec.usageMessage().description(noun.description());
        CommandLine group = new CommandLine(spec);
        List<Verb> verbs = noun.verbs().get();
        // Without a verb the arguments are invalid or incomplete, and the user needs the full list.
        boolean all = verbs.stream().map(Verb::name).noneMatch(named);
        verbs.stream().filter(verb -> all || named.test(verb.name())).forEach(verb -> add(group, verb, scanned));
        return group;
    }

    private static void add(CommandLine parent, Verb verb, Predicate<Verb> scanned) {
        SessionCommand command = verb.command().get();
        parent.addSubcommand(verb.name(), scanned.test(verb) ? command : CommandSpec.wrapWithoutInspection(command));
        CommandSpec spec =
                Objects.requireNonNull(parent.getSubcommands().get(verb.name())).getCommandSpec();
        ServiceArguments.addOption(spec);
        if (command instanceof WriteCommand) {
            spec.addOption(OptionSpec.builder(DRY_RUN)
                    .type(boolean.class)
                    .description("Check the change and show its effect, without making it.")
                    .build());
        }
    }
}
