package io.quorumlb.node.setup;

import io.quorumlb.disk.DamagedFileException;
import io.quorumlb.disk.DurableFiles;
import io.quorumlb.disk.FileChecksum;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.network.LoopbackVips;
import io.quorumlb.linux.network.PolicyRouting;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.VipRouting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Gives the host the VIPs of the direct pools that it is a member of, and keeps it from using them in ARP. A file in the
 * data directory lists the VIPs for the next boot, and the former values of the sysctls. Not thread-safe.
 */
public final class LocalVips {
    /** The file's content: one line per VIP, and {@code KEY=VALUE} for each sysctl that the node has changed. */
    private record Saved(SortedSet<IpAddress> vips, Map<ArpSetting, Long> former) {}

    private final Path file;

    /** Creates the VIPs of the node with this data directory. */
    public LocalVips(Path data) {
        this.file = data.resolve("local-vips");
    }

    /** Returns true if a sysctl has been reset, so that the host would use one of these VIPs in ARP. This is cheap. */
    public static boolean leaksArp(Collection<IpAddress> vips) throws IOException {
        for (ArpSetting setting : ArpSetting.values()) {
            if (hasIpv4(vips) && !setting.hides(setting.read())) {
                return true;
            }
        }
        return false;
    }

    /** Returns true if the sysctls suit these VIPs and the host's interfaces. */
    public static boolean hasArpSettings(Collection<IpAddress> vips) throws IOException, LinuxException {
        return missingSettings(vips).isEmpty();
    }

    /**
     * Makes the host hold exactly these VIPs, now and after a boot. The last IPv4 VIP takes the sysctls with it. A VIP is
     * local only while its routing is in place, or the host would reset its own connections to the VIP.
     */
    public void set(SortedSet<IpAddress> vips, VipRouting routing) throws IOException, LinuxException {
        Map<ArpSetting, Long> former = load().former();
        for (ArpSetting setting : missingSettings(vips).keySet()) {
            long present = setting.read();
            if (!setting.isOwn(present) || !former.containsKey(setting)) {
                former.put(setting, present);
            }
        }
        save(new Saved(vips, former));
        for (IpAddress vip : LoopbackVips.read()) {
            if (!vips.contains(vip)) {
                LoopbackVips.remove(vip);
            }
        }
        hide(vips);
        try {
            PolicyRouting.set(routing);
        } finally {
            // The servers need their VIPs even if the host cannot be a client.
            add(vips);
        }
        if (!hasIpv4(vips)) {
            for (var setting : former.entrySet()) {
                if (setting.getKey().isOwn(setting.getKey().read())) {
                    setting.getKey().write(setting.getValue());
                }
            }
            save(new Saved(vips, Map.of()));
        }
    }

    /** Returns the VIPs that the host gets at its next boot. Fails if damage may have changed an address. */
    public SortedSet<IpAddress> saved() throws IOException {
        Optional<String> damage = damage();
        if (damage.isPresent()) {
            throw new IOException("%s; start the controller, which writes it again".formatted(damage.get()));
        }
        return load().vips();
    }

    /** Adds the {@link #saved} VIPs. */
    public void restore() throws IOException {
        try {
            SortedSet<IpAddress> vips = saved();
            hide(vips);
            add(vips);
        } catch (LinuxException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Reverts everything. Returns false if there was nothing to revert. */
    public boolean remove() throws IOException {
        try {
            boolean present = Files.exists(file) || !LoopbackVips.read().isEmpty();
            set(new TreeSet<>(), VipRouting.NONE);
            return present;
        } catch (LinuxException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static void hide(SortedSet<IpAddress> vips) throws IOException, LinuxException {
        for (var setting : missingSettings(vips).entrySet()) {
            setting.getKey().write(setting.getValue());
        }
    }

    private static void add(SortedSet<IpAddress> vips) throws LinuxException {
        SortedSet<IpAddress> present = LoopbackVips.read();
        for (IpAddress vip : vips) {
            if (!present.contains(vip)) {
                LoopbackVips.add(vip);
            }
        }
    }

    private static Map<ArpSetting, Long> missingSettings(Collection<IpAddress> vips)
            throws IOException, LinuxException {
        Map<ArpSetting, Long> missing = new EnumMap<>(ArpSetting.class);
        for (ArpSetting setting : hasIpv4(vips) ? List.of(ArpSetting.values()) : List.<ArpSetting>of()) {
            long present = setting.read();
            long required = setting.required(present, vips);
            if (required != present) {
                missing.put(setting, required);
            }
        }
        return missing;
    }

    private static boolean hasIpv4(Collection<IpAddress> vips) {
        return vips.stream().anyMatch(vip -> vip.family() == IpFamily.IPV4);
    }

    private Optional<String> damage() throws IOException {
        try {
            byte[] _ = FileChecksum.TEXT.read(file);
            return Optional.empty();
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (DamagedFileException e) {
            return Optional.ofNullable(e.getMessage());
        }
    }

    private Saved load() throws IOException {
        var saved = new Saved(new TreeSet<>(), new EnumMap<>(ArpSetting.class));
        for (String line :
                Files.exists(file) ? Files.readAllLines(file, StandardCharsets.ISO_8859_1) : List.<String>of()) {
            try {
                parse(line.strip(), saved);
            } catch (IllegalArgumentException _) {
                // The checksum, or a damaged line, which the controller writes again.
            }
        }
        return saved;
    }

    private static void parse(String line, Saved saved) {
        for (ArpSetting setting : ArpSetting.values()) {
            if (line.startsWith(setting.key + "=")) {
                saved.former().put(setting, Long.parseLong(line.substring(setting.key.length() + 1)));
                return;
            }
        }
        saved.vips().add(IpAddress.parse(line));
    }

    private void save(Saved saved) throws IOException {
        var text = new StringBuilder();
        saved.vips().forEach(vip -> text.append(vip).append('\n'));
        saved.former().forEach((setting, value) -> text.append(setting.key + "=" + value + "\n"));
        if (text.isEmpty()) {
            Files.deleteIfExists(file);
        } else if (!saved.equals(load()) || damage().isPresent()) {
            DurableFiles.replace(file, FileChecksum.TEXT.add(text.toString().getBytes(StandardCharsets.US_ASCII)));
        }
    }
}
