package io.quorumlb.node.runtime;

import io.quorumlb.proto.v1.ClusterSnapshot;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;

/**
 * Runs the slowest class initializers of a start on another thread, while the main thread reads the configuration and
 * has nothing to share with a second CPU. No class archive can hold their results.
 */
public final class Preload {
    private Preload() {}

    /** Starts the thread. Call it before the first use of TLS. */
    public static void start() {
        // Each copy of Netty tests the JDK by encrypting a dummy key with 10,000 rounds. A node stores no key that way.
        System.getProperties().putIfAbsent("keystore.pkcs12.keyPbeIterationCount", "1");
        Thread.ofPlatform().daemon().name("preload").start(Preload::run);
    }

    /** In the order in which the main thread needs them. */
    private static void run() {
        try {
            // Computes the curve's table, which every signature uses.
            var generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            var _ = generator.generateKeyPair();
        } catch (GeneralSecurityException _) {
            // Loading the certificates reports a missing algorithm, if the node needs it.
        }
        var _ = ClusterSnapshot.getDescriptor();
        var _ = ControlServiceGrpc.getServiceDescriptor();
    }
}
