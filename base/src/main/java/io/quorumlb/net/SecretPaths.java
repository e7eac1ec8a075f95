package io.quorumlb.net;

/**
 * Decides which part of a probe's request path is secret: everything from the first query, path parameter, fragment or
 * user info on.
 */
public final class SecretPaths {
    private SecretPaths() {}

    /** Returns the secret end of a path; empty if it has none. */
    public static String secret(String path) {
        for (int at = 0; at < path.length(); at++) {
            if ("?;#".indexOf(path.charAt(at)) >= 0) {
                return path.substring(at + 1);
            }
            if (path.startsWith(SecretHeaders.OMITTED, at) || beginsUserInfo(path, at)) {
                return path.substring(at);
            }
        }
        return "";
    }

    /** A password may contain any character, so after the two slashes of an authority every later {@code @} counts. */
    private static boolean beginsUserInfo(String path, int at) {
        if (at > 0 && path.charAt(at - 1) != '/') {
            return false;
        }
        int end = at;
        boolean authority = path.startsWith("//", at - 2);
        while (end < path.length() && (authority || "/?".indexOf(path.charAt(end)) < 0)) {
            if (path.charAt(end++) == '@') {
                return true;
            }
        }
        return false;
    }

    /** Returns the path with the given text in place of its secret, if it has one. */
    public static String replaceSecret(String path, String text) {
        int length = secret(path).length();
        return length == 0 ? path : path.substring(0, path.length() - length) + text;
    }

    /** Returns the path as a message or a log may show it. */
    public static String masked(String path) {
        return replaceSecret(path, SecretHeaders.OMITTED);
    }

    /** Returns true if the path has a mask anywhere. No URL contains its angle brackets. */
    public static boolean hasMask(String path) {
        return path.contains(SecretHeaders.OMITTED);
    }
}
