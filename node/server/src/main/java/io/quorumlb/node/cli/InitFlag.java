package io.quorumlb.node.cli;

import io.quorumlb.net.IpAddress;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The inputs of {@code lbnode init}, each with its option and its prompt. */
enum InitFlag {
    NODE("--node", "ID", "ID of this node", "Default: the host name."),
    CLUSTER("--cluster", "NAME", "Cluster name, the same on all nodes", "Default: lb."),
    NODES(
            "--nodes",
            "ID=ADDRESS,...",
            "All nodes, with the addresses at which they reach each other",
            "With --unused or --routed, the IDs are optional (n1, n2, ...) and this host comes first."),
    UPLINK(
            "--uplink",
            "INTERFACE=ADDRESS/LENGTH,...",
            "Interface towards clients, with this node's local addresses",
            ""),
    SEGMENT(
            "--segment",
            "NAME=INTERFACE=ADDRESS/LENGTH,...",
            "A network with members: name, interface and this node's local addresses",
            "Repeatable."),
    NEXT_HOP(
            "--next-hop",
            "ADDRESS,...",
            "Router towards clients",
            "At most one per address family. Default: a gateway of this host in the uplink's network."),
    ACCESS("--access", "DIR", "Directory of node.crt, node.key and ca.crt", "Default: /etc/quorumlb/access.");

    /** The option of a flat network. It has no prompt, because it selects other inputs. */
    static final String UNUSED = "--unused";

    private final String flag;
    private final String syntax;
    private final String prompt;
    private final String remark;

    InitFlag(String flag, String syntax, String prompt, String remark) {
        this.flag = flag;
        this.syntax = syntax;
        this.prompt = prompt;
        this.remark = remark;
    }

    /**
     * Adds all flags to a command. They take plain strings, so that the wizard can report all invalid values at once.
     */
    static void addOptions(CommandSpec command, Set<InitFlag> hidden) {
        for (InitFlag flag : values()) {
            command.addOption(OptionSpec.builder(flag.flag)
                    .paramLabel(flag.syntax)
                    .description((flag.prompt + ". " + flag.remark).strip())
                    .type(String.class)
                    .hidden(hidden.contains(flag))
                    .build());
        }
    }

    /** Returns the values of each flag on a parsed command line, in their order. */
    static Map<InitFlag, List<String>> given(CommandSpec command) {
        Map<InitFlag, List<String>> given = new EnumMap<>(InitFlag.class);
        for (InitFlag flag : values()) {
            List<String> values = command.findOption(flag.flag).stringValues();
            if (!values.isEmpty()) {
                given.put(flag, values);
            }
        }
        return given;
    }

    /** Parses the values of {@link #UNUSED}. */
    static List<IpAddress> unused(List<String> values) {
        List<IpAddress> addresses = new ArrayList<>();
        for (String value : values) {
            try {
                IpAddress address = IpAddress.parse(value);
                if (addresses.contains(address)) {
                    throw new IllegalArgumentException("%s is listed twice".formatted(address));
                }
                addresses.add(address);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("%s: %s".formatted(UNUSED, e.getMessage()), e);
            }
        }
        return addresses;
    }

    String flag() {
        return flag;
    }

    String syntax() {
        return syntax;
    }

    String prompt() {
        return prompt;
    }
}
