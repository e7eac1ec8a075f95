package io.quorumlb.lbctl.ca;

import io.quorumlb.lbctl.file.InputFile;
import io.quorumlb.lbctl.file.PemFile;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.ExtensionsGenerator;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentVerifierProviderBuilder;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequest;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;

/** Reads and creates certificate signing requests (PKCS #10), which keep the private key with its owner. */
final class SigningRequest {
    private static final String PEM_LABEL = "CERTIFICATE REQUEST";

    private SigningRequest() {}

    /**
     * Returns the public key of a request.
     *
     * @throws io.quorumlb.lbctl.run.CommandFailure if the request is unreadable or its signature is invalid
     */
    static PublicKey readPublicKey(InputFile file) {
        byte[] encoded = PemFile.block(
                file, PEM_LABEL, "the file contains no certificate request (-----BEGIN %s-----)".formatted(PEM_LABEL));
        try {
            var request = new JcaPKCS10CertificationRequest(encoded);
            PublicKey publicKey = request.getPublicKey();
            if (request.isSignatureValid(new JcaContentVerifierProviderBuilder().build(publicKey))) {
                return publicKey;
            }
        } catch (IOException | GeneralSecurityException | OperatorCreationException | PKCSException e) {
            throw file.invalid("cannot parse the certificate request: " + e.getMessage());
        }
        throw file.invalid("the certificate request is not signed by its own key");
    }

    /** Returns a PEM request with the subject and all extensions. */
    static String create(Subject subject, KeyPair pair) {
        return CertificateAuthority.attempt(() -> {
            var extensions = new ExtensionsGenerator();
            extensions.addExtension(Extension.extendedKeyUsage, false, CertificateAuthority.purposes(subject.use()));
            if (!subject.hosts().isEmpty()) {
                extensions.addExtension(Extension.subjectAlternativeName, false, CertificateAuthority.hosts(subject));
            }
            return PemFile.text(
                    PEM_LABEL,
                    new JcaPKCS10CertificationRequestBuilder(subject.principal(), pair.getPublic())
                            .addAttribute(PKCSObjectIdentifiers.pkcs_9_at_extensionRequest, extensions.generate())
                            .build(CertificateAuthority.signer(pair.getPrivate()))
                            .getEncoded());
        });
    }
}
