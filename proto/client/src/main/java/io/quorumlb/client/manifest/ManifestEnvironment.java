package io.quorumlb.client.manifest;

import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The sources of a manifest's secrets and addresses. The author of a manifest can read all of them through it.
 *
 * @param manifest the manifest's file, against whose directory relative paths are resolved
 * @param variables the environment variables
 * @param resolver returns the addresses of a host name; none if it is unknown
 */
public record ManifestEnvironment(
        Path manifest, Map<String, String> variables, Function<String, List<InetAddress>> resolver) {
    /** Returns an environment with this host's resolver. */
    public static ManifestEnvironment of(Path manifest, Map<String, String> variables) {
        return new ManifestEnvironment(manifest, variables, HostNames::lookUp);
    }

    /** Omits the variables, which hold secrets. */
    @Override
    public String toString() {
        return "ManifestEnvironment[" + manifest + "]";
    }
}
