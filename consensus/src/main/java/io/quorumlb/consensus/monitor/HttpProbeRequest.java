package io.quorumlb.consensus.monitor;

import io.quorumlb.net.SecretHeaders;
import io.quorumlb.net.SecretPaths;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The request that an HTTP probe sends.
 *
 * @param method the method; the request has no body
 * @param path starts with a slash; at most 1024 printable ASCII characters without spaces
 * @param headers added to the default headers, or replacing them
 */
public record HttpProbeRequest(HttpMethod method, String path, HttpHeaders headers) {
    private static final int PATH_LENGTH_MAX = 1024;

    /** Validates the path. */
    public HttpProbeRequest {
        boolean printable = path.chars().allMatch(c -> c > ' ' && c < 127);
        // A mask does not count, so that masking a short secret cannot exceed the limit.
        int length = path.length() - (path.endsWith(SecretHeaders.OMITTED) ? SecretHeaders.OMITTED.length() : 0);
        if (!path.startsWith("/") || length > PATH_LENGTH_MAX || !printable) {
            throw new IllegalArgumentException(
                    "monitor path '%s': must start with / and have at most %d printable ASCII characters without spaces"
                            .formatted(SecretPaths.masked(path), PATH_LENGTH_MAX));
        }
    }

    /** Returns the secret parts of the request. */
    public List<String> secrets() {
        return Stream.concat(
                        Stream.of(SecretPaths.secret(path)),
                        headers.values().entrySet().stream()
                                .filter(header -> SecretHeaders.isSecret(header.getKey()))
                                .map(Map.Entry::getValue))
                .toList();
    }

    /** Omits the secrets, which must not reach logs or error messages. */
    @Override
    public String toString() {
        return "%s %s %s".formatted(method, SecretPaths.masked(path), headers);
    }
}
