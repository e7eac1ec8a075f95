package io.quorumlb.node.connection;

import io.grpc.Attributes;
import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioChannelOption;
import io.quorumlb.linux.UserIds;
import java.util.Optional;
import jdk.net.ExtendedSocketOptions;
import jdk.net.UnixDomainPrincipal;

/**
 * Whose process is at the other end of a unix socket: the kernel says so, so nobody needs to be asked.
 *
 * @param name as the machine knows the user; the number if it has no name
 * @param uid its number
 */
public record LocalUser(String name, long uid) {
    private static final Attributes.Key<LocalUser> KEY = Attributes.Key.create("local-user");

    /** Returns who has made a call; empty if it did not come by a unix socket. */
    public static Optional<LocalUser> of(Attributes call) {
        return Optional.ofNullable(call.get(KEY));
    }

    /** Returns the user behind a connection; empty if it is none by a unix socket. */
    public static Optional<LocalUser> behind(Channel connection) {
        UnixDomainPrincipal principal =
                connection.config().getOption(NioChannelOption.of(ExtendedSocketOptions.SO_PEERCRED));
        return Optional.ofNullable(principal)
                .map(known -> known.user().getName())
                .map(name -> new LocalUser(name, uid(name)));
    }

    private static long uid(String name) {
        return UserIds.of(name)
                .orElseThrow(() -> new IllegalStateException("user '%s' has gone meanwhile".formatted(name)));
    }

    /** Adds the user to what a call knows of its connection. */
    public Attributes.Builder addTo(Attributes.Builder attributes) {
        return attributes.set(KEY, this);
    }
}
