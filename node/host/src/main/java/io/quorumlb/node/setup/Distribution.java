package io.quorumlb.node.setup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A family of Linux distributions, with the names and paths in which the families differ. */
public enum Distribution {
    /** Debian, Ubuntu and their derivatives. */
    DEBIAN,
    /** RHEL, its rebuilds and Fedora. */
    RED_HAT,
    OTHER;

    /** Returns the family of this host. */
    public static Distribution current() {
        return read(Path.of("/etc/os-release"));
    }

    /** Returns the family that an os-release(5) file names; {@link #OTHER} if it is unreadable. */
    static Distribution read(Path osRelease) {
        List<String> ids;
        try {
            ids = Files.readAllLines(osRelease, StandardCharsets.ISO_8859_1).stream()
                    .filter(line -> line.startsWith("ID=") || line.startsWith("ID_LIKE="))
                    .flatMap(line -> Stream.of(line.split("[=\"'\\s]+", -1)))
                    .toList();
        } catch (IOException _) {
            return OTHER;
        }
        if (ids.contains("debian") || ids.contains("ubuntu")) {
            return DEBIAN;
        }
        return ids.contains("rhel") || ids.contains("fedora") ? RED_HAT : OTHER;
    }

    /** Returns the systemd unit that runs both daemons of Open vSwitch. */
    public String switchUnit() {
        return this == DEBIAN ? "openvswitch-switch.service" : "openvswitch.service";
    }

    /** Returns the instruction for installing Open vSwitch, as part of an error message. */
    public String switchInstallation() {
        return switch (this) {
            case DEBIAN -> "run 'apt install openvswitch-switch'";
            case RED_HAT ->
                "enable its repository (Fast Datapath on RHEL, 'dnf install centos-release-nfv-openvswitch' on a rebuild),"
                        + " run 'dnf install openvswitch3.5'";
            case OTHER -> "install version 3.1 or newer";
        };
    }

    /** Returns the instruction for installing BIRD, as part of an error message. */
    public String birdInstallation() {
        return switch (this) {
            case DEBIAN -> "run 'apt install bird2'";
            case RED_HAT -> "enable EPEL, run 'dnf install bird'";
            case OTHER -> "install version 2";
        };
    }

    /** Returns the file that bird.service loads. */
    public Path birdFile() {
        return Path.of(this == DEBIAN ? "/etc/bird/bird.conf" : "/etc/bird.conf");
    }

    /** Returns the file that nftables.service loads. */
    public Path nftablesFile() {
        return Path.of(this == RED_HAT ? "/etc/sysconfig/nftables.conf" : "/etc/nftables.conf");
    }
}
