package io.quorumlb.net;

/**
 * The names of a service's listeners: NAME, NAME-udp, NAME.PORT and NAME.PORT-udp. A dot precedes the port because users
 * have named their own listeners NAME-PORT, and deleting the service must keep those.
 */
public final class ServiceNames {
    public static final String PORT_SEPARATOR = ".";
    public static final String UDP_SUFFIX = "-udp";

    private static final String SUFFIX = "(\\.[0-9]{1,5}(-[0-9]{1,5})?)?(-udp)?";

    private ServiceNames() {}

    /** Returns the listener that a service argument may name. {@code listener/NAME} selects one that has its service's name. */
    public static String listenerName(String argument) {
        return argument.replaceFirst("^listener/", "");
    }

    /** Returns a name without its suffix .PORT or .PORT-udp. */
    public static String withoutPort(String name) {
        return name.replaceFirst("(?=\\.[0-9])" + SUFFIX + "$", "");
    }

    /** Returns true if a listener has a name of this form. {@link ServiceMembership} decides whether it is a part. */
    public static boolean isListenerOf(String listener, String pool) {
        return listener.startsWith(pool)
                && (listener.equals(pool) || listener.substring(pool.length()).matches(SUFFIX));
    }
}
