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
    private static final String KIND = "CERTIFICATE REQUEST";

    private SigningRequest() {}

    /**
     * Returns the public key of a request.
     *
     * @throws io.quorumlb.lbctl.run.CommandFailure if the request is unreadable or its signature is invalid
     */
    static PublicKey owner(InputFile file) {
        byte[] encoded = PemFile.block(
                file, KIND, "the file contains no certificate request (-----BEGIN %s-----)".formatted(KIND));
        try {
            var request = new JcaPKCS10CertificationRequest(encoded);
            PublicKey owner = request.getPublicKey();
            if (request.isSignatureValid(new JcaContentVerifierProviderBuilder().build(owner))) {
                return owner;
            }
        } catch (IOException | GeneralSecurityException | OperatorCreationException | PKCSException e) {
            throw file.unfit("cannot parse the certificate request: " + e.getMessage());
        }
        throw file.unfit("the certificate request is not signed by its own key");
    }

    /** Returns a PEM request with the subject and all extensions. */
    static String text(Subject subject, KeyPair pair) {
        return Authority.attempt(() -> {
            var wanted = new ExtensionsGenerator();
            wanted.addExtension(Extension.extendedKeyUsage, false, Authority.purposes(subject.use()));
            if (!subject.hosts().isEmpty()) {
                wanted.addExtension(Extension.subjectAlternativeName, false, Authority.hosts(subject));
            }
            return PemFile.text(
                    KIND,
                    new JcaPKCS10CertificationRequestBuilder(subject.principal(), pair.getPublic())
                            .addAttribute(PKCSObjectIdentifiers.pkcs_9_at_extensionRequest, wanted.generate())
                            .build(Authority.signer(pair.getPrivate()))
                            .getEncoded());
        });
    }
}
