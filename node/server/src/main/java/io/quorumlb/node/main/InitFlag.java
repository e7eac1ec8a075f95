package io.quorumlb.node.main;

import java.util.Arrays;
import java.util.Optional;

/** What {@code lbnode init} has to know, and asks for at a terminal. */
enum InitFlag {
    NODE("--node", "ID", "Id of this node"),
    CLUSTER("--cluster", "NAME", "Name of the cluster, the same on all nodes"),
    NODES("--nodes", "ID=ADDRESS,...", "All nodes with the addresses by which they reach each other"),
    UPLINK(
            "--uplink",
            "INTERFACE=ADDRESS/LENGTH,...",
            "Interface towards clients, with this node's own addresses there"),
    SEGMENT(
            "--segment",
            "NAME=INTERFACE=ADDRESS/LENGTH,...",
            "A network with members: its name, interface, and this node's own addresses there"),
    NEXT_HOP("--next-hop", "ADDRESS,...", "Router towards clients"),
    ACCESS("--access", "DIR", "Folder of node.crt, node.key and ca.crt");

    private final String flag;
    private final String form;
    private final String question;

    InitFlag(String flag, String form, String question) {
        this.flag = flag;
        this.form = form;
        this.question = question;
    }

    static Optional<InitFlag> of(String flag) {
        return Arrays.stream(values()).filter(one -> one.flag.equals(flag)).findFirst();
    }

    String flag() {
        return flag;
    }

    String form() {
        return form;
    }

    String question() {
        return question;
    }
}
