package io.quorumlb.kube.reconcile;

import io.quorumlb.kube.model.ServiceId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The names and labels of one controller's objects. The labels are all the state that the controller stores in quorumlb. */
public record Ownership(String clusterId) {
    static final String CLUSTER = "quorumlb.io/cluster";
    /** Groups the objects of one {@link Key}, so that a deletion cannot reach those of another. */
    static final String UNIT = "quorumlb.io/unit";
    /** The UID of {@link ServiceId#API_SERVER}. */
    static final String INSTALLATION = "quorumlb.io/installation";

    static final String NAMESPACE = "quorumlb.io/namespace";
    static final String SERVICE = "quorumlb.io/service";
    static final String SHARE_KEY = "quorumlb.io/share-key";
    static final String FAMILY = "quorumlb.io/family";
    /** On a listener that is about to be deleted: its address and pool no longer describe the Service. */
    static final String OBSOLETE = "quorumlb.io/obsolete";
    /** On a listener: the pool to which it moves once that has a healthy member. */
    static final String NEXT_POOL = "quorumlb.io/next-pool";
    /** On a listener: the pool that still has its older connections. */
    static final String FORMER_POOL = "quorumlb.io/former-pool";
    /** The end of the drain of a member, or of a listener's former pool, in seconds since the Unix epoch. */
    static final String DRAIN_END = "quorumlb.io/drain-end";
    /** On a pool without a healthy Node: the time at which it tries the next {@link NodeCheck}, in the same unit. */
    static final String TRIAL_END = "quorumlb.io/trial-end";

    private static final int NAME_MAX = 63;
    /** Too many bits to find a Service name that collides with another namespace's. */
    private static final int HASH_BYTES = 8;

    /** Returns the label selector of all objects of this controller. */
    public String selector() {
        return CLUSTER + "=" + clusterId;
    }

    String selector(String unit) {
        return selector() + "," + UNIT + "=" + unit;
    }

    /** Returns true if an object with these labels belongs to this controller. */
    public boolean owns(Map<String, String> labels) {
        return clusterId.equals(labels.get(CLUSTER));
    }

    /** Returns the Service that an object belongs to; empty for shared and foreign objects. */
    Optional<ServiceId> service(Map<String, String> labels) {
        String namespace = labels.get(NAMESPACE);
        String name = labels.get(SERVICE);
        return owns(labels) && namespace != null && name != null
                ? Optional.of(new ServiceId(namespace, name))
                : Optional.empty();
    }

    SortedMap<String, String> labels(String unit) {
        SortedMap<String, String> labels = new TreeMap<>();
        labels.put(CLUSTER, clusterId);
        labels.put(UNIT, unit);
        return labels;
    }

    SortedMap<String, String> labels(ServiceId id) {
        SortedMap<String, String> labels = labels(unit(id));
        labels.put(NAMESPACE, id.namespace());
        labels.put(SERVICE, id.name());
        return labels;
    }

    String unit(ServiceId id) {
        return name(id.namespace() + "." + id.name());
    }

    /** Names are unambiguous, because neither cluster IDs, namespaces nor Service names contain a dot. */
    String name(ServiceId id, String suffix) {
        return name(id.namespace() + "." + id.name() + "." + suffix);
    }

    String name(IpAddress vip) {
        return name("vip_" + text(vip));
    }

    String name(String suffix) {
        return shorten(clusterId + "." + suffix);
    }

    static String memberName(String node, IpAddress address) {
        return shorten(node + "_" + text(address));
    }

    static String text(Instant time) {
        return Long.toString(time.getEpochSecond());
    }

    static String text(IpFamily family) {
        return family == IpFamily.IPV4 ? "v4" : "v6";
    }

    private static String text(IpAddress address) {
        return address.toString().replace(':', '-');
    }

    /** Returns the time in a label; empty if the label is absent or damaged. */
    static Optional<Instant> time(Map<String, String> labels, String label) {
        return Optional.ofNullable(labels.get(label))
                .filter(text -> text.matches("[0-9]{1,11}"))
                .map(text -> Instant.ofEpochSecond(Long.parseLong(text)));
    }

    private static String shorten(String name) {
        if (name.length() <= NAME_MAX) {
            return name;
        }
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(name.getBytes(StandardCharsets.UTF_8));
            return name.substring(0, NAME_MAX - 1 - 2 * HASH_BYTES) + "_"
                    + HexFormat.of().formatHex(hash, 0, HASH_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }
}
