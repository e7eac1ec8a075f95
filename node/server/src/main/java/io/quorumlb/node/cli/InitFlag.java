package io.quorumlb.node.cli;

import java.util.Arrays;
import java.util.Optional;

/** The inputs of {@code lbnode init}, each with its flag and its prompt. */
enum InitFlag {
    NODE("--node", "ID", "ID of this node"),
    CLUSTER("--cluster", "NAME", "Cluster name, the same on all nodes"),
    NODES("--nodes", "ID=ADDRESS,...", "All nodes, with the addresses at which they reach each other"),
    UPLINK("--uplink", "INTERFACE=ADDRESS/LENGTH,...", "Interface towards clients, with this node's local addresses"),
    SEGMENT(
            "--segment",
            "NAME=INTERFACE=ADDRESS/LENGTH,...",
            "A network with members: name, interface and this node's local addresses"),
    NEXT_HOP("--next-hop", "ADDRESS,...", "Router towards clients"),
    ACCESS("--access", "DIR", "Directory of node.crt, node.key and ca.crt");

    private final String flag;
    private final String syntax;
    private final String prompt;

    InitFlag(String flag, String syntax, String prompt) {
        this.flag = flag;
        this.syntax = syntax;
        this.prompt = prompt;
    }

    static Optional<InitFlag> of(String flag) {
        return Arrays.stream(values()).filter(one -> one.flag.equals(flag)).findFirst();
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
