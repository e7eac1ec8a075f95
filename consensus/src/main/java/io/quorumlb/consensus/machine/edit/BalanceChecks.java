package io.quorumlb.consensus.machine.edit;

import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.command.Rejections;
import io.quorumlb.consensus.machine.edit.ConfigValidator.ValidationError;
import io.quorumlb.consensus.model.BalanceMethod;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.net.Forwarding;
import java.util.Optional;
import java.util.stream.Stream;

/** Rejects least connections and connection limits in pools that cannot apply them. */
final class BalanceChecks {
    private BalanceChecks() {}

    static Optional<ValidationError> validate(Model before, Model next) {
        Stream<ValidationError> pools = next.pools().changedSince(before.pools()).stream()
                .flatMap(id -> next.pools().find(id).stream())
                .flatMap(pool -> checkPool(next, pool).stream());
        Stream<ValidationError> members = next.members().changedSince(before.members()).stream()
                .flatMap(id -> next.members().find(id).stream())
                .filter(member -> member.maxConnections() > 0 && !member.retired())
                .flatMap(member ->
                        next.pools().find(member.poolId()).flatMap(pool -> checkMember(pool, member)).stream());
        return Stream.concat(pools, members).findFirst();
    }

    /** Returns the reason why a pool supports neither setting. */
    private static Optional<String> obstacle(Pool pool) {
        if (pool.singlePrimary()) {
            return Optional.of(
                    "pool '%s' is single_primary, so one member gets all connections".formatted(pool.name()));
        }
        return pool.forwarding() == Forwarding.SOURCE_NAT
                ? Optional.empty()
                : Optional.of("pool '%s' has forwarding %s, and only source_nat counts connections"
                        .formatted(pool.name(), pool.forwarding().label()));
    }

    private static Optional<ValidationError> checkPool(Model next, Pool pool) {
        return obstacle(pool).flatMap(obstacle -> {
            var subject = new ObjectRef(ObjectKind.POOL, pool.name());
            if (pool.balance() == BalanceMethod.LEAST_CONNECTIONS) {
                return reject(subject, "pool.balance", "least_connections", obstacle, "set balance to hash");
            }
            if (pool.memberMaxConnections() > 0) {
                return reject(
                        subject,
                        "pool.member_max_connections",
                        pool.memberMaxConnections(),
                        obstacle,
                        "set the limit to 0");
            }
            return next.presentMembersOf(pool.id()).stream()
                    .filter(member -> member.maxConnections() > 0)
                    .findFirst()
                    .flatMap(member -> checkMember(pool, member));
        });
    }

    private static Optional<ValidationError> checkMember(Pool pool, Member member) {
        ObjectRef subject = ObjectRef.member(pool.name(), member.name());
        return obstacle(pool)
                .flatMap(obstacle -> reject(
                        subject,
                        "member.max_connections",
                        "%d of member '%s'".formatted(member.maxConnections(), member.name()),
                        obstacle,
                        "set the limit to 0"));
    }

    private static Optional<ValidationError> reject(
            ObjectRef subject, String field, Object value, String obstacle, String remedy) {
        String setting = field.substring(field.indexOf('.') + 1);
        return Optional.of(new ValidationError(
                subject,
                Rejections.invalid(
                        field,
                        "%s %s cannot apply: %s; change that, or %s".formatted(setting, value, obstacle, remedy))));
    }
}
