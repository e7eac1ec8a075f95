package io.quorumlb.node.cli;

import io.quorumlb.node.access.AccessSettings;
import io.quorumlb.node.config.NodeConfiguration;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code lbnode init}. {@link InitFlag} has its options. */
@Command(
        name = "init",
        description = {
            "Write the first configuration file for this host.",
            "The configuration uses TLS for clients and between nodes. On a terminal, init prompts for missing values."
                    + " It never overwrites a file, except the package's unedited example."
        },
        footer = {
            "  lbnode init",
            "  lbnode init --nodes n1=172.30.0.11,n2=172.30.0.12,n3=172.30.0.13 \\",
            "    --uplink eno2=192.0.2.11/24 --segment servers=eno3=10.20.0.11/24 --next-hop 192.0.2.1"
        })
final class InitCommand implements NodeCommand {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(arity = "0..1", paramLabel = "FILE", description = FILE_DESCRIPTION)
    private Path file = Path.of(DEFAULT_FILE);

    @Override
    public ExitCode run(Environment environment) throws IOException {
        var wizard = new ConfigurationWizard(environment);
        ConfigurationWizard.PendingFile pending = wizard.prepare(file, InitFlag.given(spec));
        wizard.write(pending);
        NodeConfiguration configuration = pending.configuration();
        PrintStream out = environment.out();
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
