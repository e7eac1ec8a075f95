package io.quorumlb.lbctl.ca;

import io.quorumlb.ca.CertificateUse;
import io.quorumlb.ca.Subject;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that define a certificate's subject. */
final class SubjectOptions {
    @Parameters(
            paramLabel = "NAME",
            description = "Node ID as in node.yaml, or the client name to record in the audit log.")
    private String name = "";

    @Option(
            names = "--for",
            required = true,
            paramLabel = "ROLE",
            description =
                    "Holder of the certificate: node, or a client role (viewer, tenant, operator, deployer or admin).")
    private CertificateUse use = CertificateUse.VIEWER;

    @Option(
            names = "--address",
            split = ",",
            paramLabel = "ADDRESS",
            description =
                    "Addresses and host names at which clients reach the node, in addition to NAME and localhost.")
    private List<String> addresses = new ArrayList<>();

    @Option(
            names = "--selector",
            paramLabel = "LABELS",
            description = "With --for tenant: the labels of the objects that it may write, for example team=web.")
    private String selector = "";

    /** Returns the subject. */
    Subject read() {
        return Subject.of(name, use, addresses).confinedTo(selector);
    }
}
