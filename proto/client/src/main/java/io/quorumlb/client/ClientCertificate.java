package io.quorumlb.client;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * A key manager for a single client certificate. A key store would also work, but it first encrypts the key in
 * thousands of rounds, which noticeably slows down a short-lived process.
 */
final class ClientCertificate extends X509ExtendedKeyManager {
    private static final String ALIAS = "client";

    private final PrivateKey key;
    private final List<X509Certificate> chain;
    private volatile Optional<String> withheldReason = Optional.empty();

    /**
     * Creates the key manager.
     *
     * @param chain the key's certificate followed by its issuers; not empty
     */
    ClientCertificate(PrivateKey key, List<X509Certificate> chain) {
        this.key = key;
        this.chain = List.copyOf(chain);
    }

    @Override
    public @Nullable String chooseClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
        withheldReason = findMismatch(keyTypes, issuers);
        return withheldReason.isEmpty() ? ALIAS : null;
    }

    private Optional<String> findMismatch(String[] keyTypes, Principal @Nullable [] issuers) {
        if (!Arrays.asList(keyTypes).contains(key.getAlgorithm())) {
            return Optional.of("has a key of type %s, but the node accepts %s"
                    .formatted(key.getAlgorithm(), String.join(", ", keyTypes)));
        }
        if (issuers == null || isSignedByOneOf(issuers)) {
            return Optional.empty();
        }
        return Optional.of(
                "is issued by %s, but the node accepts certificates issued by %s; if there is an intermediate CA, append its certificate to the file"
                        .formatted(
                                chain.getLast().getIssuerX500Principal(),
                                Stream.of(issuers).map(Principal::toString).collect(Collectors.joining(" and "))));
    }

    /**
     * Returns why the certificate was not presented, as a predicate for "the certificate ...". Empty if it was
     * presented or no node has requested it.
     */
    Optional<String> withheldReason() {
        return withheldReason;
    }

    /** An empty issuer list means that the node accepts any issuer. */
    private boolean isSignedByOneOf(Principal[] issuers) {
        return issuers.length == 0
                || chain.stream()
                        .map(X509Certificate::getIssuerX500Principal)
                        .anyMatch(Arrays.asList(issuers)::contains);
    }

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal @Nullable [] issuers) {
        return chooseClientAlias(new String[] {keyType}, issuers, null) == null ? null : new String[] {ALIAS};
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return key;
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return chain.toArray(X509Certificate[]::new);
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return null;
    }

    @Override
    public String @Nullable [] getServerAliases(String keyType, Principal @Nullable [] issuers) {
        return null;
    }
}
