package io.quorumlb.node.setup;

import io.quorumlb.disk.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The drop-in that takes all capabilities from the unit {@code quorumlb-node} on a witness. One unit serves both kinds
 * of node, so that restarts, upgrades and logs work alike.
 *
 * @param file the drop-in; its name sorts before the file of {@code systemctl edit}
 */
public record WitnessUnit(Path file, Systemctl systemctl) {
    /** The drop-in of this host. */
    public static final WitnessUnit SYSTEM =
            new WitnessUnit(Path.of("/etc/systemd/system/quorumlb-node.service.d/50-witness.conf"), Systemctl.SYSTEM);

    private static final String TEXT = """
        # Written by 'lbnode setup', because node.yaml makes this node a witness.
        [Unit]
        Description=quorumlb witness

        [Service]
        AmbientCapabilities=
        CapabilityBoundingSet=
        ReadWritePaths=
        ReadWritePaths=/run/quorumlb
        RestrictAddressFamilies=~AF_PACKET
        """;

    /** Returns true if the drop-in is present with this version's content. */
    public boolean isInstalled() throws IOException {
        return Files.exists(file) && Files.readString(file).equals(TEXT);
    }

    /** Writes the drop-in. Returns false if it was installed already. */
    public boolean install() throws IOException {
        if (isInstalled()) {
            return false;
        }
        DurableFiles.createDirectories(file.resolveSibling(""));
        DurableFiles.replace(file, TEXT.getBytes(StandardCharsets.UTF_8));
        systemctl.reloadUnitFiles();
        return true;
    }

    /** Deletes the drop-in. Returns false if there was none. */
    public boolean remove() throws IOException {
        if (!Files.deleteIfExists(file)) {
            return false;
        }
        systemctl.reloadUnitFiles();
        return true;
    }
}
