package io.quorumlb.linux;

import java.util.OptionalLong;

/** The numbers of this machine's users. */
public final class UserIds {
    private UserIds() {}

    /** Returns the number of the user with a name; a number stands for itself. Empty if there is no such user. */
    public static OptionalLong of(String name) {
        return name.matches("[0-9]{1,10}") ? OptionalLong.of(Long.parseLong(name)) : Libc.getpwnam(name);
    }
}
