package io.quorumlb.node.connection;

import io.grpc.Attributes;
import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioChannelOption;
import io.quorumlb.linux.system.UserIds;
import java.util.Optional;
import jdk.net.ExtendedSocketOptions;
import jdk.net.UnixDomainPrincipal;

/**
 * The user at the other end of a unix socket, as reported by the kernel.
 *
 * @param name the user name, or the uid if it has none
 * @param uid the user ID
 */
public record LocalUser(String name, long uid) {
    private static final Attributes.Key<LocalUser> KEY = Attributes.Key.create("local-user");

    /** Returns a call's local user; empty if the call did not arrive on a unix socket. */
    public static Optional<LocalUser> of(Attributes call) {
        return Optional.ofNullable(call.get(KEY));
    }

    /** Returns a connection's peer user; empty if it is not a unix socket. */
    public static Optional<LocalUser> ofPeer(Channel connection) {
        UnixDomainPrincipal principal =
                connection.config().getOption(NioChannelOption.of(ExtendedSocketOptions.SO_PEERCRED));
        return Optional.ofNullable(principal)
                .map(known -> known.user().getName())
                .map(name -> new LocalUser(name, uid(name)));
    }

    private static long uid(String name) {
        return UserIds.of(name)
                .orElseThrow(() -> new IllegalStateException("user '%s' no longer exists".formatted(name)));
    }

    /** Adds the user to a call's attributes. */
    public Attributes.Builder addTo(Attributes.Builder attributes) {
        return attributes.set(KEY, this);
    }
}
