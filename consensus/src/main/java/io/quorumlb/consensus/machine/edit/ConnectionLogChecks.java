package io.quorumlb.consensus.machine.edit;

import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.command.Rejections;
import io.quorumlb.consensus.machine.edit.ConfigValidator.ValidationError;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.net.Forwarding;
import java.util.Optional;

/** Rejects the connection log in pools whose connections no controller sees. */
final class ConnectionLogChecks {
    private ConnectionLogChecks() {}

    static Optional<ValidationError> validate(Model before, Model next) {
        return next.pools().changedSince(before.pools()).stream()
                .flatMap(id -> next.pools().find(id).stream())
                .filter(pool -> pool.logConnections() && pool.forwarding() != Forwarding.SOURCE_NAT)
                .findFirst()
                .map(pool -> new ValidationError(
                        ObjectRef.pool(pool.configuredName()),
                        Rejections.invalid(
                                "pool.log_connections",
                                "log_connections cannot apply: pool '%s' has forwarding %s, whose members see the client's address; use source_nat, or turn log_connections off"
                                        .formatted(
                                                pool.configuredName(),
                                                pool.forwarding().label()))));
    }
}
