package io.quorumlb.client.manifest;

/**
 * One file of a manifest.
 *
 * @param name the name of the file, for error messages
 * @param environment the sources of the file's secrets
 */
public record ManifestSource(String name, String text, ManifestEnvironment environment) {
    /** Omits the text, which may hold secrets. */
    @Override
    public String toString() {
        return "ManifestSource[" + name + "]";
    }
}
