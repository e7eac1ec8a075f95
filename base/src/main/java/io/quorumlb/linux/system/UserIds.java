package io.quorumlb.linux.system;

import io.quorumlb.linux.Libc;
import java.util.OptionalLong;

/** Resolves user names on this host to user IDs. */
public final class UserIds {
    private UserIds() {}

    /** Returns the ID of a user, or empty if there is no such user. A numeric name is returned as it is. */
    public static OptionalLong of(String name) {
        return name.matches("[0-9]{1,10}") ? OptionalLong.of(Long.parseLong(name)) : Libc.getpwnam(name);
    }
}
