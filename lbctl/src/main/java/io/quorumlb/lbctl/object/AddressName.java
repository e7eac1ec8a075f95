package io.quorumlb.lbctl.object;

import io.quorumlb.net.HostAndPort;
import io.quorumlb.net.IpAddress;

/** Names a member after its address. */
public final class AddressName {
    private AddressName() {}

    /** Returns for example {@code 192.0.2.21} or {@code 2001-db8--21}: a name cannot contain a colon. */
    public static String of(IpAddress address) {
        return new HostAndPort(address.toString(), 0).objectName();
    }
}
