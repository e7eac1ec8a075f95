package io.quorumlb.lbctl.ca;

import io.quorumlb.ca.CertificateAuthority;
import io.quorumlb.ca.Validity;
import io.quorumlb.lbctl.file.AtomicFiles;
import io.quorumlb.lbctl.output.ExpiryText;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.proto.v1.CertificateRenewal;
import io.quorumlb.proto.v1.ClusterNode;
import io.quorumlb.proto.v1.ListNodesRequest;
import io.quorumlb.proto.v1.NodeCertificates;
import io.quorumlb.proto.v1.RenewCertificatesRequest;
import io.quorumlb.text.Pem;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import javax.security.auth.x500.X500Principal;

/** One run of {@code ca renew} for a running cluster: fetches the nodes' certificates, signs them again and delivers them. */
final class ClusterRenewal {
    /** The responding node waits for the other nodes, and then for the audit record. */
    private static final Duration EXTRA_TIME = Duration.ofSeconds(15);

    private final Session session;
    private final CaDirectory ca;
    private final Validity period;
    private final Instant now;
    private final SortedMap<String, String> errors = new TreeMap<>();

    ClusterRenewal(Session session, CaDirectory ca, Validity period, Instant now) {
        this.session = session;
        this.ca = ca;
        this.period = period;
        this.now = now;
    }

    ExitCode run() {
        CertificateAuthority authority = ca.read();
        session.allowLongerRequests(EXTRA_TIME);
        List<NodeCertificates> nodes = send(List.of());
        List<PresentedCertificate> presented = verify(nodes, authority.certificate());
        List<CertificateRenewal> renewals =
                presented.isEmpty() ? List.of() : sign(presented, extendIfNeeded(authority));
        var view = new RenewalView(
                renewals.isEmpty() ? nodes : send(renewals),
                renewals.stream().map(CertificateRenewal::getNode).toList(),
                errors);
        session.print(view.toStruct(), view);
        errors.forEach((node, error) -> session.report("node %s: %s".formatted(node, error)));
        return errors.isEmpty() ? ExitCode.SUCCESS : ExitCode.FAILURE;
    }

    private List<NodeCertificates> send(List<CertificateRenewal> renewals) {
        var request =
                RenewCertificatesRequest.newBuilder().addAllRenewals(renewals).build();
        List<NodeCertificates> nodes =
                session.query(stub -> stub.renewCertificates(request)).getNodesList();
        nodes.stream()
                .filter(node -> !node.getError().isEmpty())
                .forEach(node -> errors.putIfAbsent(node.getNode(), node.getError()));
        return nodes;
    }

    private List<PresentedCertificate> verify(List<NodeCertificates> nodes, X509Certificate issuer) {
        List<ClusterNode> members = session.query(stub -> stub.listNodes(ListNodesRequest.getDefaultInstance()))
                .getNodesList();
        List<PresentedCertificate> presented = new ArrayList<>();
        for (NodeCertificates node : nodes) {
            for (String chain : node.getChainsList()) {
                try {
                    ClusterNode member = members.stream()
                            .filter(listed -> listed.getId().equals(node.getNode()))
                            .findFirst()
                            .orElseThrow(() -> new CertificateException(
                                    "it is not a member of the cluster; see 'lbctl node list'"));
                    presented.add(PresentedCertificate.verify(member, chain, ca, issuer));
                } catch (GeneralSecurityException e) {
                    errors.putIfAbsent(node.getNode(), String.valueOf(e.getMessage()));
                }
            }
        }
        return presented;
    }

    /** Renews a CA that would expire first. A CA with another name may be the operator's own, with a deliberate expiry. */
    private CertificateAuthority extendIfNeeded(CertificateAuthority authority) {
        X509Certificate before = authority.certificate();
        if (!period.outlasts(before)
                || !CertificateAuthority.isSignedBy(before, before)
                || !before.getSubjectX500Principal()
                        .equals(new X500Principal("CN=" + CertificateAuthority.DEFAULT_NAME))) {
            return authority;
        }
        CertificateAuthority renewed = authority.renewed(Validity.UNLIMITED);
        AtomicFiles.write(List.of(CaDirectory.file(ca.certificate(), renewed.bundle())), AtomicFiles.Existing.REPLACED);
        session.report("%s no longer expires; give it to Prometheus, browsers and scripts, whose copy is valid until %s"
                .formatted(
                        ca.certificate(), ExpiryText.date(before.getNotAfter().toInstant())));
        return renewed;
    }

    private List<CertificateRenewal> sign(List<PresentedCertificate> presented, CertificateAuthority authority) {
        CaDirectory.requireNotExpired(authority, now);
        ca.expiryWarning(authority, period).ifPresent(session::report);
        List<CertificateRenewal> renewals = new ArrayList<>();
        for (PresentedCertificate before : presented) {
            if (!Validity.of(before.certificate()).equals(period.within(authority.certificate()))) {
                AtomicFiles.write(before.renewedCopies(authority, period), AtomicFiles.Existing.REPLACED);
                renewals.add(CertificateRenewal.newBuilder()
                        .setNode(before.node())
                        .setChain(Pem.text(authority.chain(authority.renew(before.certificate(), period))))
                        .build());
            }
        }
        return renewals;
    }
}
