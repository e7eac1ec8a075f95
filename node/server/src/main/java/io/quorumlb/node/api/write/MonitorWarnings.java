package io.quorumlb.node.api.write;

import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.MonitorType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the settings of a health check that are valid but probably a mistake. No message quotes a secret. */
final class MonitorWarnings {
    private static final int HTTPS_PORT = 443;
    private static final Pattern VARIABLE =
            Pattern.compile("\\$\\{[A-Za-z_]|(^| )\\$[A-Z][A-Z0-9_]*\\b|\\{\\{ *[A-Za-z_.]");

    private MonitorWarnings() {}

    /** Returns the warnings that a change introduces. */
    static List<String> between(Model before, Model after) {
        SortedSet<Integer> changed = new TreeSet<>(after.pools().changedSince(before.pools()));
        after.members()
                .changedSince(before.members())
                .forEach(id -> after.members().find(id).ifPresent(member -> changed.add(member.poolId())));
        List<String> warnings = new ArrayList<>();
        for (int id : changed) {
            after.pools().find(id).filter(pool -> !pool.portPool()).ifPresent(pool -> warnings.addAll(of(pool, after)));
            before.pools().find(id).ifPresent(pool -> warnings.removeAll(of(pool, before)));
        }
        return warnings;
    }

    private static List<String> of(Pool pool, Model model) {
        HealthMonitor monitor = ModelCodec.toWire(pool).getMonitor();
        List<String> warnings = new ArrayList<>();
        // An undo or a mask can set a check whose secret a restored backup lacked.
        pool.monitor()
                .check()
                .omittedSecret()
                .ifPresent(reason ->
                        warnings.add("every probe of pool %s fails, because %s".formatted(pool.name(), reason)));
        if (Stream.of(monitor.getHeadersMap().values(), monitor.getStepsList(), List.of(monitor.getPath()))
                .flatMap(Collection::stream)
                .anyMatch(VARIABLE.asPredicate())) {
            warnings.add(
                    "the check of pool %s sends a variable's name unexpanded: in a manifest, write the value like {env: TOKEN, format: 'Bearer {}'}"
                            .formatted(pool.name()));
        }
        if (monitor.getType() == MonitorType.MONITOR_TYPE_HTTP
                && (monitor.getPort() == 0
                        ? model.presentMembersOf(pool.id()).stream()
                                .anyMatch(member -> member.key().port() == HTTPS_PORT)
                        : monitor.getPort() == HTTPS_PORT)) {
            warnings.add("the check of pool %s sends plain HTTP to port 443: for TLS, use the monitor type https"
                    .formatted(pool.name()));
        }
        return warnings;
    }
}
