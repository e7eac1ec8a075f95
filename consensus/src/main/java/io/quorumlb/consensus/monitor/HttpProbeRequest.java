package io.quorumlb.consensus.monitor;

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
        if (!path.startsWith("/") || path.length() > PATH_LENGTH_MAX || !printable) {
            throw new IllegalArgumentException(
                    "monitor path '%s': must start with / and have at most %d printable ASCII characters without spaces"
                            .formatted(path, PATH_LENGTH_MAX));
        }
    }
}
