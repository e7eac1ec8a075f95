package io.quorumlb.node.cli;

import io.quorumlb.node.access.AccessSettings;
import io.quorumlb.node.config.NodeConfiguration;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code lbnode init}. {@link InitFlag} has its options. */
@Command(
        name = "init",
        description = {
            "Start a new cluster, or write this host's first configuration file.",
            "With --unused, run it once, on the first of the hosts that share a subnet: three, or two with --witness. It detects the interface,"
                    + " subnet and router, creates a CA, starts the node and prints the command for the other hosts."
                    + " Run it again to continue after an error, or for a new token.",
            "With --routed, it does the same for hosts in different subnets, whose routers speak BGP, and also configures BIRD.",
            "With --uplink and --segment, run it on each host that has dedicated interfaces and BGP. It only writes FILE,"
                    + " and on a terminal it prompts for missing values.",
            "The configuration uses TLS for clients and between nodes. init never overwrites a configuration, except"
                    + " the package's unedited example."
        },
        footer = {
            "  lbnode init --nodes 192.0.2.11,192.0.2.12,192.0.2.13 --unused 192.0.2.14,192.0.2.15,192.0.2.16",
            "  lbnode init --nodes 192.0.2.11,192.0.2.12 --unused 192.0.2.14,192.0.2.15 --witness 198.51.100.5",
            "  lbnode init --nodes 10.1.0.11,10.2.0.11,10.3.0.11 --routed 10.99.1.0/24",
            "  lbnode init --nodes n1=172.30.0.11,n2=172.30.0.12,n3=172.30.0.13 \\",
            "    --uplink eno2=192.0.2.11/24 --segment servers=eno3=10.20.0.11/24 --next-hop 192.0.2.1"
        })
final class InitCommand implements NodeCommand {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(arity = "0..1", paramLabel = "FILE", description = FILE_DESCRIPTION)
    private Path file = Path.of(DEFAULT_FILE);

    @Option(
            names = InitFlag.UNUSED,
            split = ",",
            hideParamSyntax = true,
            paramLabel = "ADDRESS,...",
            description = "One unused IPv4 address per node, in the order of --nodes, and for dual stack also one IPv6"
                    + " address per node. The nodes connect to members from them. They are checked by ARP and NDP.")
    private List<String> unused = new ArrayList<>();

    @Option(
            names = WitnessOption.FLAG,
            paramLabel = "[ID=]ADDRESS",
            description = "A further host that votes and probes but forwards nothing, so that two nodes can fail over."
                    + " It needs no Open vSwitch and may be in another subnet. With --uplink, give it on every host,"
                    + " and on the witness only together with --nodes. Default ID: witness.")
    private Optional<String> witness = Optional.empty();

    @Option(
            names = RoutedOptions.ROUTED,
            paramLabel = "PREFIX[,PREFIX6]",
            description =
                    "For hosts in different subnets: a prefix that is on no link, and for dual stack also an IPv6"
                            + " one. Each node gets an address from it, announces that by BGP, and connects to members from it.")
    private Optional<String> routed = Optional.empty();

    @Option(names = RoutedOptions.NODE_AS, paramLabel = "NUMBER", description = RoutedOptions.NODE_AS_HELP)
    private Optional<String> nodeAs = Optional.empty();

    @Override
    public ExitCode run(Environment environment) throws IOException, InterruptedException {
        Optional<WitnessOption> third = witness.map(WitnessOption::parse);
        var flat = new FlatInit(
                environment,
                file,
                InitFlag.given(spec),
                InitFlag.unused(unused),
                third,
                RoutedOptions.parse(routed, nodeAs));
        if (flat.applies()) {
            return flat.run();
        }
        var wizard = new ConfigurationWizard(environment);
        ConfigurationWizard.PendingFile pending =
                third.filter(it -> environment.host().get().addresses().contains(it.address()))
                                .isPresent()
                        ? wizard.prepareWitness(file, InitFlag.given(spec), third.get())
                        : wizard.prepare(
                                file,
                                InitFlag.given(spec),
                                template -> third.map(it -> it.addTo(template)).orElse(template));
        wizard.write(pending);
        NodeConfiguration configuration = pending.configuration();
        PrintStream out = environment.out();
        WitnessOption.warnIfMissing(configuration.nodes().size(), out);
        if (configuration.access() instanceof AccessSettings.Secured access && !Files.exists(access.certificate())) {
            out.printf(
                    "  next: issue a certificate with 'lbctl ca issue %s --for node --address %s' and copy node.crt, node.key and ca.crt to %s%n",
                    configuration.self(),
                    configuration.address(),
                    access.certificate().getParent());
        }
        out.printf("  then: run lbnode --check %1$s and lbnode setup %1$s, and start the node%n", file);
        return ExitCode.OK;
    }
}
