package io.quorumlb.lbctl.ca;

import io.quorumlb.lbctl.file.InputFile;
import io.quorumlb.lbctl.file.PemFile;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.EdECKey;
import java.security.interfaces.RSAKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** Who signs certificates: its own certificate, and the key of it. */
final class Authority {
    private static final int SERIAL_BITS = 127;
    private static final List<ASN1ObjectIdentifier> OF_THE_SIGNER =
            List.of(Extension.authorityKeyIdentifier, Extension.subjectKeyIdentifier);

    private final X509Certificate certificate;
    private final PrivateKey key;

    /** The certificates in the CA's file: its own first, then any issuers. */
    private final List<X509Certificate> bundle;

    private Authority(List<X509Certificate> bundle, PrivateKey key) {
        this.bundle = bundle;
        this.certificate = bundle.getFirst();
        this.key = key;
    }

    /** Makes an authority that signs itself. */
    static Authority make(KeyPair pair, X500Principal name, Period period) {
        return attempt(() -> {
            var builder = new JcaX509v3CertificateBuilder(
                    name, serial(), Date.from(period.from()), Date.from(period.until()), name, pair.getPublic());
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
            builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
            builder.addExtension(
                    Extension.subjectKeyIdentifier,
                    false,
                    new JcaX509ExtensionUtils().createSubjectKeyIdentifier(pair.getPublic()));
            return new Authority(List.of(signed(builder, pair.getPrivate())), pair.getPrivate());
        });
    }

    /**
     * Reads an authority, perhaps one that was not made here.
     *
     * @throws CommandFailure naming the file that does not fit
     */
    static Authority read(Path certificate, Path key) {
        var file = new InputFile("--ca", certificate.toString());
        List<X509Certificate> bundle = PemFile.certificates(file);
        X509Certificate own = bundle.getFirst();
        if (own.getBasicConstraints() < 0) {
            throw file.unfit("it is not the certificate of an authority");
        }
        var keyFile = new InputFile("--ca", key.toString());
        var authority = new Authority(bundle, PemFile.key(keyFile));
        if (!authority.isPair()) {
            throw keyFile.unfit("the key is not that of " + certificate);
        }
        return authority;
    }

    private boolean isPair() {
        return attempt(() -> {
            byte[] text = {1, 2, 3, 4};
            String algorithm = algorithm(key);
            if (!certificate.getPublicKey().getAlgorithm().equals(key.getAlgorithm())) {
                return false;
            }
            var signing = Signature.getInstance(algorithm);
            signing.initSign(key);
            signing.update(text);
            var checking = Signature.getInstance(algorithm);
            checking.initVerify(certificate.getPublicKey());
            checking.update(text);
            return checking.verify(signing.sign());
        });
    }

    X509Certificate certificate() {
        return certificate;
    }

    PrivateKey key() {
        return key;
    }

    /** Returns a certificate that this CA has signed, followed by the intermediate CAs above it, without the root. */
    List<X509Certificate> chain(X509Certificate leaf) {
        List<X509Certificate> chain = new ArrayList<>(List.of(leaf));
        while (true) {
            Optional<X509Certificate> issuer = bundle.stream()
                    .filter(ca -> !chain.contains(ca) && isSignedBy(chain.getLast(), ca) && !isSignedBy(ca, ca))
                    .findFirst();
            if (issuer.isEmpty()) {
                return chain;
            }
            chain.add(issuer.get());
        }
    }

    static boolean isSignedBy(X509Certificate certificate, X509Certificate issuer) {
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    /** Returns true if a certificate lists every host name and address of the subject. */
    static boolean covers(X509Certificate certificate, Subject subject) {
        GeneralNames listed = attempt(() -> GeneralNames.fromExtensions(
                new JcaX509CertificateHolder(certificate).getExtensions(), Extension.subjectAlternativeName));
        return listed != null
                && List.of(listed.getNames()).containsAll(List.of(hosts(subject).getNames()));
    }

    /** Fails if the authority has ended: what it signs now would be good for nobody. */
    void requireGood(Instant now) {
        Instant end = certificate.getNotAfter().toInstant();
        if (end.isBefore(now)) {
            throw new CommandFailure(
                    ExitCode.NO,
                    "the authority has ended at %s: 'lbctl ca renew' with its own ca.crt makes it good again; then give that file to all nodes and clients"
                            .formatted(end));
        }
    }

    /** Returns a certificate for the owner of a key; it ends with the authority at the latest. */
    X509Certificate certify(Subject subject, PublicKey owner, Period period) {
        return attempt(() -> {
            X509v3CertificateBuilder builder = builder(subject.principal(), owner, period);
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
            builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
            builder.addExtension(Extension.extendedKeyUsage, false, purposes(subject.use()));
            if (!subject.hosts().isEmpty()) {
                builder.addExtension(Extension.subjectAlternativeName, false, hosts(subject));
            }
            return signed(builder, key);
        });
    }

    /**
     * Returns a certificate that says the same of the same key, for another time.
     *
     * @throws CommandFailure if the authority has not signed the one before
     */
    X509Certificate renew(InputFile file, X509Certificate before, Period period) {
        boolean itself = before.getPublicKey().equals(certificate.getPublicKey());
        try {
            before.verify(certificate.getPublicKey());
        } catch (GeneralSecurityException _) {
            throw file.unfit("it is signed by %s, not by this authority, %s: name another --ca"
                    .formatted(
                            before.getIssuerX500Principal().getName(),
                            certificate.getSubjectX500Principal().getName()));
        }
        return attempt(() -> {
            X509v3CertificateBuilder builder = itself
                    ? new JcaX509v3CertificateBuilder(
                            before.getSubjectX500Principal(),
                            serial(),
                            Date.from(period.from()),
                            Date.from(period.until()),
                            before.getSubjectX500Principal(),
                            before.getPublicKey())
                    : builder(before.getSubjectX500Principal(), before.getPublicKey(), period);
            var holder = new JcaX509CertificateHolder(before);
            for (Object known : holder.getExtensionOIDs()) {
                if (known instanceof ASN1ObjectIdentifier id && (itself || !OF_THE_SIGNER.contains(id))) {
                    builder.addExtension(holder.getExtension(id));
                }
            }
            return signed(builder, key);
        });
    }

    private X509v3CertificateBuilder builder(X500Principal subject, PublicKey owner, Period wanted)
            throws GeneralSecurityException, IOException {
        Period period = wanted.within(certificate);
        var builder = new JcaX509v3CertificateBuilder(
                certificate, serial(), Date.from(period.from()), Date.from(period.until()), subject, owner);
        var identifiers = new JcaX509ExtensionUtils();
        builder.addExtension(Extension.subjectKeyIdentifier, false, identifiers.createSubjectKeyIdentifier(owner));
        builder.addExtension(Extension.authorityKeyIdentifier, false, ownIdentifier(identifiers));
        return builder;
    }

    /** By the key alone, so that what was signed stays good when the authority itself is renewed. */
    private AuthorityKeyIdentifier ownIdentifier(JcaX509ExtensionUtils identifiers) throws IOException {
        byte[] own = certificate.getExtensionValue(Extension.subjectKeyIdentifier.getId());
        return own == null
                ? identifiers.createAuthorityKeyIdentifier(certificate.getPublicKey())
                : new AuthorityKeyIdentifier(
                        SubjectKeyIdentifier.getInstance(JcaX509ExtensionUtils.parseExtensionValue(own))
                                .getKeyIdentifier());
    }

    /** Nodes call each other. */
    static ExtendedKeyUsage purposes(CertificateUse use) {
        return new ExtendedKeyUsage(
                use == CertificateUse.NODE
                        ? new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth}
                        : new KeyPurposeId[] {KeyPurposeId.id_kp_clientAuth});
    }

    static GeneralNames hosts(Subject subject) {
        return new GeneralNames(subject.hosts().stream()
                .map(host ->
                        new GeneralName(Subject.isAddress(host) ? GeneralName.iPAddress : GeneralName.dNSName, host))
                .toArray(GeneralName[]::new));
    }

    private static BigInteger serial() {
        return new BigInteger(SERIAL_BITS, new SecureRandom()).setBit(SERIAL_BITS);
    }

    private static X509Certificate signed(X509v3CertificateBuilder builder, PrivateKey key)
            throws GeneralSecurityException, OperatorCreationException {
        return new JcaX509CertificateConverter().getCertificate(builder.build(signer(key)));
    }

    static ContentSigner signer(PrivateKey key) throws OperatorCreationException {
        return new JcaContentSignerBuilder(algorithm(key)).build(key);
    }

    private static String algorithm(PrivateKey key) {
        return switch (key) {
            case EdECKey edwards -> edwards.getParams().getName();
            case RSAKey _ -> "SHA256withRSA";
            default -> "SHA256withECDSA";
        };
    }

    /** Work of the library, and all the ways in which it says that something failed. */
    interface Work<T> {
        T done() throws GeneralSecurityException, OperatorCreationException, IOException;
    }

    static <T> T attempt(Work<T> work) {
        try {
            return work.done();
        } catch (GeneralSecurityException | OperatorCreationException | IOException e) {
            throw new CommandFailure(ExitCode.USAGE, "this cannot be signed: " + e.getMessage());
        }
    }
}
