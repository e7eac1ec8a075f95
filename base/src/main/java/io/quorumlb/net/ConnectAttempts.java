package io.quorumlb.net;

/** The range and the default of the number of members that a source NAT handshake may try. */
public final class ConnectAttempts {
    public static final int DEFAULT = 3;
    public static final int MAX = 8;

    private ConnectAttempts() {}

    /** Returns the number that a pool's message stands for: 0 means the default. */
    public static int fromWire(int attempts) {
        return attempts == 0 ? DEFAULT : attempts;
    }

    /** Returns the value for a pool's message. The default is left unset, as in releases without the field. */
    public static int toWire(int attempts) {
        return attempts == DEFAULT ? 0 : attempts;
    }

    /**
     * Returns the number, which is read as unsigned.
     *
     * @throws InvalidFieldException if it is outside 1..{@value #MAX}
     */
    public static int require(int attempts) {
        if (attempts < 1 || attempts > MAX) {
            throw new InvalidFieldException(
                    "pool.connect_attempts",
                    "pool.connect_attempts %s is outside 1..%d: give the number of members that a handshake may try, or 1 for no retries"
                            .formatted(Integer.toUnsignedString(attempts), MAX));
        }
        return attempts;
    }
}
