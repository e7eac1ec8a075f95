package io.quorumlb.node.access;

import io.grpc.Metadata;
import io.quorumlb.consensus.model.Caller;
import io.quorumlb.consensus.model.Role;
import java.util.Optional;
import javax.net.ssl.SSLSession;

/** Treats every caller as an anonymous administrator. */
record Everybody() implements Recognition {
    private static final String NAME = "anyone";

    @Override
    public Found who(Metadata headers, Optional<SSLSession> session, String address) {
        return new Found.Known(new Caller(NAME, Role.ADMIN, address));
    }
}
