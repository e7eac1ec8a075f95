package io.quorumlb.node.core.network.state;

/**
 * The node's connection to one network.
 *
 * @param port the name of the switch port that faces the network; on a shared link, the switch's end of the veth pair
 * @param interfaceName the interface that has the node's local address on that network: an internal port of the switch,
 *     or on a shared link the host's own interface
 * @param shared true if the host keeps the interface, and the switch receives only what tc filters redirect to it
 */
public record Attachment(String port, String interfaceName, boolean shared) {
    /** The uplink of a witness, which has none. No port or interface has its names. */
    public static final Attachment NONE = new Attachment("", "");

    /** Creates an attachment whose interface is dedicated to the switch. */
    public Attachment(String port, String interfaceName) {
        this(port, interfaceName, false);
    }
}
