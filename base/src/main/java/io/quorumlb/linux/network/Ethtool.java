package io.quorumlb.linux.network;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.Libc;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.netlink.Netlink;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The ethtool ioctls for the features of a network interface (linux/ethtool.h). */
final class Ethtool {
    private static final int SOCK_DGRAM_CLOEXEC = 0x80002;
    private static final int SIOCETHTOOL = 0x8946;
    private static final int IFREQ_BYTES = 40;
    private static final int IFNAMSIZ = 16;

    private static final int ETHTOOL_GTXCSUM = 0x16;
    private static final int ETHTOOL_STXCSUM = 0x17;
    private static final int ETHTOOL_GSTRINGS = 0x1b;
    private static final int ETHTOOL_GSSET_INFO = 0x37;
    private static final int ETHTOOL_GFEATURES = 0x3a;
    private static final int ETHTOOL_SFEATURES = 0x3b;
    private static final int ETH_SS_FEATURES = 4;
    private static final int ETH_GSTRING_LEN = 32;

    /** Most requests start with two 32-bit words: the command, then a value or a length. */
    private static final int HEADER_WORDS = 2;
    /** {@code ethtool_get_features_block}: available, requested, active, never_changed. */
    private static final int GET_BLOCK_WORDS = 4;
    /** {@code ethtool_set_features_block}: valid, requested. */
    private static final int SET_BLOCK_WORDS = 2;

    private Ethtool() {}

    /**
     * Returns the state of every feature, by the kernel's name for it, such as {@code rx-gro-hw}.
     *
     * @throws LinuxException if there is no such interface
     */
    static SortedMap<String, Offload.State> features(String name) throws LinuxException {
        try (Arena arena = Arena.ofConfined()) {
            List<String> names = featureNames(arena, name);
            MemorySegment request = request(arena, ETHTOOL_GFEATURES, blocks(names), blocks(names) * GET_BLOCK_WORDS);
            ioctl(arena, name, request);
            SortedMap<String, Offload.State> features = new TreeMap<>();
            for (int bit = 0; bit < names.size(); bit++) {
                int block = HEADER_WORDS + bit / Integer.SIZE * GET_BLOCK_WORDS;
                int mask = 1 << (bit % Integer.SIZE);
                boolean available = (request.getAtIndex(JAVA_INT, block) & mask) != 0;
                boolean requested = (request.getAtIndex(JAVA_INT, block + 1L) & mask) != 0;
                boolean active = (request.getAtIndex(JAVA_INT, block + 2L) & mask) != 0;
                Offload.State ifActive = available && requested ? Offload.State.ON : Offload.State.FIXED_ON;
                features.put(names.get(bit), active ? ifActive : Offload.State.OFF);
            }
            return features;
        }
    }

    /**
     * Requests a state for one feature. The kernel ignores the request for a fixed feature, so read the result back.
     *
     * @throws LinuxException if there is no such interface, or the process lacks {@code CAP_NET_ADMIN}
     */
    static void setFeature(String name, String feature, boolean on) throws LinuxException {
        try (Arena arena = Arena.ofConfined()) {
            List<String> names = featureNames(arena, name);
            int bit = names.indexOf(feature);
            if (bit < 0) {
                return;
            }
            MemorySegment request = request(arena, ETHTOOL_SFEATURES, blocks(names), blocks(names) * SET_BLOCK_WORDS);
            int block = HEADER_WORDS + bit / Integer.SIZE * SET_BLOCK_WORDS;
            int mask = 1 << (bit % Integer.SIZE);
            request.setAtIndex(JAVA_INT, block, mask);
            request.setAtIndex(JAVA_INT, block + 1L, on ? mask : 0);
            ioctl(arena, name, request);
        }
    }

    /** Returns true if any of the TX checksum features is active. */
    static boolean txChecksums(String name) throws LinuxException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment request = request(arena, ETHTOOL_GTXCSUM, 0, 0);
            ioctl(arena, name, request);
            return request.getAtIndex(JAVA_INT, 1) != 0;
        }
    }

    /** Sets all TX checksum features at once. */
    static void setTxChecksums(String name, boolean on) throws LinuxException {
        try (Arena arena = Arena.ofConfined()) {
            ioctl(arena, name, request(arena, ETHTOOL_STXCSUM, on ? 1 : 0, 0));
        }
    }

    /** Returns the names in bit order. The bit numbers differ between kernel versions; the names do not. */
    private static List<String> featureNames(Arena arena, String name) throws LinuxException {
        // ethtool_sset_info: a 64-bit mask of string sets, then the size of each.
        MemorySegment info = request(arena, ETHTOOL_GSSET_INFO, 0, 3);
        info.setAtIndex(JAVA_LONG, 1, 1L << ETH_SS_FEATURES);
        ioctl(arena, name, info);
        int count = info.getAtIndex(JAVA_INT, HEADER_WORDS + 2);
        // ethtool_gstrings: the number of strings, then the strings.
        MemorySegment strings =
                request(arena, ETHTOOL_GSTRINGS, ETH_SS_FEATURES, 1 + count * ETH_GSTRING_LEN / Integer.BYTES);
        strings.setAtIndex(JAVA_INT, HEADER_WORDS, count);
        ioctl(arena, name, strings);
        List<String> names = new ArrayList<>();
        for (int bit = 0; bit < count; bit++) {
            names.add(strings.getString((HEADER_WORDS + 1L) * Integer.BYTES + (long) bit * ETH_GSTRING_LEN));
        }
        return names;
    }

    private static int blocks(List<String> names) {
        return Math.ceilDiv(names.size(), Integer.SIZE);
    }

    private static MemorySegment request(Arena arena, int command, int argument, int payloadWords) {
        MemorySegment request = arena.allocate((long) (HEADER_WORDS + payloadWords) * Integer.BYTES, Long.BYTES);
        request.setAtIndex(JAVA_INT, 0, command);
        request.setAtIndex(JAVA_INT, 1, argument);
        return request;
    }

    private static void ioctl(Arena arena, String name, MemorySegment request) throws LinuxException {
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        if (bytes.length >= IFNAMSIZ) {
            throw new LinuxException("ioctl of " + name, Errno.ENODEV);
        }
        MemorySegment ifreq = arena.allocate(IFREQ_BYTES, Long.BYTES);
        MemorySegment.copy(MemorySegment.ofArray(bytes), 0, ifreq, 0, bytes.length);
        ifreq.set(ADDRESS, IFNAMSIZ, request);
        int socket = Libc.socket(Netlink.AF_INET, SOCK_DGRAM_CLOEXEC, 0);
        try {
            Libc.ioctl(socket, SIOCETHTOOL, ifreq);
        } finally {
            Libc.close(socket);
        }
    }
}
