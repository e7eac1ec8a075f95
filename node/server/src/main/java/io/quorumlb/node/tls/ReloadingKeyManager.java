package io.quorumlb.node.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * A key manager whose identity can be replaced. A handshake fetches the certificate and the key in separate calls, so
 * the previous identity is kept to give both from the same one.
 */
public final class ReloadingKeyManager extends X509ExtendedKeyManager {
    private final AtomicReference<Pair> pair;

    /** The two latest identities. The number is the alias of the current one. */
    private record Pair(long number, ServerIdentity current, Optional<ServerIdentity> previous) {}

    public ReloadingKeyManager(ServerIdentity first) {
        pair = new AtomicReference<>(new Pair(0, first, Optional.empty()));
    }

    /** Uses another identity for new handshakes. */
    void replace(ServerIdentity next) {
        pair.updateAndGet(old -> new Pair(old.number() + 1, next, Optional.of(old.current())));
    }

    public ServerIdentity current() {
        return pair.get().current();
    }

    private Optional<ServerIdentity> identity(String alias) {
        Pair now = pair.get();
        if (alias.equals(Long.toString(now.number()))) {
            return Optional.of(now.current());
        }
        return alias.equals(Long.toString(now.number() - 1)) ? now.previous() : Optional.empty();
    }

    private @Nullable String alias(String keyType) {
        Pair now = pair.get();
        return now.current().key().getAlgorithm().equals(keyType) ? Long.toString(now.number()) : null;
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
            String keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return alias(keyType);
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return alias(keyType);
    }

    @Override
    public String @Nullable [] getServerAliases(String keyType, Principal @Nullable [] issuers) {
        String alias = alias(keyType);
        return alias == null ? null : new String[] {alias};
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
        return identity(alias)
                .map(ServerIdentity::chain)
                .map(List::stream)
                .map(chain -> chain.toArray(X509Certificate[]::new))
                .orElse(null);
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        return identity(alias).map(ServerIdentity::key).orElse(null);
    }

    /** A node presents the same certificate as a client and as a server. */
    private @Nullable String alias(String[] keyTypes) {
        return Arrays.stream(keyTypes)
                .map(this::alias)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal @Nullable [] issuers) {
        return getServerAliases(keyType, issuers);
    }

    @Override
    public @Nullable String chooseEngineClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return alias(keyTypes);
    }

    @Override
    public @Nullable String chooseClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return alias(keyTypes);
    }
}
