package io.quorumlb.linux.datapath;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Compares the releases of Linux, such as {@code 6.1.0-28-amd64}. */
final class KernelRelease {
    private static final Pattern RELEASE = Pattern.compile("(\\d+)\\.(\\d+).*");

    private KernelRelease() {}

    /** Returns the release of the running kernel. */
    static String current() {
        return System.getProperty("os.version", "");
    }

    /** Returns false for a release that is older or has no number. */
    static boolean isAtLeast(String release, int major, int minor) {
        Matcher number = RELEASE.matcher(release);
        return number.matches()
                && (Integer.parseInt(number.group(1)) > major
                        || (Integer.parseInt(number.group(1)) == major && Integer.parseInt(number.group(2)) >= minor));
    }
}
