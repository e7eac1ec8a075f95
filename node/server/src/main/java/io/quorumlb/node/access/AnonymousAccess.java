package io.quorumlb.node.access;

import io.grpc.Metadata;
import io.quorumlb.consensus.model.Caller;
import io.quorumlb.consensus.model.Role;
import java.util.Optional;
import javax.net.ssl.SSLSession;

/** Treats every caller as an anonymous administrator. */
record AnonymousAccess() implements CallerAuthenticator {
    private static final String NAME = "anyone";

    @Override
    public Result authenticate(Metadata headers, Optional<SSLSession> session, String address) {
        return new Result.Authenticated(new Caller(NAME, Role.ADMIN, address));
    }
}
