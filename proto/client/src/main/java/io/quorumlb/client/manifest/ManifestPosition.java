package io.quorumlb.client.manifest;

/**
 * A place in a manifest.
 *
 * @param line counted from 1
 */
public record ManifestPosition(String file, int line) {
    /** Returns {@code FILE:LINE}. */
    @Override
    public String toString() {
        return file + ":" + line;
    }
}
