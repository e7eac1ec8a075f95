package io.quorumlb.ca;

import io.quorumlb.text.Pem;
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
public final class SigningRequest {
    /** The label of a request's PEM block. */
    public static final String PEM_LABEL = "CERTIFICATE REQUEST";

    private SigningRequest() {}

    /**
     * Returns the public key of a request.
     *
     * @param encoded the request in DER
     * @throws CaException if the request is malformed or its signature is invalid
     */
    public static PublicKey publicKey(byte[] encoded) {
        try {
            var request = new JcaPKCS10CertificationRequest(encoded);
            PublicKey publicKey = request.getPublicKey();
            if (request.isSignatureValid(new JcaContentVerifierProviderBuilder().build(publicKey))) {
                return publicKey;
            }
        } catch (IOException | GeneralSecurityException | OperatorCreationException | PKCSException e) {
            throw new CaException("cannot parse the certificate request: " + e.getMessage());
        }
        throw new CaException("the certificate request is not signed by its own key");
    }

    /** Returns a PEM request with the subject and all extensions. */
    public static String create(Subject subject, KeyPair pair) {
        return CertificateAuthority.attempt(() -> {
            var extensions = new ExtensionsGenerator();
            extensions.addExtension(Extension.extendedKeyUsage, false, CertificateAuthority.purposes(subject.use()));
            if (!subject.hosts().isEmpty()) {
                extensions.addExtension(Extension.subjectAlternativeName, false, CertificateAuthority.hosts(subject));
            }
            return Pem.text(
                    PEM_LABEL,
                    new JcaPKCS10CertificationRequestBuilder(subject.principal(), pair.getPublic())
                            .addAttribute(PKCSObjectIdentifiers.pkcs_9_at_extensionRequest, extensions.generate())
                            .build(CertificateAuthority.signer(pair.getPrivate()))
                            .getEncoded());
        });
    }
}
